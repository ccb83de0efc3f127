/* What braid.kernel.jextract is made from. generate.sh gives this file to jextract; the test
   LayoutTest compiles it too, so that both see the same headers with the same macros. */
#define _GNU_SOURCE
#include <stddef.h>
#include <stdint.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <linux/bpf.h>
#include <linux/close_range.h>
#include <linux/ethtool.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/if.h>
#include <linux/if_addr.h>
#include <linux/if_bridge.h>
#include <linux/if_ether.h>
#include <linux/if_link.h>
#include <linux/if_packet.h>
#include <linux/if_tun.h>
#include <linux/if_xdp.h>
#include <linux/io_uring.h>
#include <linux/mman.h>
#include <linux/neighbour.h>
#include <linux/net_namespace.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/xt_physdev.h>
#include <linux/netfilter_arp/arp_tables.h>
#include <linux/netfilter_bridge.h>
#include <linux/netfilter_bridge/ebtables.h>
#include <linux/netfilter_ipv4/ip_tables.h>
#include <linux/netfilter_ipv6/ip6_tables.h>
#include <linux/netlink.h>
#include <linux/nexthop.h>
#include <linux/pci_regs.h>
#include <linux/pkt_cls.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <linux/sched.h>
#include <linux/sched/types.h>
#include <linux/sockios.h>
#include <linux/tc_act/tc_mirred.h>
#include <linux/tc_act/tc_vlan.h>
#include <linux/userfaultfd.h>
#include <linux/veth.h>
#include <linux/vfio.h>

/* Of these structs only a size or a few offsets are used, which needs no generated class. */
#define OFFSETOF_arpt_entry_iniface ((int) offsetof(struct arpt_entry, arp.iniface))
#define OFFSETOF_arpt_entry_iniface_mask ((int) offsetof(struct arpt_entry, arp.iniface_mask))
#define OFFSETOF_arpt_entry_invflags ((int) offsetof(struct arpt_entry, arp.invflags))
#define OFFSETOF_arpt_entry_outiface ((int) offsetof(struct arpt_entry, arp.outiface))
#define OFFSETOF_arpt_entry_outiface_mask ((int) offsetof(struct arpt_entry, arp.outiface_mask))
#define OFFSETOF_arpt_entry_target_offset ((int) offsetof(struct arpt_entry, target_offset))
#define OFFSETOF_arpt_getinfo_size ((int) offsetof(struct arpt_getinfo, size))
#define OFFSETOF_bpf_attr_query_prog_cnt ((int) offsetof(union bpf_attr, query.prog_cnt))
#define OFFSETOF_br_mdb_entry_addr ((int) offsetof(struct br_mdb_entry, addr))
#define OFFSETOF_br_mdb_entry_addr_proto ((int) offsetof(struct br_mdb_entry, addr.proto))
#define OFFSETOF_br_mdb_entry_vid ((int) offsetof(struct br_mdb_entry, vid))
#define OFFSETOF_br_port_msg_ifindex ((int) offsetof(struct br_port_msg, ifindex))
#define OFFSETOF_ebt_entry_in ((int) offsetof(struct ebt_entry, in))
#define OFFSETOF_ebt_entry_invflags ((int) offsetof(struct ebt_entry, invflags))
#define OFFSETOF_ebt_entry_next_offset ((int) offsetof(struct ebt_entry, next_offset))
#define OFFSETOF_ebt_entry_out ((int) offsetof(struct ebt_entry, out))
#define OFFSETOF_ebt_entry_target_data ((int) offsetof(struct ebt_entry_target, data))
#define OFFSETOF_ebt_entry_target_offset ((int) offsetof(struct ebt_entry, target_offset))
#define OFFSETOF_ebt_replace_entries ((int) offsetof(struct ebt_replace, entries))
#define OFFSETOF_ebt_replace_entries_size ((int) offsetof(struct ebt_replace, entries_size))
#define OFFSETOF_ebt_replace_nentries ((int) offsetof(struct ebt_replace, nentries))
#define OFFSETOF_ebt_replace_num_counters ((int) offsetof(struct ebt_replace, num_counters))
#define OFFSETOF_flock_l_len ((int) offsetof(struct flock, l_len))
#define OFFSETOF_flock_l_start ((int) offsetof(struct flock, l_start))
#define OFFSETOF_ip6t_entry_target_offset ((int) offsetof(struct ip6t_entry, target_offset))
#define OFFSETOF_ipt_entry_target_offset ((int) offsetof(struct ipt_entry, target_offset))
#define OFFSETOF_ipt_get_entries_size ((int) offsetof(struct ipt_get_entries, size))
#define OFFSETOF_ipt_getinfo_hook_entry ((int) offsetof(struct ipt_getinfo, hook_entry))
#define OFFSETOF_ipt_getinfo_size ((int) offsetof(struct ipt_getinfo, size))
#define OFFSETOF_ndmsg_ndm_flags ((int) offsetof(struct ndmsg, ndm_flags))
#define OFFSETOF_ndmsg_ndm_ifindex ((int) offsetof(struct ndmsg, ndm_ifindex))
#define OFFSETOF_ndmsg_ndm_state ((int) offsetof(struct ndmsg, ndm_state))
#define OFFSETOF_nlmsghdr_nlmsg_type ((int) offsetof(struct nlmsghdr, nlmsg_type))
#define OFFSETOF_rta_cacheinfo_rta_expires ((int) offsetof(struct rta_cacheinfo, rta_expires))
#define OFFSETOF_rtmsg_rtm_dst_len ((int) offsetof(struct rtmsg, rtm_dst_len))
#define OFFSETOF_rtnexthop_rtnh_flags ((int) offsetof(struct rtnexthop, rtnh_flags))
#define OFFSETOF_rtnexthop_rtnh_ifindex ((int) offsetof(struct rtnexthop, rtnh_ifindex))
#define OFFSETOF_sched_attr_sched_flags ((int) offsetof(struct sched_attr, sched_flags))
#define OFFSETOF_sched_attr_sched_nice ((int) offsetof(struct sched_attr, sched_nice))
#define OFFSETOF_sched_attr_sched_runtime ((int) offsetof(struct sched_attr, sched_runtime))
#define OFFSETOF_sk_buff_protocol ((int) offsetof(struct __sk_buff, protocol))
#define OFFSETOF_tc_stats_backlog ((int) offsetof(struct tc_stats, backlog))
#define OFFSETOF_tcmsg_tcm_handle ((int) offsetof(struct tcmsg, tcm_handle))
#define OFFSETOF_tcmsg_tcm_ifindex ((int) offsetof(struct tcmsg, tcm_ifindex))
#define OFFSETOF_tcmsg_tcm_info ((int) offsetof(struct tcmsg, tcm_info))
#define OFFSETOF_tcmsg_tcm_parent ((int) offsetof(struct tcmsg, tcm_parent))
#define OFFSETOF_xt_entry_match_data ((int) offsetof(struct xt_entry_match, data))
#define OFFSETOF_xt_entry_match_name ((int) offsetof(struct xt_entry_match, u.user.name))
#define OFFSETOF_xt_physdev_info_bitmask ((int) offsetof(struct xt_physdev_info, bitmask))
#define OFFSETOF_xt_physdev_info_in_mask ((int) offsetof(struct xt_physdev_info, in_mask))
#define OFFSETOF_xt_physdev_info_invert ((int) offsetof(struct xt_physdev_info, invert))
#define OFFSETOF_xt_physdev_info_out_mask ((int) offsetof(struct xt_physdev_info, out_mask))
#define OFFSETOF_xt_physdev_info_physoutdev ((int) offsetof(struct xt_physdev_info, physoutdev))
#define SIZEOF_arpt_entry ((int) sizeof(struct arpt_entry))
#define SIZEOF_arpt_getinfo ((int) sizeof(struct arpt_getinfo))
#define SIZEOF_br_mdb_entry ((int) sizeof(struct br_mdb_entry))
#define SIZEOF_br_port_msg ((int) sizeof(struct br_port_msg))
#define SIZEOF_ebt_entries ((int) sizeof(struct ebt_entries))
#define SIZEOF_ebt_replace ((int) sizeof(struct ebt_replace))
#define SIZEOF_ethtool_cmd ((int) sizeof(struct ethtool_cmd))
#define SIZEOF_flock ((int) sizeof(struct flock))
#define SIZEOF_ip6t_entry ((int) sizeof(struct ip6t_entry))
#define SIZEOF_ipt_entry ((int) sizeof(struct ipt_entry))
#define SIZEOF_ipt_get_entries ((int) sizeof(struct ipt_get_entries))
#define SIZEOF_ipt_getinfo ((int) sizeof(struct ipt_getinfo))
#define SIZEOF_ndmsg ((int) sizeof(struct ndmsg))
#define SIZEOF_nfgenmsg ((int) sizeof(struct nfgenmsg))
#define SIZEOF_nhmsg ((int) sizeof(struct nhmsg))
#define SIZEOF_rtnexthop ((int) sizeof(struct rtnexthop))
#define SIZEOF_tc_u32_key ((int) sizeof(struct tc_u32_key))
#define SIZEOF_tc_u32_sel ((int) sizeof(struct tc_u32_sel))
#define SIZEOF_tcmsg ((int) sizeof(struct tcmsg))
