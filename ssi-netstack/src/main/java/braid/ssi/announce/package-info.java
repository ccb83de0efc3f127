/// The settings of a bond's announcements ([AnnounceConfig]). The other classes are deprecated:
/// bonds announce by [braid.ssi.station].
package braid.ssi.announce;
