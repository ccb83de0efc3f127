package braid.daemon.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads typed values out of the keys of one configured thing, whether they came from an option or
/// from YAML, so that both have the same checks and messages.
///
/// @param what   the thing, as in "nic a0"
/// @param where  where its text is
/// @param values key to value, each with its own place
/// @param base   folder for relative paths; null: the process's working directory
public record Field(String what, String where, Map<String, Value> values, @Nullable Path base) {
  private static final int INTERFACE_NAME_MAX = 15;
  private static final int SOCKET_PATH_MAX = 107;

  /// A socket is first made under another name, which needs at least so many bytes.
  private static final int SOCKET_NAME_LEAST = 5;

  private static final int NAME_MAX = 63;
  private static final int ITEMS_MAX = 4096;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]*");
  private static final Pattern INTERFACE = Pattern.compile("[^\\s/:,=+%]+");

  /// Values whose relative paths start from the working directory.
  public Field(String what, String where, Map<String, Value> values) {
    this(what, where, values, null);
  }

  /// Single values that a command gave, or that were saved.
  public static Field ofTexts(String what, String where, Map<String, String> texts) {
    Map<String, Value> values = new LinkedHashMap<>();
    texts.forEach((key, text) -> values.put(key, new Value.Text(text, where)));
    return new Field(what, where, values);
  }

  /// A key in the spelling of the documentation.
  public static String canonical(String key) {
    return ValueParser.key(key);
  }

  /// Something is wrong with `key`.
  public ConfigException wrong(String key, String problem, String remedy) {
    return new ConfigException(at(key), problem, remedy);
  }

  private ConfigException bad(String key, String value, String remedy) {
    return wrong(key, "'" + key + "' of " + what + " is '" + value + "'", remedy);
  }

  /// Refuses keys that are not among `known`, with the nearest known one.
  Field only(List<String> known) {
    Set<String> seen = new HashSet<>();
    values.forEach((key, value) -> {
      if (!known.contains(ValueParser.key(key))) {
        throw new ConfigException(
            value.where(),
            "unknown key '" + key + "' for " + what,
            LinuxBonding.remedy(key, known).orElseGet(() -> DidYouMean.didYouMean(key, known)));
      }
      if (!seen.add(ValueParser.key(key))) {
        throw new ConfigException(value.where(), "key '" + key + "' is given twice", "Keep one");
      }
    });
    return this;
  }

  /// The value of `key`, however that is spelt.
  private @Nullable Value value(String key) {
    return values.entrySet().stream()
        .filter(entry -> ValueParser.key(entry.getKey()).equals(ValueParser.key(key)))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  /// `key` is given.
  boolean has(String key) {
    return value(key) != null;
  }

  /// The place of `key`.
  String at(String key) {
    Value value = value(key);
    return value == null ? where : value.where();
  }

  /// The text of `key`, or null when it is not given.
  @Nullable String text(String key) {
    Value value = value(key);
    return switch (value) {
      case null -> null;
      case Value.Text text -> {
        if (text.text().isBlank()) {
          throw wrong(
              key, "key '" + key + "' of " + what + " is empty", "Give a value or leave it out");
        }
        yield text.text();
      }
      case Value.Items _, Value.Pairs _ ->
          throw wrong(key, key + " should be a single value", "Write KEY: VALUE");
    };
  }

  /// The text of `key`, or `otherwise`.
  String text(String key, String otherwise) {
    String value = text(key);
    return value == null ? otherwise : value;
  }

  /// The text of `key`, which must be there.
  String required(String key, String example) {
    String value = text(key);
    if (value == null) {
      throw lacks(key, example);
    }
    return value;
  }

  /// The error for a missing `key`.
  ConfigException lacks(String key, String example) {
    return new ConfigException(
        where, what + " lacks '" + key + "'", "For instance " + key + "=" + example);
  }

  /// A whole number in a range, or `otherwise`.
  int number(String key, int min, int max, int otherwise) {
    String value = text(key);
    return value == null ? otherwise : wholeNumber(key, value, min, max);
  }

  /// The same, with or without '%'.
  int percent(String key, int min, int otherwise) {
    String value = text(key);
    return value == null ? otherwise : wholeNumber(key, value.replaceFirst(" *%$", ""), min, 100);
  }

  /// A whole number from 1, which is the default, or `auto` for the word "auto".
  int numberOrAuto(String key, int max, int auto) {
    String value = text(key, "1");
    return value.equalsIgnoreCase("auto")
        ? auto
        : whole(ValueParser.number(value.strip()), 1, max)
            .orElseThrow(() -> bad(key, value, range(1, max) + ", or auto"));
  }

  /// A bit rate in Mbit/s from 1 on, or `otherwise`.
  int megabits(String key, int max, int otherwise) {
    String value = text(key);
    return value == null
        ? otherwise
        : whole(ValueParser.megabits(value), 1, max)
            .orElseThrow(
                () -> bad(key, value, range(1, max) + " in Mbit/s, or with a unit as in 2.5Gbit"));
  }

  /// A time in whole microseconds, which is also the unit of a number alone; or `otherwise`.
  int micros(String key, int max, int otherwise) {
    String value = text(key);
    return value == null
        ? otherwise
        : whole(ValueParser.nanos(value, 1_000).map(nanos -> nanos.movePointLeft(3)), 0, max)
            .orElseThrow(() -> bad(key, value, range(0, max)));
  }

  private int wholeNumber(String key, String value, int min, int max) {
    return whole(ValueParser.number(value.strip()), min, max)
        .orElseThrow(() -> bad(key, value, range(min, max)));
  }

  private static Optional<Integer> whole(Optional<BigDecimal> number, int min, int max) {
    return number
        .filter(one -> one.stripTrailingZeros().scale() <= 0 && within(one, min, max))
        .map(BigDecimal::intValueExact);
  }

  private static boolean within(BigDecimal number, long min, long max) {
    return number.compareTo(BigDecimal.valueOf(min)) >= 0
        && number.compareTo(BigDecimal.valueOf(max)) <= 0;
  }

  private static String range(int min, int max) {
    return "Give a whole number from " + min + " to " + max;
  }

  /// Yes or no, or `otherwise`.
  boolean flag(String key, boolean otherwise) {
    String value = text(key);
    return value == null
        ? otherwise
        : ValueParser.flag(value).orElseThrow(() -> bad(key, value, "Give on or off"));
  }

  /// A duration in nanoseconds, or `otherwise`. Without a unit it is milliseconds.
  long duration(String key, long minNanos, long maxNanos, long otherwise) {
    String value = text(key);
    if (value == null) {
      return otherwise;
    }
    Optional<BigDecimal> nanos =
        ValueParser.nanos(value, 1_000_000)
            .map(exact -> exact.setScale(0, RoundingMode.HALF_UP))
            .filter(one -> within(one, minNanos, maxNanos));
    if (nanos.isPresent()) {
      return nanos.get().longValueExact();
    }
    throw bad(
        key,
        value,
        "Give "
            + span(minNanos)
            + " to "
            + span(maxNanos)
            + ", in us, ms (also without a unit) or s");
  }

  /// A duration as it may be written.
  static String span(long nanos) {
    return nanos == 0
        ? "0"
        : nanos % 1_000_000_000 == 0
            ? nanos / 1_000_000_000 + "s"
            : nanos % 1_000_000 == 0 ? nanos / 1_000_000 + "ms" : nanos / 1_000 + "us";
  }

  /// One of the constants of an enum, by its name in lower case with '-' for '_'.
  <E extends Enum<E>> E choice(String key, Class<E> type, E otherwise) {
    return choice(key, List.of(type.getEnumConstants()), Field::word, otherwise);
  }

  /// One of `constants`, by the word that `name` gives it.
  <E> E choice(String key, List<E> constants, Function<E, String> name, E otherwise) {
    String value = text(key);
    if (value == null) {
      return otherwise;
    }
    for (E constant : constants) {
      if (ValueParser.same(name.apply(constant), LinuxBonding.value(key, value))) {
        return constant;
      }
    }
    throw bad(
        key, value, "Choose one of " + String.join(", ", constants.stream().map(name).toList()));
  }

  /// An enum's constant as configuration and output spell it.
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// A list: YAML's, a single value, or words with '+', ',' or ' ' between them. Empty when it is
  /// not given.
  public List<String> items(String key) {
    Value value = value(key);
    List<String> items =
        switch (value) {
          case null -> List.of();
          case Value.Items list -> list.items().stream().map(Value.Text::text).toList();
          case Value.Text _ -> ValueParser.list(text(key, ""));
          case Value.Pairs _ ->
              throw wrong(key, key + " should be a list", "Write " + key + ": [ONE, TWO, ...]");
        };
    checkSize(key, items.size(), ITEMS_MAX);
    Set<String> seen = new HashSet<>();
    for (String item : items) {
      if (item.isBlank()) {
        throw wrong(key, "'" + key + "' of " + what + " has an empty entry", "Remove it");
      }
      if (!seen.add(item)) {
        throw wrong(key, "'" + key + "' of " + what + " has '" + item + "' twice", "Keep one");
      }
    }
    return items;
  }

  /// The same for a list of at most `max` entries.
  List<String> items(String key, int max) {
    List<String> items = items(key);
    checkSize(key, items.size(), max);
    return items;
  }

  private void checkSize(String key, int size, int max) {
    if (size > max) {
      throw wrong(
          key, "'" + key + "' of " + what + " has " + size + " entries", "Give at most " + max);
    }
  }

  /// Names with a whole number each: YAML's mapping, or an option's `a0:10+b/b0:5`.
  Map<String, Integer> numbers(String key, int min, int max) {
    Map<String, Integer> numbers = new LinkedHashMap<>();
    texts(key, ':').forEach((name, text) -> numbers.put(name, wholeNumber(key, text, min, max)));
    return numbers;
  }

  /// Names with a text each: YAML's mapping, or a list of `NAME` `between` `TEXT`.
  Map<String, String> texts(String key, char between) {
    Map<String, String> texts = new LinkedHashMap<>();
    if (value(key) instanceof Value.Pairs map) {
      checkSize(key, map.pairs().size(), ITEMS_MAX);
      map.pairs().forEach((name, text) -> texts.put(name, text.text()));
      return texts;
    }
    for (String pair : items(key)) {
      int at = pair.indexOf(between);
      if (at <= 0
          || texts.put(pair.substring(0, at).strip(), pair.substring(at + 1).strip()) != null) {
        throw wrong(
            key,
            "'" + pair + "' in '" + key + "' of " + what + " is not NAME" + between + "VALUE",
            "Give each name once, in YAML as a mapping NAME: VALUE");
      }
    }
    return texts;
  }

  /// A unicast MAC address as the low 48 bits, or `otherwise`.
  long mac(String key, long otherwise) {
    String value = text(key);
    return value == null ? otherwise : macOf(key, value);
  }

  /// A list of at most `max` unicast MAC addresses.
  List<Long> macs(String key, int max) {
    return items(key, max).stream().map(text -> macOf(key, text)).toList();
  }

  private long macOf(String key, String value) {
    return ValueParser.mac(value)
        .filter(mac -> mac != 0 && (mac >> 40 & 1) == 0)
        .orElseThrow(() -> bad(key, value, "Give a unicast MAC address such as 02:00:00:00:00:01"));
  }

  /// A host and a port, or null.
  public @Nullable HostPort hostPort(String key) {
    String value = text(key);
    if (value == null) {
      return null;
    }
    return HostPort.parse(value)
        .orElseThrow(
            () -> bad(key, value, "Give ADDRESS:PORT such as 10.0.0.1:7440 or [fd00::1]:7440"));
  }

  /// A path, or null. A relative one starts from the folder of the configuration file.
  @Nullable Path path(String key) {
    String value = text(key);
    return value == null ? null : pathOf(key, value);
  }

  /// A path, which must be there.
  Path path(String key, String example) {
    return pathOf(key, required(key, example));
  }

  private Path pathOf(String key, String value) {
    try {
      Path path = Path.of(value);
      return base == null ? path : base.resolve(path);
    } catch (InvalidPathException e) {
      throw bad(key, value.replaceAll("\\p{Cntrl}", "?"), "Give a path that a file can have");
    }
  }

  /// The path of a Unix socket, which Linux limits.
  ///
  /// @param spare bytes by which it must be shorter than that
  public Path socket(String key, String example, int spare) {
    Path path = path(key, example);
    Path name = path.getFileName();
    if (name == null) {
      throw bad(key, path.toString(), "Give the path of a socket, such as " + example);
    }
    int max = SOCKET_PATH_MAX - spare;
    int bytes = bytes(path.toString()) + Math.max(0, SOCKET_NAME_LEAST - bytes(name.toString()));
    if (bytes > max) {
      throw wrong(
          key,
          "'" + key + "' of " + what + " is longer than " + max + " bytes",
          "Linux takes no longer Unix socket path; choose a shorter one");
    }
    return path;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /// Whether a node, NIC, bond, guest or protected bridge may have this name.
  static boolean isName(String name) {
    return name.length() <= NAME_MAX && NAME.matcher(name).matches();
  }

  /// Returns `name` if it is valid.
  public String name(String name) {
    return named("", name);
  }

  /// Returns `name`, from `key`, if it is valid.
  String named(String key, String name) {
    if (!isName(name)) {
      throw new ConfigException(
          at(key),
          "'" + name + "' is not a valid name",
          "Use up to " + NAME_MAX + " letters, digits, '.', '_' and '-'");
    }
    return name;
  }

  /// The name of a network interface, or null.
  @Nullable String optionalInterface(String key) {
    String value = text(key);
    return value == null ? null : interfaceName(key, value);
  }

  /// The address of a PCI function, with its domain.
  String pciAddress(String key) {
    String value = required(key, "0000:03:00.0").toLowerCase(Locale.ROOT);
    return ValueParser.pciAddress(value)
        .orElseThrow(
            () -> bad(key, value, "Write it as 'lspci -D' does, for instance 0000:03:00.0"));
  }

  /// Returns `value` if it is a valid name of a network interface.
  String interfaceName(String key, String value) {
    if (bytes(value) > INTERFACE_NAME_MAX
        || !INTERFACE.matcher(value).matches()
        || value.equals(".")
        || value.equals("..")) {
      throw bad(
          key,
          value,
          "An interface name has 1 to "
              + INTERFACE_NAME_MAX
              + " characters and none of space / : , = + %");
    }
    return value;
  }
}
