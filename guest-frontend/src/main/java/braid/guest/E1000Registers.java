package braid.guest;

import java.lang.foreign.MemorySegment;

/// Registers of an Intel 82574L, and what is written to them (82574 GbE Controller Family
/// Datasheet, chapter 10). All are 32 bits wide.
///
/// **Thread**: the port's worker.
final class E1000Registers {
  /// Device control.
  static final int CTRL = 0x0000;

  static final int CTRL_SET_LINK_UP = 1 << 6;
  static final int CTRL_RESET = 1 << 26;

  /// Device status.
  static final int STATUS = 0x0008;

  static final int STATUS_LINK_UP = 1 << 1;

  /// Extended device control. Its bit 22 has to be set; bit 31 lets a write to [#IMS] clear the
  /// pending bits of MSI-X.
  static final int CTRL_EXT = 0x0018;

  static final int CTRL_EXT_REQUIRED = 1 << 22;
  static final int CTRL_EXT_PBA_CLEAR = 1 << 31;

  /// Access to the PHY's registers: data in the low 16 bits, and the register from bit 16 on.
  static final int MDIC = 0x0020;

  static final int MDIC_PHY = 1 << 21;
  static final int MDIC_WRITE = 1 << 26;
  static final int MDIC_READ = 1 << 27;
  static final int MDIC_READY = 1 << 28;
  static final int MDIC_ERROR = 1 << 30;

  /// Extended configuration control. Software may use [#MDIC] once its bit reads as set.
  static final int EXTCNF_CTRL = 0x0f00;

  static final int EXTCNF_CTRL_SOFTWARE_OWNS_MDIO = 1 << 5;

  /// Receive filter control. Accelerated interrupts for TCP's ACKs are spurious with MSI-X.
  static final int RFCTL = 0x5008;

  static final int RFCTL_NO_ACK_INTERRUPTS = 1 << 12;

  /// PCI Express control. Its bit 22 has to be set; bit 27 enters L1 without waiting for L0s.
  static final int GCR = 0x5b00;

  static final int GCR_REQUIRED = 1 << 22 | 1 << 27;

  /// Its bit 0 avoids an erratum by which completions are lost, and sending hangs.
  static final int GCR2 = 0x5b64;

  static final int GCR2_REQUIRED = 1;

  /// Interrupt cause: reading clears it.
  static final int ICR = 0x00c0;

  /// Interrupt mask: what is set may interrupt; and what is to be masked again.
  static final int IMS = 0x00d0;

  static final int IMC = 0x00d8;
  static final int CAUSE_LINK = 1 << 2;
  static final int CAUSE_RECEIVED = 1 << 20;
  static final int CAUSE_SENT = 1 << 22;
  static final int CAUSE_OTHER = 1 << 24;

  /// Causes that MSI-X clears, and masks, by itself.
  static final int EIAC = 0x00dc;

  /// Which vector a cause has: receive 0, transmit 1, all others 2; each valid.
  static final int IVAR = 0x00e4;

  static final int IVAR_THREE_VECTORS = 0x800a_0908;

  /// Receive control: on, promiscuous, broadcast, buffers of 2048 bytes, without the FCS.
  static final int RCTL = 0x0100;

  static final int RCTL_ON = 1 << 1 | 1 << 3 | 1 << 4 | 1 << 15 | 1 << 26;

  /// Transmit control: on, short frames padded, collision fields as the datasheet wants them.
  static final int TCTL = 0x0400;

  static final int TCTL_ON = 1 << 1 | 1 << 3 | 0x0f << 4 | 0x3f << 12;

  /// Gaps between frames; the datasheet's value.
  static final int TIPG = 0x0410;

  static final int TIPG_VALUE = 0x0060_200a;

  /// The receive ring: address in two halves, bytes, head, tail.
  static final int RDBAL = 0x2800;

  static final int RDT = 0x2818;

  /// The transmit ring, in the same order.
  static final int TDBAL = 0x3800;

  static final int TDT = 0x3818;

  /// Transmit descriptor control; its bit 22 has to be set.
  static final int TXDCTL = 0x3828;

  static final int TXDCTL_REQUIRED = 1 << 22;

  /// The multicast table, which has no say while the device is promiscuous.
  static final int MTA = 0x5200;

  static final int MTA_WORDS = 128;

  private final MemorySegment bar;

  /// @param bar the device's first, mapped
  E1000Registers(MemorySegment bar) {
    this.bar = bar;
  }

  int read(int register) {
    return Mmio.read32(bar, register);
  }

  void write(int register, int value) {
    Mmio.write32(bar, register, value);
  }

  /// Sets some bits of a register, and keeps the others.
  void set(int register, int bits) {
    write(register, read(register) | bits);
  }

  /// Sets the place of a ring, which is empty then.
  ///
  /// @param first [#RDBAL] or [#TDBAL]
  /// @param at    I/O address, on a border of 128 bytes
  /// @param bytes a multiple of 128
  void ring(int first, long at, int bytes) {
    write(first, (int) at);
    write(first + 4, (int) (at >>> 32));
    write(first + 8, bytes);
    write(first + 16, 0);
    write(first + 24, 0);
  }
}
