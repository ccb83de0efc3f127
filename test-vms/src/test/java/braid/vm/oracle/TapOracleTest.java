package braid.vm.oracle;

import org.junit.jupiter.api.Tag;

/// The same comparison for `tap` guests whose frames all pass the node.
@Tag("long")
class TapOracleTest extends BridgeOracleTest {
  @Override
  BraidSide.Guests guests() {
    return BraidSide.Guests.TAP;
  }
}
