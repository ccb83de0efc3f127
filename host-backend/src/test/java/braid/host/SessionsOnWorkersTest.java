package braid.host;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// The tests of a device's sessions again, with the guests of [TestNode#loop] spread over workers.
@Tag("long")
@ParameterizedClass
@ValueSource(ints = {2, 3})
class SessionsOnWorkersTest {
  private final int workers;

  SessionsOnWorkersTest(int workers) {
    this.workers = workers;
  }

  @Nested
  class ControlSession extends ControlSessionTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class GreedyFrontEnd extends GreedyFrontEndTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class HostileFrontEnd extends HostileFrontEndTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class LegacyDriver extends LegacyDriverTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class Link extends LinkTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class MemoryChange extends MemoryChangeTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class MemoryFaults extends MemoryFaultsTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class Negotiated extends NegotiatedTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class Postcopy extends PostcopyTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class SessionState extends SessionStateTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class TranslatedSession extends TranslatedSessionTest {
    @Override
    public int workers() {
      return workers;
    }
  }

  @Nested
  class VhostUserSession extends VhostUserSessionTest {
    @Override
    public int workers() {
      return workers;
    }
  }
}
