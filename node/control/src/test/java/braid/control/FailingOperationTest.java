package braid.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// An operation that fails inside the node, in ways that a real node cannot be made to.
@Timeout(60)
class FailingOperationTest {
  @TempDir Path directory;

  static Stream<Throwable> failures() {
    return Stream.of(new IllegalStateException("a bug"), new OutOfMemoryError("no heap"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void theClientIsToldAndItsNextRequestIsServed(Throwable failure) {
    Path socket = directory.resolve("node.sock");
    try (TestNode real = new TestNode()) {
      NodeControl node = mock(NodeControl.class, delegatesTo(real));
      doThrow(failure).doReturn(List.of("nic a0 added")).when(node).reload();
      try (ControlServer _ = ControlServer.open(socket, node);
          ControlClient client = ControlClient.connect(socket)) {
        assertThatThrownBy(() -> client.ask("reload", Json.object()))
            .hasMessageContaining(failure.getMessage())
            .isInstanceOfSatisfying(
                RefusedException.class,
                refused -> assertThat(refused.kind()).isEqualTo(RefusedException.Kind.FAILED));
        assertThat(client.ask("reload", Json.object()).toString()).contains("nic a0 added");
      }
    }
  }
}
