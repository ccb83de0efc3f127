package braid.tck.report;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/// One target's verdicts as JUnit XML. A test's rules are its class name.
///
/// Build servers fail a job for a `failure` or an `error`. So a tolerated failure is written as
/// skipped, and a run that ended early without a failure gets an error.
public final class JunitReport {
  private JunitReport() {}

  /// Writes the file.
  public static void write(Column column, Path file) throws IOException {
    List<Verdict> verdicts = column.findings().verdicts();
    long failures = verdicts.stream().filter(column::failsRun).count();
    long passed = verdicts.stream().filter(each -> each.passed() && !each.leftOut()).count();
    int errors = column.findings().gone() && failures == 0 ? 1 : 0;
    try (Writer out = Files.newBufferedWriter(file)) {
      XMLStreamWriter xml = XMLOutputFactory.newInstance().createXMLStreamWriter(out);
      xml.writeStartDocument("UTF-8", "1.0");
      xml.writeStartElement("testsuite");
      xml.writeAttribute("name", "braid conformance " + (column.device() ? "device" : "driver"));
      xml.writeAttribute("tests", Integer.toString(verdicts.size() + errors));
      xml.writeAttribute("failures", Long.toString(failures));
      xml.writeAttribute("errors", Integer.toString(errors));
      xml.writeAttribute("skipped", Long.toString(verdicts.size() - failures - passed));
      for (Verdict verdict : verdicts) {
        test(xml, verdict, column.remark(verdict));
      }
      if (errors > 0) {
        startTest(xml, "run", "the run is complete");
        result(xml, "error", "the run ended early", String.join("\n", column.notes()));
        xml.writeEndElement();
      }
      xml.writeStartElement("system-out");
      xml.writeCharacters(legal(String.join("\n", column.notes())));
      xml.writeEndDocument();
      xml.close();
    } catch (XMLStreamException e) {
      throw new IOException(e);
    }
  }

  private static void test(XMLStreamWriter xml, Verdict verdict, Remark remark)
      throws XMLStreamException {
    String rules = String.join(", ", verdict.shape().clauses());
    startTest(xml, (remark.frontEnd() ? "front-end: " : "") + rules, verdict.shape().name());
    if (!verdict.coverage().rings().isEmpty()) {
      xml.writeStartElement("properties");
      xml.writeEmptyElement("property");
      xml.writeAttribute("name", "rings");
      xml.writeAttribute("value", String.join(", ", verdict.coverage().ringNames().toList()));
      xml.writeEndElement();
    }
    String evidence = verdict.outcome() + ": " + verdict.detail();
    if (verdict.leftOut()) {
      result(xml, "skipped", verdict.detail(), "");
    } else if (!verdict.passed() && remark.tolerated().isEmpty()) {
      result(xml, "failure", evidence, remark.repeat());
    } else if (!verdict.passed()) {
      result(xml, "skipped", remark.tolerated() + ": " + evidence, remark.repeat());
    }
    xml.writeEndElement();
  }

  private static void startTest(XMLStreamWriter xml, String className, String name)
      throws XMLStreamException {
    xml.writeCharacters("\n");
    xml.writeStartElement("testcase");
    xml.writeAttribute("classname", className);
    xml.writeAttribute("name", name);
  }

  private static void result(XMLStreamWriter xml, String kind, String message, String text)
      throws XMLStreamException {
    xml.writeStartElement(kind);
    xml.writeAttribute("message", legal(message));
    xml.writeCharacters(legal(text));
    xml.writeEndElement();
  }

  /// A program's output may have characters that XML 1.0 forbids even when they are escaped.
  private static String legal(String text) {
    return text.replaceAll("[\\p{Cntrl}\\x{FFFE}\\x{FFFF}&&[^\\n\\t]]", "?");
  }
}
