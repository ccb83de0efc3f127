package braid.vm.exec;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.exec.CommandFrame.FrameType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The framing, as a reboot or a broken guest leaves it.
class CommandFrameTest {
  private final ByteArrayOutputStream stream = new ByteArrayOutputStream();

  private List<CommandFrame> read() throws IOException {
    List<CommandFrame> frames = new ArrayList<>();
    CommandFrame.readAll(new ByteArrayInputStream(stream.toByteArray()), frames::add);
    return frames;
  }

  @Test
  void aFrameThatIsCutOffAnywhereIsDroppedAndTheNextOneArrives() throws IOException {
    byte[] data = new byte[256];
    for (int i = 0; i < data.length; i++) {
      data[i] = (byte) i;
    }
    byte[] whole = new CommandFrame(FrameType.OUTPUT, 0xc0c1dbe0, 7, data).encode();
    for (int length = 0; length < whole.length; length++) {
      stream.write(whole, 0, length);
      stream.write(whole);
    }

    assertThat(read())
        .hasSize(whole.length)
        .allSatisfy(frame -> {
          assertThat(frame.epoch()).isEqualTo(0xc0c1dbe0);
          assertThat(frame.command()).isEqualTo(7);
          assertThat(frame.data()).isEqualTo(data);
        });
  }

  @Test
  void echoesAndFramesOfAWrongSizeAreDropped() throws IOException {
    stream.write(new CommandFrame(FrameType.PING, 1, 1, new byte[0]).encode());
    stream.write(new CommandFrame(FrameType.EXIT, 1, 2, new byte[3]).encode());
    stream.write(
        new CommandFrame(FrameType.OUTPUT, 1, 3, new byte[CommandFrame.CHUNK_BYTES + 1]).encode());
    stream.write(
        new CommandFrame(FrameType.OUTPUT, 1, 4, new byte[CommandFrame.CHUNK_BYTES]).encode());

    assertThat(read()).extracting(CommandFrame::command).containsExactly(4);
  }
}
