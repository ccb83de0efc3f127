package braid.daemon.nic.queues;

import braid.kernel.Fd;
import braid.kernel.net.FrameFile;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Tap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Names the descriptors of an interface's queues in a takeover. The first has the interface's own
/// key, so that a node that knows only one queue goes on with that. Any thread.
public final class QueueDescriptors {
  private static final String WRITER = "#write";

  private QueueDescriptors() {}

  /// All of `file`, which keeps them, by name.
  public static Map<String, Fd> of(String key, FrameFile file) {
    Map<String, Fd> named = new LinkedHashMap<>();
    for (int i = 0; i < file.queues().size(); i++) {
      FrameFile queue = file.queues().get(i);
      named.put(name(key, i), queue.fd());
      if (!queue.writeFd().equals(queue.fd())) {
        named.put(name(key + WRITER, i), queue.writeFd());
      }
    }
    return named;
  }

  /// The TAP of that key, if it was handed over.
  ///
  /// @param inherited gives each descriptor once, to be owned by the result
  public static Optional<Tap> tap(
      String key, String name, Function<String, Optional<Fd>> inherited) {
    List<Fd> readers = take(key, inherited);
    return readers.isEmpty()
        ? Optional.empty()
        : Optional.of(Tap.of(readers, take(key + WRITER, inherited), name));
  }

  /// The same for a packet socket.
  public static Optional<FrameFile> socket(
      String key, String name, Function<String, Optional<Fd>> inherited) {
    List<Fd> queues = take(key, inherited);
    return queues.isEmpty() ? Optional.empty() : Optional.of(PacketSocket.of(queues, name));
  }

  private static List<Fd> take(String key, Function<String, Optional<Fd>> inherited) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> inherited.apply(name(key, i)))
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow)
        .toList();
  }

  private static String name(String key, int queue) {
    return queue == 0 ? key : key + "#" + queue;
  }
}
