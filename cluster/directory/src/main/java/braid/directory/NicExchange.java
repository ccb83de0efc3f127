package braid.directory;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How the nodes of a cluster tell each other their NICs, so that all have one [NicTable].
///
/// A node tells all others what has changed ([NicDelta]), and a new one all of its NICs. Messages
/// to all arrive in order, but one to a single node may overtake them: whoever lacks something asks
/// ([NicQuestion]), and gets everything of that node.
///
/// Pure, one thread.
public final class NicExchange {
  /// Most nodes asked at a time by [#repair].
  private static final int QUESTIONS_MAX = 32;

  /// The way to the others.
  public interface Group {
    /// Sends a message to all other nodes that are seen; those of one sender arrive in order.
    void tellAll(byte[] message);

    /// Sends a message to one of them.
    void tell(String node, byte[] message);
  }

  private final String node;
  private final long incarnation;
  private final NicTable table;
  private final Group group;
  private @Nullable Publication own;

  /// By node, the last change that could not be used; the node was asked.
  private final Map<String, NicDelta> missed = new HashMap<>();

  /// @param node        this node
  /// @param incarnation larger in each of its lives
  /// @param table       gets what is told, here and by others
  public NicExchange(String node, long incarnation, NicTable table, Group group) {
    this.node = node;
    this.incarnation = incarnation;
    this.table = table;
    this.group = group;
  }

  /// This node's NICs, all of them, are now these.
  public void publish(List<NicRecord> nics) {
    Publication before = own;
    long sequence = before == null ? 1 : before.sequence() + 1;
    Publication now = new Publication(node, incarnation, sequence, nics);
    own = now;
    table.publish(now);
    NicNews news = before == null ? now : NicDelta.between(before, now);
    boolean small = news instanceof NicDelta delta && delta.nics().size() < nics.size();
    group.tellAll(small ? news.bytes() : now.bytes());
  }

  /// The membership changed.
  ///
  /// @param seen      all nodes that are seen
  /// @param arrivals those that may know nothing of this node, or something old
  public void members(Collection<String> seen, Collection<String> arrivals) {
    missed.keySet().retainAll(seen);
    Publication now = own;
    if (now == null || arrivals.isEmpty()) {
      return;
    }
    byte[] bytes = now.bytes();
    if (arrivals.size() >= seen.size() - 1) {
      group.tellAll(bytes);
    } else {
      arrivals.forEach(arrival -> group.tell(arrival, bytes));
    }
  }

  /// A message came.
  ///
  /// @param sender the node that sent it, as the network knows
  /// @throws IllegalArgumentException when it makes no sense, saying why; nothing has changed then
  public void heard(@Nullable String sender, NicNews news) {
    String from = news.node();
    if (!from.equals(sender)) {
      throw new IllegalArgumentException("node " + sender + " speaks for " + from);
    }
    switch (news) {
      case Publication publication -> {
        table.publish(publication);
        NicDelta later = missed.remove(from);
        if (later != null
            && later.incarnation() == publication.incarnation()
            && later.sequence() > publication.sequence()) {
          ask(later); // it overtook this answer
        }
      }
      case NicDelta delta -> {
        if (!table.change(delta)) {
          ask(delta);
        }
      }
      case NicQuestion _ -> {
        Publication now = own;
        if (now != null) {
          group.tell(from, now.bytes());
        }
      }
    }
  }

  private void ask(NicDelta unusable) {
    if (missed.put(unusable.node(), unusable) == null) {
      group.tell(unusable.node(), new NicQuestion(node).bytes());
    }
  }

  /// Asks nodes again whose NICs are not known. To be called every few seconds.
  public void repair() {
    byte[] question = new NicQuestion(node).bytes();
    Stream.concat(missed.keySet().stream(), table.silent().stream())
        .filter(each -> !each.equals(node))
        .limit(QUESTIONS_MAX)
        .forEach(each -> group.tell(each, question));
  }
}
