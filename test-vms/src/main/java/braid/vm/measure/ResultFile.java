package braid.vm.measure;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdSerializer;

/// What a demo or a bench measured, as JSON that people can read.
public final class ResultFile {
  private static final DefaultIndenter LINES = new DefaultIndenter("  ", "\n");
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .addModule(new SimpleModule().addSerializer(Double.class, new Thousandths()))
          .defaultPrettyPrinter(
              new DefaultPrettyPrinter(
                      Separators.createDefaultInstance()
                          .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                          .withArrayEmptySeparator(""))
                  .withArrayIndenter(LINES)
                  .withObjectIndenter(LINES))
          .build();

  private ResultFile() {}

  private static final class Thousandths extends StdSerializer<Double> {
    Thousandths() {
      super(Double.class);
    }

    @Override
    public void serialize(Double value, JsonGenerator json, SerializationContext context) {
      json.writeNumber(String.format(Locale.ROOT, "%.3f", value));
    }
  }

  /// Writes maps, lists, texts, and numbers; a double has three decimals.
  public static void write(Path file, Object result) throws IOException {
    Files.writeString(file, text(result));
  }

  /// The same as text.
  public static String text(Object result) {
    return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(result) + "\n";
  }

  /// A double with all its decimals, and none when it is whole.
  public static BigDecimal number(double value) {
    return BigDecimal.valueOf(value).stripTrailingZeros();
  }
}
