package braid.daemon.cluster;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.config.MacAddresses;
import braid.directory.Directory;
import braid.directory.Notice;
import braid.directory.Ownership;
import java.util.ArrayList;
import java.util.List;

/// The conditions that one node sees and several show. Any thread.
final class NoticeConditions {
  /// A NIC of this node keeps dropping a borrower's frames.
  ///
  /// @param source the MAC address of the last one
  record Drops(String nic, String borrower, long source) {}

  private NoticeConditions() {}

  /// Tells each borrower of its drops, and returns them together with what the directory was told.
  /// To be called every few seconds.
  static List<Condition> exchange(String node, Directory directory, List<Drops> drops) {
    List<Notice> notices = new ArrayList<>(directory.notices());
    for (Drops each : drops) {
      String nic = node + "/" + each.nic;
      String owner = directory.owner(each.source).map(Ownership::node).orElse("?");
      Notice notice =
          new Notice(
              Notice.Topic.LENDER_DROPS,
              nic + " " + each.borrower,
              "nic %s drops the frames that node %s sends from %s, because that address belongs to a guest of node %s. Give one of the two senders another address, or end it"
                  .formatted(nic, each.borrower, MacAddresses.text(each.source), owner));
      directory.send(each.borrower, notice);
      notices.add(notice);
    }
    return notices.stream().map(NoticeConditions::condition).toList();
  }

  private static Condition condition(Notice notice) {
    Kind kind =
        switch (notice.topic()) {
          case DUPLICATE_NODE, KEPT_OUT -> Kind.DUPLICATE_NODE;
          case LENDER_DROPS -> Kind.LENDER_DROPS;
        };
    Level level = notice.topic() == Notice.Topic.KEPT_OUT ? Level.FAULT : Level.WARNING;
    return Condition.of(kind, notice.subject(), level, notice.text());
  }
}
