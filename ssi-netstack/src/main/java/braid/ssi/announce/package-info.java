/// The settings of a bond's announcements ([AnnounceConfig]), and the IGMP and MLD reports that a
/// protected bridge sends for its guests ([ProxyReport]).
package braid.ssi.announce;
