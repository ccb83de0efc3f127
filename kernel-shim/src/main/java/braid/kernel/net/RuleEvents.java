package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Tells when the host's rules for a bridge port may have changed, in the network namespace of the
/// thread that opened it. The kernel queues a notification before the call that caused it returns.
///
/// One thread at a time, and [#await] beside it; errors are [braid.kernel.LinuxException].
public final class RuleEvents implements AutoCloseable {
  /// What may have changed.
  public enum Change {
    /// Anything but the table of a [BridgeLease].
    NFTABLES,
    /// The settings, programs or tc filters of an interface.
    INTERFACES,
    /// The static FDB entries of any bridge.
    STATIC_ENTRIES
  }

  /// More than a socket's queue holds, so a drain ends even while notifications keep coming.
  private static final int DATAGRAMS_MAX = 16_384;

  /// `TCM_IFINDEX_MAGIC_BLOCK`: the filter is in a block that several interfaces share.
  private static final int SHARED_BLOCK = -1;

  private final NetlinkSocket nftables =
      new NetlinkSocket(
          Sys.NETLINK_NETFILTER(), 1 << (Sys.NFNLGRP_NFTABLES() - 1), "follow nftables");
  private final NetlinkSocket interfaces;

  /// Starts to collect notifications.
  public RuleEvents() {
    try {
      interfaces = new NetlinkSocket(Sys.RTMGRP_LINK() | Sys.RTMGRP_NEIGH() | Sys.RTMGRP_TC());
    } catch (RuntimeException e) {
      nftables.close();
      throw e;
    }
    try {
      NetlinkEventFilter.attachForRules(interfaces.fd());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Waits until there is a notification, or `wake` is readable.
  public void await(Fd wake, int milliseconds) {
    Poll.any(milliseconds, Sys.POLLIN(), wake, nftables.fd(), interfaces.fd());
  }

  /// Takes the notifications that wait, without blocking. Lost ones count as changes.
  ///
  /// @param links whether the interface of this index matters
  /// @param sets  whether the elements of an nftables set of this name matter
  public Set<Change> drain(IntPredicate links, Predicate<String> sets) {
    Set<Change> found = EnumSet.noneOf(Change.class);
    NetlinkSocket.Receiver rules =
        (header, body) -> {
          if (matters(nlmsghdr.nlmsg_type(header) & 0xff, body, sets)) {
            found.add(Change.NFTABLES);
          }
        };
    NetlinkSocket.Receiver devices =
        (header, body) -> {
          int type = nlmsghdr.nlmsg_type(header);
          // Messages about links and about tc have the index at the same place.
          int index = body.get(ValueLayout.JAVA_INT, ifinfomsg.ifi_index$offset());
          if (type == Sys.RTM_NEWNEIGH() || type == Sys.RTM_DELNEIGH()) {
            found.add(Change.STATIC_ENTRIES);
          } else if (index == SHARED_BLOCK || links.test(index)) {
            found.add(Change.INTERFACES);
          }
        };
    if (!drain(nftables, rules)) {
      found.add(Change.NFTABLES);
    }
    if (!drain(interfaces, devices)) {
      found.addAll(Set.of(Change.INTERFACES, Change.STATIC_ENTRIES));
    }
    return found;
  }

  private static boolean matters(int type, MemorySegment body, Predicate<String> sets) {
    MemorySegment attributes = body.asSlice(Sys.SIZEOF_nfgenmsg());
    if (type == Sys.NFT_MSG_NEWGEN()
        || BridgeLease.isTable(text(attributes, Sys.NFTA_TABLE_NAME()))) {
      return false;
    }
    boolean element = type == Sys.NFT_MSG_NEWSETELEM() || type == Sys.NFT_MSG_DELSETELEM();
    return !element || sets.test(text(attributes, Sys.NFTA_SET_ELEM_LIST_SET()));
  }

  private static String text(MemorySegment attributes, int type) {
    return NetlinkMessage.string(NetlinkMessage.find(attributes, type));
  }

  private static boolean drain(NetlinkSocket socket, NetlinkSocket.Receiver receiver) {
    boolean complete = true;
    for (int i = 0; i < DATAGRAMS_MAX; i++) {
      long result = socket.receive(receiver, Sys.MSG_DONTWAIT());
      if (result == -Sys.EAGAIN()) {
        break;
      }
      complete &= result != -Sys.ENOBUFS();
    }
    return complete;
  }

  @Override
  public void close() {
    try (nftables) {
      interfaces.close();
    }
  }
}
