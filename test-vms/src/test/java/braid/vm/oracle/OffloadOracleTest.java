package braid.vm.oracle;

import org.junit.jupiter.api.Tag;

/// The same comparison for `tap` guests for which the kernel forwards.
@Tag("long")
class OffloadOracleTest extends BridgeOracleTest {
  @Override
  BraidSide.Guests guests() {
    return BraidSide.Guests.OFFLOADED_TAP;
  }
}
