package braid.directory.transport;

import braid.port.file.FileReplacement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The addresses of other nodes' directories. It is kept in a file, so that a node that starts with
/// a dead link still finds the others.
///
/// As text, in the file and between nodes, each node is a line: `NODE PORT IDENTITY ADDRESS...`.
///
/// **Thread**: any.
final class AddressBook {
  private static final Logger LOG = LoggerFactory.getLogger(AddressBook.class);

  /// Most addresses of a node.
  static final int ADDRESSES_MAX = 16;

  /// Most nodes; the one that changed longest ago gives way.
  static final int NODES_MAX = 4096;

  /// Where a node listens.
  ///
  /// @param identity  by which JGroups knows it; its port is that of all addresses
  /// @param addresses at which it listens now, perhaps without the identity's
  record Entry(String node, InetSocketAddress identity, List<InetAddress> addresses) {
    String line() {
      return Stream.concat(Stream.of(identity.getAddress()), addresses.stream())
          .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
          .collect(Collectors.joining(" ", node + " " + identity.getPort() + " ", "\n"));
    }

    /// @throws IllegalArgumentException when it is no such line
    static Entry parse(String line) {
      List<String> words = List.of(line.strip().split(" ", -1));
      if (words.size() < 3 || words.size() > 3 + ADDRESSES_MAX) {
        throw new IllegalArgumentException("a line of " + words.size() + " words");
      }
      return new Entry(
          words.get(0),
          new InetSocketAddress(
              InetAddress.ofLiteral(words.get(2)), Integer.parseInt(words.get(1))),
          words.stream().skip(3).map(InetAddress::ofLiteral).toList());
    }
  }

  private final Map<InetSocketAddress, Entry> entries = new LinkedHashMap<>();
  private @Nullable Path file;

  /// Reads the file. One that is damaged is set aside: the nodes tell their addresses again.
  ///
  /// @param file null to keep nothing
  AddressBook(@Nullable Path file) {
    this.file = file;
    try {
      if (file != null) {
        parse(Files.readString(file)).forEach(entry -> entries.put(entry.identity, entry));
      }
    } catch (NoSuchFileException _) {
      // The first start.
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("{} cannot be read: {}", file, e.getMessage());
      this.file = file != null && setAside(file) ? file : null;
    }
  }

  private static boolean setAside(Path file) {
    try {
      Files.move(file, file.resolveSibling(file.getFileName() + ".damaged"));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  static String text(Collection<Entry> entries) {
    return entries.stream().map(Entry::line).collect(Collectors.joining());
  }

  /// @throws IllegalArgumentException when a line is wrong
  static List<Entry> parse(String text) {
    return text.lines().limit(NODES_MAX).map(Entry::parse).toList();
  }

  /// The node with this identity, or else one that listens there.
  synchronized Optional<Entry> find(InetSocketAddress at) {
    return Optional.ofNullable(entries.get(at))
        .or(() -> entries.values().stream().filter(entry -> listens(entry, at)).findFirst());
  }

  private static boolean listens(Entry entry, InetSocketAddress at) {
    return entry.identity.getPort() == at.getPort() && entry.addresses.contains(at.getAddress());
  }

  /// The entries that changed last.
  synchronized List<Entry> newest(int most) {
    return new ArrayList<>(entries.values()).reversed().stream().limit(most).toList();
  }

  /// Takes what a node says of itself, and of others what is not known yet: a third node's word
  /// may be older than ours.
  synchronized void learn(Entry sender, List<Entry> others) {
    boolean changed = !sender.equals(entries.get(sender.identity));
    if (changed) {
      entries.values().removeIf(old -> old.node.equals(sender.node));
      entries.put(sender.identity, sender);
    }
    for (Entry other : others) {
      if (entries.values().stream().noneMatch(known -> known.node.equals(other.node))) {
        changed |= entries.putIfAbsent(other.identity, other) == null;
      }
    }
    while (entries.size() > NODES_MAX) {
      entries.remove(entries.keySet().iterator().next());
    }
    if (changed && file != null) {
      save(file);
    }
  }

  /// Ends the writing of the file, which the next process of this node may have from now on.
  synchronized void close() {
    file = null;
  }

  private void save(Path to) {
    try {
      new FileReplacement(to)
          .replaceWithoutSync(text(entries.values()).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be written; a restart finds only the configured addresses: {}",
          to,
          e.toString());
    }
  }
}
