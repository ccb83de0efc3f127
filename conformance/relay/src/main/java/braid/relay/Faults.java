package braid.relay;

import braid.virtio.vhostuser.VhostUserRequest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What the relay breaks on purpose. Each fault is for some messages: `SET_FEATURES` for each of
/// them, `SET_FEATURES:2` for the second only, `GET_FEATURES.answer` for the back-end's answers,
/// `any` for all. They are counted over all connections. Complete before a [Relay] gets it.
public final class Faults {
  private static final Pattern WHICH = Pattern.compile("(\\w+?)(\\.answer)?(?::(\\d{1,9}))?");
  private static final String HOW = "Write it as SET_FEATURES, SET_FEATURES:2, GET_FEATURES.answer";

  /// Messages that a fault is for.
  private static final class Which {
    private final @Nullable VhostUserRequest request;
    private final boolean answer;
    private final int number;
    private final AtomicInteger seen = new AtomicInteger();

    Which(String text) {
      Matcher parts = WHICH.matcher(text);
      if (!parts.matches()) {
        throw new IllegalArgumentException("'" + text + "' names no messages. " + HOW);
      }
      request = parts.group(1).equalsIgnoreCase("any") ? null : request(parts.group(1));
      answer = parts.group(2) != null;
      number = parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3));
    }

    private static VhostUserRequest request(String name) {
      try {
        return VhostUserRequest.valueOf(name.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("there is no request '" + name + "'. " + HOW, e);
      }
    }

    boolean is(Message message) {
      boolean named =
          request == null
              || (request.id() == message.id()
                  && request.side() == message.way().asker()
                  && answer == message.way().answers());
      return named && (seen.incrementAndGet() == number || number == 0);
    }
  }

  private record Delay(Which which, long millis) {}

  @SuppressWarnings("ArrayRecordComponent")
  private record Mutation(Which which, int offset, byte[] bytes) {}

  private final List<Which> dropped = new ArrayList<>();
  private final List<Which> last = new ArrayList<>();
  private final List<Delay> delayed = new ArrayList<>();
  private final List<Mutation> mutated = new ArrayList<>();

  /// No faults.
  public Faults() {}

  /// These messages are not passed on.
  ///
  /// @throws IllegalArgumentException when `which` names none, with the remedy
  public Faults drop(String which) {
    dropped.add(new Which(which));
    return this;
  }

  /// After these messages both connections end.
  public Faults cutAfter(String which) {
    last.add(new Which(which));
    return this;
  }

  /// These messages wait, and those behind them.
  ///
  /// @param rule messages and milliseconds, as `SET_MEM_TABLE=100`
  public Faults delay(String rule) {
    String[] parts = split(rule, "=", "SET_MEM_TABLE=100, with milliseconds");
    delayed.add(new Delay(new Which(parts[0]), number(parts[1], 3_600_000, "milliseconds")));
    return this;
  }

  /// These messages get other bytes in their payload.
  ///
  /// @param rule messages, offset and bytes, as `SET_VRING_NUM@4=ffff`
  public Faults mutate(String rule) {
    String form = "SET_VRING_NUM@4=ffff, with an offset in the payload and bytes";
    String[] parts = split(rule, "=", form);
    String[] place = split(parts[0], "@", form);
    byte[] bytes;
    try {
      bytes = HexFormat.of().parseHex(parts[1]);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + parts[1] + "' is no hexadecimal. Write it as " + form, e);
    }
    mutated.add(new Mutation(new Which(place[0]), number(place[1], 4096, "an offset"), bytes));
    return this;
  }

  private static String[] split(String rule, String at, String form) {
    String[] parts = rule.split(at, 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException("'" + rule + "' is not whole. Write it as " + form);
    }
    return parts;
  }

  private static int number(String text, int most, String what) {
    int value = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    if (value < 0 || value > most) {
      throw new IllegalArgumentException(
          "'" + text + "' is not " + what + ". Write a number from 0 to " + most);
    }
    return value;
  }

  /// Milliseconds that a message has to wait.
  long delay(Message message) {
    return delayed.stream().filter(each -> each.which.is(message)).mapToLong(Delay::millis).sum();
  }

  /// Changes its payload.
  ///
  /// @return whether it is another now
  boolean mutate(Message message) {
    boolean any = false;
    for (Mutation each : mutated) {
      int count = Math.min(message.payload().length - each.offset, each.bytes.length);
      if (each.which.is(message) && count > 0) {
        System.arraycopy(each.bytes, 0, message.payload(), each.offset, count);
        any = true;
      }
    }
    return any;
  }

  boolean drops(Message message) {
    return any(dropped, message);
  }

  boolean endsWith(Message message) {
    return any(last, message);
  }

  /// Asks all of them, because each counts.
  private static boolean any(List<Which> faults, Message message) {
    boolean any = false;
    for (Which each : faults) {
      any |= each.is(message);
    }
    return any;
  }
}
