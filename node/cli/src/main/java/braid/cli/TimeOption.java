package braid.cli;

import braid.daemon.config.ValueParser;
import java.math.BigDecimal;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads an option's time as the configuration does: a number of the option's unit, or with a unit
/// of its own.
abstract sealed class TimeOption implements ITypeConverter<Integer> {
  /// For an option in milliseconds.
  static final class Millis extends TimeOption {
    Millis() {
      super(1_000_000, "milliseconds");
    }
  }

  /// For an option in microseconds.
  static final class Micros extends TimeOption {
    Micros() {
      super(1_000, "microseconds");
    }
  }

  private final long unitNanos;
  private final String unit;

  private TimeOption(long unitNanos, String unit) {
    this.unitNanos = unitNanos;
    this.unit = unit;
  }

  @Override
  public Integer convert(String text) {
    BigDecimal nanos = ValueParser.nanos(text.strip(), unitNanos).orElseThrow(() -> wrong(text));
    try {
      return nanos.divide(BigDecimal.valueOf(unitNanos)).intValueExact();
    } catch (ArithmeticException _) {
      throw wrong(text);
    }
  }

  private TypeConversionException wrong(String text) {
    String cause = ValueParser.invisible(text).map(odd -> ": it has " + odd).orElse("");
    return new TypeConversionException(
        "'%s' is not a time in whole %s, such as 500 or 1s%s".formatted(text, unit, cause));
  }
}
