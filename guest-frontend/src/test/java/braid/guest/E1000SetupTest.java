package braid.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import org.junit.jupiter.api.Test;

/// The registers are memory, and the PHY answers while the driver waits.
class E1000SetupTest {
  private final E1000Registers registers = new E1000Registers(Arena.ofAuto().allocate(0x6000, 64));
  private final E1000Setup setup = new E1000Setup(registers, this::servePhy);
  private int phyControl;
  private int writes;
  private boolean answers = true;

  private void servePhy() {
    int request = registers.read(0x20);
    boolean owned = (registers.read(0xf00) & 0x20) != 0;
    if (answers && owned && request >>> 16 == 0x0420) {
      phyControl = request & 0xffff;
      writes++;
    } else if (!answers || !owned || request >>> 16 != 0x0820) {
      return;
    }
    registers.write(0x20, 0x1000_0000 | phyControl);
  }

  @Test
  void theBitsAgainstErrataAreAddedToThoseOfTheReset() {
    registers.write(0x5b00, 0x0400_0000);

    setup.avoidErrata();

    assertThat(registers.read(0x18)).isEqualTo(0x8040_0000);
    assertThat(registers.read(0x5008)).isEqualTo(0x1000);
    assertThat(registers.read(0x5b00)).isEqualTo(0x0c40_0000);
    assertThat(registers.read(0x5b64)).isOne();
  }

  @Test
  void aPhyThatWasPoweredDownNegotiatesAgain() {
    phyControl = 0x1940;

    assertThat(setup.powerPhyUp()).isTrue();

    assertThat(phyControl).isEqualTo(0x1340);
    assertThat(registers.read(0xf00)).as("the firmware has the PHY again").isZero();
  }

  @Test
  void aPhyThatIsUpKeepsItsLink() {
    phyControl = 0x1140;

    assertThat(setup.powerPhyUp()).isTrue();

    assertThat(writes).isZero();
  }

  @Test
  void aPhyThatDoesNotAnswerIsReported() {
    answers = false;

    assertThat(setup.powerPhyUp()).isFalse();

    assertThat(registers.read(0xf00)).isZero();
  }
}
