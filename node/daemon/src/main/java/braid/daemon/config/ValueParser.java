package braid.daemon.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The ways in which people write a value. Each function is empty for a text that has no meaning,
/// or more than one; [Field] checks ranges and words the errors.
public final class ValueParser {
  /// Keys whose value is a list, which may go on behind a comma.
  private static final List<String> LISTS =
      List.of(
          "members",
          "allow",
          "monitors",
          "priorities",
          "peers",
          "arp-target",
          "ns-target",
          "also-listen");

  private static final Pattern QUANTITY =
      Pattern.compile("([+-]?(?:[0-9][0-9_]{0,17}(?:\\.[0-9]{1,6})?|\\.[0-9]{1,6})) *(.*)");
  private static final Pattern HEX = Pattern.compile("0[xX]([0-9a-fA-F]{1,8})");

  /// A thousand in many countries, and one in others.
  private static final Pattern THOUSANDS = Pattern.compile("[+-]?[0-9]+\\.000");

  /// A capital B alone is a byte.
  private static final Pattern BIT_RATE = Pattern.compile("([kKmMgGtT])(b|[bB]its?)?(/s|ps)?");

  private static final Pattern PCI =
      Pattern.compile("([0-9a-f]{4,}:)?[0-9a-f]{2}:[0-1][0-9a-f]\\.[0-7]");
  private static final Pattern MAC_BYTES =
      Pattern.compile("\\p{XDigit}{1,2}([:-])\\p{XDigit}{1,2}(\\1\\p{XDigit}{1,2}){4}");
  private static final Pattern MAC_WORDS =
      Pattern.compile("\\p{XDigit}{4}([.-]?)\\p{XDigit}{4}\\1\\p{XDigit}{4}");

  /// What looks like a space, or like nothing, and comes along when text is copied from a page.
  static final Pattern INVISIBLE = Pattern.compile("[\\p{Zs}\\p{Cf}&&[^ ]]");

  private ValueParser() {}

  /// A key as the manual writes it: in lower case, with '-' for '_'.
  static String key(String typed) {
    return typed.strip().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The value of that key is a list.
  static boolean isList(String key) {
    return LISTS.contains(key(key));
  }

  /// Two words differ at most in case, spaces, '-' and '_'.
  public static boolean same(String one, String other) {
    return key(one).replaceAll("[- ]", "").equals(key(other).replaceAll("[- ]", ""));
  }

  /// Yes or no.
  static Optional<Boolean> flag(String text) {
    return switch (key(text)) {
      case "true", "on", "yes", "y", "1", "enable", "enabled" -> Optional.of(true);
      case "false", "off", "no", "n", "0", "disable", "disabled" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /// A number without a unit, decimal or hexadecimal.
  static Optional<BigDecimal> number(String text) {
    Matcher hex = HEX.matcher(text);
    if (hex.matches()) {
      return Optional.of(new BigDecimal(new BigInteger(hex.group(1), 16)));
    }
    return quantity(text)
        .filter(one -> one.unit.isEmpty() && !THOUSANDS.matcher(text).matches())
        .map(Quantity::amount);
  }

  /// A time in nanoseconds.
  ///
  /// @param plainNanos the unit of a number alone
  public static Optional<BigDecimal> nanos(String text, long plainNanos) {
    return quantity(text)
        .flatMap(one ->
            switch (key(one.unit)) {
              case "" -> one.times(plainNanos);
              case "us", "\u00b5s", "\u03bcs", "usec", "microseconds" -> one.times(1_000);
              case "ms", "msec", "millisecond", "milliseconds" -> one.times(1_000_000);
              case "s", "sec", "secs", "second", "seconds" -> one.times(1_000_000_000);
              case "min", "mins", "minute", "minutes" -> one.times(60_000_000_000L);
              case "h", "hour", "hours" -> one.times(3_600_000_000_000L);
              default -> Optional.empty();
            });
  }

  /// A bit rate in Mbit/s, which is also the unit of a number alone.
  static Optional<BigDecimal> megabits(String text) {
    return number(text).or(() -> quantity(text).flatMap(ValueParser::megabits));
  }

  private static Optional<BigDecimal> megabits(Quantity rate) {
    Matcher unit = BIT_RATE.matcher(rate.unit);
    return unit.matches()
        ? Optional.of(rate.amount.scaleByPowerOfTen(3 * "kmgt".indexOf(key(unit.group(1))) - 3))
        : Optional.empty();
  }

  private record Quantity(BigDecimal amount, String unit) {
    Optional<BigDecimal> times(long factor) {
      return Optional.of(amount.multiply(BigDecimal.valueOf(factor)));
    }
  }

  private static Optional<Quantity> quantity(String text) {
    Matcher parts = QUANTITY.matcher(text);
    return parts.matches()
        ? Optional.of(new Quantity(new BigDecimal(parts.group(1).replace("_", "")), parts.group(2)))
        : Optional.empty();
  }

  /// A MAC address as the low 48 bits: as Linux, Windows, macOS or a switch writes it.
  static Optional<Long> mac(String text) {
    if (MAC_BYTES.matcher(text).matches()) {
      return Stream.of(text.split("[:-]", -1))
          .map(part -> Long.parseLong(part, 16))
          .reduce((high, low) -> high << 8 | low);
    }
    return MAC_WORDS.matcher(text).matches()
        ? Optional.of(Long.parseLong(text.replaceAll("[.-]", ""), 16))
        : Optional.empty();
  }

  /// The address of a PCI function as sysfs has it: in lower case, with its domain.
  static Optional<String> pciAddress(String text) {
    Matcher matcher = PCI.matcher(text.toLowerCase(Locale.ROOT));
    return matcher.matches()
        ? Optional.of((matcher.group(1) == null ? "0000:" : "") + matcher.group())
        : Optional.empty();
  }

  /// The entries of a list with '+', commas or spaces between them.
  public static List<String> list(String text) {
    return List.of(text.split(" *[+,] *|(?<![:@ ]) +(?![:@ ])", -1));
  }

  /// Names the first character of a text that looks like a space, or like nothing.
  public static Optional<String> invisible(String text) {
    Matcher found = INVISIBLE.matcher(text);
    if (!found.find()) {
      return Optional.empty();
    }
    int code = found.group().codePointAt(0);
    boolean noBreak = code == 0xa0 || code == 0x2007 || code == 0x202f;
    return Optional.of(
        "%s (U+%04X)".formatted(noBreak ? "a no-break space" : "an invisible character", code));
  }
}
