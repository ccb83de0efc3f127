package braid.guest;

import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/// What an 82574L needs after a reset, and QEMU's model of it does not. Linux's e1000e does the
/// same.
///
/// **Thread**: the one that opens the device; it waits.
final class E1000Setup {
  /// The PHY's control register (IEEE 802.3, 22.2.4.1), which has the number 0.
  private static final int POWER_DOWN = 1 << 11;

  private static final int NEGOTIATE_AGAIN = 1 << 12 | 1 << 9;

  /// The PHY loads its settings from the NVM for so long after a reset.
  private static final int CONFIGURATION_MILLIS = 35;

  private static final int PATIENCE_MILLIS = 100;

  private final E1000Registers registers;
  private final Runnable millisecond;

  /// @param millisecond waits for that long
  E1000Setup(E1000Registers registers, Runnable millisecond) {
    this.registers = registers;
    this.millisecond = millisecond;
  }

  /// Sets the bits against spurious interrupts and hangs.
  void avoidErrata() {
    registers.set(
        E1000Registers.CTRL_EXT,
        E1000Registers.CTRL_EXT_REQUIRED | E1000Registers.CTRL_EXT_PBA_CLEAR);
    registers.set(E1000Registers.RFCTL, E1000Registers.RFCTL_NO_ACK_INTERRUPTS);
    registers.set(E1000Registers.GCR, E1000Registers.GCR_REQUIRED);
    registers.set(E1000Registers.GCR2, E1000Registers.GCR2_REQUIRED);
  }

  /// Powers the PHY up. Linux powers it down with the interface, and a reset may leave it so.
  ///
  /// @return false if the PHY does not answer
  boolean powerPhyUp() {
    for (int i = 0; i < CONFIGURATION_MILLIS; i++) {
      millisecond.run();
    }
    try {
      OptionalInt control =
          await(this::ownsMdio) ? exchange(E1000Registers.MDIC_READ) : OptionalInt.empty();
      if (control.isPresent() && (control.getAsInt() & POWER_DOWN) != 0) {
        int up = (control.getAsInt() & ~POWER_DOWN) | NEGOTIATE_AGAIN;
        return exchange(E1000Registers.MDIC_WRITE | up).isPresent();
      }
      return control.isPresent();
    } finally {
      int held = registers.read(E1000Registers.EXTCNF_CTRL);
      registers.write(
          E1000Registers.EXTCNF_CTRL, held & ~E1000Registers.EXTCNF_CTRL_SOFTWARE_OWNS_MDIO);
    }
  }

  /// The management firmware uses the PHY too.
  private boolean ownsMdio() {
    int bit = E1000Registers.EXTCNF_CTRL_SOFTWARE_OWNS_MDIO;
    registers.set(E1000Registers.EXTCNF_CTRL, bit);
    return (registers.read(E1000Registers.EXTCNF_CTRL) & bit) != 0;
  }

  /// Reads or writes the PHY's control register, and returns its value unless that has failed.
  private OptionalInt exchange(int operation) {
    registers.write(E1000Registers.MDIC, E1000Registers.MDIC_PHY | operation);
    boolean ready =
        await(() -> (registers.read(E1000Registers.MDIC) & E1000Registers.MDIC_READY) != 0);
    int result = registers.read(E1000Registers.MDIC);
    return ready && (result & E1000Registers.MDIC_ERROR) == 0
        ? OptionalInt.of(result & 0xffff)
        : OptionalInt.empty();
  }

  private boolean await(BooleanSupplier done) {
    for (int i = 0; i < PATIENCE_MILLIS; i++) {
      if (done.getAsBoolean()) {
        return true;
      }
      millisecond.run();
    }
    return false;
  }
}
