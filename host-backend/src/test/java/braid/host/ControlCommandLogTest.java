package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What another process has to repeat of a driver's commands.
class ControlCommandLogTest {
  private final ControlCommandLog orders = new ControlCommandLog();

  private void accept(int... command) {
    ByteBuffer bytes = ByteBuffer.allocate(command.length);
    for (int one : command) {
      bytes.put((byte) one);
    }
    orders.accepted(bytes.flip());
  }

  private List<String> standing() {
    return orders.standing().stream().map(java.util.Arrays::toString).toList();
  }

  @Test
  void theLastOrderAboutAThingHolds() {
    accept(0, 0, 1); // promiscuous
    accept(0, 1, 1); // all multicast
    accept(0, 0, 0);
    assertThat(standing()).containsExactly("[0, 1, 1]", "[0, 0, 0]");
  }

  @Test
  void vlansAreSetOneByOneAndTakenBack() {
    accept(2, 0, 7, 0);
    accept(2, 0, 8, 1);
    accept(2, 1, 7, 0);
    assertThat(standing()).containsExactly("[2, 0, 8, 1]");
  }

  @Test
  void howManyPairsAndHowTheyAreChosenIsOneThing() {
    accept(4, 1, 5); // receive-side scaling
    accept(4, 0, 2, 0); // two pairs
    accept(4, 2, 9); // hashes are reported: another thing
    assertThat(standing()).containsExactly("[4, 0, 2, 0]", "[4, 2, 9]");
  }

  @Test
  void questionsAndAcknowledgementsDoNotHold() {
    accept(3, 0); // the guest was announced
    accept(8, 1, 0); // statistics
    accept(6, 3, 1, 0, 0, 0); // coalescing of a queue, asked
    assertThat(standing()).isEmpty();
    accept(6, 2, 1, 0, 0, 0);
    orders.clear();
    assertThat(standing()).isEmpty();
  }
}
