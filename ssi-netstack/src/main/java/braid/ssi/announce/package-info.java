/// The settings of a bond's announcements ([AnnounceConfig]), and the IGMP and MLD reports that a
/// protected bridge sends for its guests ([ProxyReport]). The old announcer and its tables are
/// deprecated, because bonds announce by [braid.ssi.station]; the reports still use one of them.
package braid.ssi.announce;
