package braid.host;

import braid.host.memory.DirtyLog;
import braid.port.Memory;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The control virtqueue, for front-ends that hand it to the back-end (VIRTIO 1.3, 5.1.6.5).
///
/// ```
///   readable: 0 class u8   1 command u8   2 command-specific data
///   writable: 0 ack u8: 0 OK, 1 ERR        1 command-specific result
/// ```
/// A command is copied into memory of ours before it is looked at, and then carried out by
/// [ControlCommands]. One that has no place for the acknowledgement is not carried out. What was
/// accepted is answered when the device's parts on other workers have carried it out too.
///
/// **Thread**: the worker's, between batches; commands are bounded per call.
final class ControlQueue implements QueuePath {
  private static final int COMMANDS_MAX = 16;

  /// A command of more descriptors than this ends the turn.
  private static final int LONG_CHAIN = 256;

  /// An answer of more bytes does, too: it was put together from many counters.
  private static final int LONG_ANSWER = 32;

  private final QueueState state;
  private final DirtyLog log;
  private final Chain chain;
  private final byte[] copy;
  private final ByteBuffer command;
  private final ByteBuffer answer =
      ByteBuffer.allocate(1 + ControlCommands.RESULT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final ControlCommands commands;
  private final Runnable again;

  /// Null for a device in one piece.
  private @Nullable Followers followers;

  /// Head of the chain whose command others are carrying out, -1 for none.
  private int open = -1;

  private int openBytes;

  /// They have done so.
  private boolean followed;

  /// How many commands were for others; tells a late answer from the present one.
  private int passedOn;

  private int lastResult;
  private boolean pending;

  /// A control queue, which works while `state` is live and enabled.
  ///
  /// @param again has [#serve] called soon
  ControlQueue(
      QueueState state, GuestPool pool, DirtyLog log, ControlCommands commands, Runnable again) {
    this.state = state;
    this.log = log;
    this.chain = pool.first();
    this.copy = pool.command();
    this.command = ByteBuffer.wrap(copy).order(ByteOrder.LITTLE_ENDIAN);
    this.commands = commands;
    this.again = again;
  }

  /// Commands are for `others` too.
  void lead(Followers others) {
    followers = others;
  }

  @Override
  public void start(DeviceQueue queue, long features) {
    commands.features(features);
    if (followers != null) {
      followers.features(features);
    }
  }

  /// A command that others still carry out is answered now: it would not come again.
  @Override
  public void letGo() {
    followed = state.live();
    finish();
    open = -1;
    followed = false;
  }

  /// Answers the command that others had to carry out, if they have.
  private void finish() {
    DeviceQueue queue = state.device;
    if (open >= 0 && followed && queue != null) {
      queue.complete(open, openBytes);
      open = -1;
      followed = false;
    }
  }

  private void followed(int command) {
    if (command == passedOn && open >= 0) {
      followed = true;
      again.run();
    }
  }

  /// Carries out the guest's commands, up to the limit of a turn, and asks for a kick at the next
  /// one.
  void serve() {
    DeviceQueue queue = state.device;
    pending = false;
    lastResult = DeviceQueue.EMPTY;
    if (queue == null || !state.live() || !state.enabled) {
      return;
    }
    finish();
    boolean more = open < 0 && (work(queue) || queue.arm());
    state.publish();
    // Not at once: a guest that never stops would keep the worker.
    pending = more && lastResult >= 0;
  }

  /// There may be more to do.
  boolean pending() {
    return pending;
  }

  private boolean work(DeviceQueue queue) {
    for (int i = 0; i < COMMANDS_MAX; i++) {
      lastResult = queue.next(chain);
      if (lastResult != DeviceQueue.TAKEN) {
        return false;
      }
      int bytes = serveOne();
      if (bytes > 0 && answer.get(0) == ControlCommands.OK && passOn()) {
        open = chain.head();
        openBytes = bytes;
        return false;
      }
      queue.complete(chain.head(), bytes);
      if (chain.descriptors() > LONG_CHAIN || bytes > LONG_ANSWER) {
        break;
      }
    }
    return true;
  }

  private boolean passOn() {
    if (followers == null) {
      return false;
    }
    int number = ++passedOn;
    followers.follow(Arrays.copyOf(copy, command.limit()), () -> followed(number));
    return true;
  }

  /// Carries out the command in the chain, and answers it.
  ///
  /// @return bytes of the answer
  private int serveOne() {
    int room = (int) Math.min(answer.capacity(), chain.writableBytes());
    if (room == 0) {
      commands.refuse();
      return 0;
    }
    answer.limit(room).position(1);
    byte ack = read() ? commands.execute(command, answer) : commands.refuse();
    answer.put(0, ack);
    int done = 0;
    for (int i = chain.readablePieces(); done < answer.position(); i++) {
      int here = Math.min(chain.length(i), answer.position() - done);
      Memory.write(answer.array(), done, chain.address(i), here);
      log.wrote(chain.address(i), here);
      done += here;
    }
    return done;
  }

  /// What the last [#serve] ended with.
  int lastResult() {
    return lastResult;
  }

  /// Copies the command: the guest may change its own at any time.
  ///
  /// @return false when it is longer than any can be
  private boolean read() {
    command.clear();
    if (chain.readableBytes() > copy.length) {
      return false;
    }
    int bytes = 0;
    for (int i = 0; i < chain.readablePieces(); i++) {
      Memory.read(chain.address(i), copy, bytes, chain.length(i));
      bytes += chain.length(i);
    }
    // Memory that is gone is noticed before anything is changed.
    Memory.settle();
    command.limit(bytes);
    return true;
  }
}
