package braid.daemon.config;

import java.nio.file.Path;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.parser.Parser;

/// Refuses a YAML file whose tree would fill the heap of the node that reloads it. A megabyte of
/// text can have half a million values, and each takes some hundred bytes.
final class LimitedParser implements Parser {
  static final int VALUES_MAX = 50_000;
  static final int CHARACTERS_MAX = 65_536;

  private final Parser parser;
  private final Path file;
  private int values;

  LimitedParser(Parser parser, Path file) {
    this.parser = parser;
    this.file = file;
  }

  @Override
  public Event next() {
    Event event = parser.next();
    if (event instanceof NodeEvent && ++values > VALUES_MAX) {
      throw new ConfigException(
          at(event),
          "the file has more than " + VALUES_MAX + " keys and values",
          "Share repeated settings with '<<: *NAME'");
    }
    if (event instanceof ScalarEvent scalar && scalar.getValue().length() > CHARACTERS_MAX) {
      throw new ConfigException(
          at(event),
          "a key or value is longer than " + CHARACTERS_MAX + " characters",
          "Shorten it, or look for a missing quote");
    }
    return event;
  }

  private String at(Event event) {
    return file + ":" + event.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }

  @Override
  public boolean hasNext() {
    return parser.hasNext();
  }

  @Override
  public boolean checkEvent(Event.ID id) {
    return parser.checkEvent(id);
  }

  @Override
  public Event peekEvent() {
    return parser.peekEvent();
  }
}
