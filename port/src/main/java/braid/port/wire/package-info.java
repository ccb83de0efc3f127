/// Reads and writes VLAN tags and RARP announcements in frames. Any thread that holds the frame.
@org.jspecify.annotations.NullMarked
package braid.port.wire;
