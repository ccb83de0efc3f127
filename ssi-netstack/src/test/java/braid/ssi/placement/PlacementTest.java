package braid.ssi.placement;

import braid.ssi.placement.FluidCluster.Direction;
import org.junit.jupiter.api.Nested;

/// Runs the [PlacementCases] in both directions.
class PlacementTest {
  @Nested
  class Sending extends PlacementCases {
    Sending() {
      super(Direction.OUT);
    }
  }

  @Nested
  class Receiving extends PlacementCases {
    Receiving() {
      super(Direction.IN);
    }
  }
}
