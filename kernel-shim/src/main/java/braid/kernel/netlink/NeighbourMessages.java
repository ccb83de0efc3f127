package braid.kernel.netlink;

import braid.kernel.jextract.Sys;

/// The numbers of rtnetlink's messages about ARP and FDB entries.
public final class NeighbourMessages {
  public static final int RTM_NEWNEIGH = Sys.RTM_NEWNEIGH();
  public static final int RTM_DELNEIGH = Sys.RTM_DELNEIGH();
  public static final int RTM_GETNEIGH = Sys.RTM_GETNEIGH();

  // struct ndmsg
  public static final int NDMSG_BYTES = Sys.SIZEOF_ndmsg();
  public static final int NDM_IFINDEX_AT = Sys.OFFSETOF_ndmsg_ndm_ifindex();
  public static final int NDM_STATE_AT = Sys.OFFSETOF_ndmsg_ndm_state();

  public static final int NDA_DST = Sys.NDA_DST();
  public static final int NDA_LLADDR = Sys.NDA_LLADDR();
  public static final int NDA_CACHEINFO = Sys.NDA_CACHEINFO();
  public static final int NDA_VLAN = Sys.NDA_VLAN();
  public static final int NDA_MASTER = Sys.NDA_MASTER();

  public static final short NUD_REACHABLE = (short) Sys.NUD_REACHABLE();
  public static final int NUD_PERMANENT = Sys.NUD_PERMANENT();

  private NeighbourMessages() {}
}
