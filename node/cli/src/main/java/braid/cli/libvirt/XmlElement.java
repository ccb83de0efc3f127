package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.control.RefusedException;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/// An element of a mutable XML document. Prefixes are parts of names, and paths are XPath relative
/// to the element.
///
/// It writes attributes in the order in which they were read. The DOM would sort them, and libvirt
/// would keep that change in the metadata of other programs.
record XmlElement(Element dom) {
  private static final String ORDER = "attribute order";

  /// Returns the root. A document type is refused, so no entity is ever fetched.
  static XmlElement parse(String text) {
    try {
      List<String[]> orders = attributeOrders(text);
      Document document =
          DocumentBuilderFactory.newDefaultInstance()
              .newDocumentBuilder()
              .parse(new InputSource(new StringReader(text)));
      List<Node> elements = nodes(document.getElementsByTagName("*"));
      for (int i = 0; i < elements.size(); i++) {
        elements.get(i).setUserData(ORDER, orders.get(i), null);
      }
      return new XmlElement(document.getDocumentElement());
    } catch (ParserConfigurationException | SAXException | IOException e) {
      throw new RefusedException(
          FAILED, "libvirt's XML cannot be read: " + e.getMessage(), "See 'virsh dumpxml'.");
    }
  }

  private static List<String[]> attributeOrders(String text)
      throws ParserConfigurationException, SAXException, IOException {
    List<String[]> orders = new ArrayList<>();
    SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
    factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
    DefaultHandler handler =
        new DefaultHandler() {
          @Override
          public void startElement(String uri, String local, String name, Attributes all) {
            orders.add(
                IntStream.range(0, all.getLength()).mapToObj(all::getQName).toArray(String[]::new));
          }
        };
    factory.newSAXParser().parse(new InputSource(new StringReader(text)), handler);
    return orders;
  }

  private static List<Node> nodes(NodeList list) {
    return IntStream.range(0, list.getLength()).mapToObj(list::item).toList();
  }

  private List<Node> select(String path) {
    try {
      return nodes(
          (NodeList)
              XPathFactory.newDefaultInstance()
                  .newXPath()
                  .evaluate(path, dom, XPathConstants.NODESET));
    } catch (XPathExpressionException _) {
      throw new RefusedException(
          INVALID,
          "the definition leads to the invalid path " + path,
          "Correct it with 'virsh edit'.");
    }
  }

  /// The step of a path to the children with this name, which may have a prefix.
  static String step(String name) {
    return name.contains(":") ? "*[name()='" + name + "']" : name;
  }

  List<XmlElement> all(String path) {
    return select(path).stream()
        .filter(Element.class::isInstance)
        .map(node -> new XmlElement((Element) node))
        .toList();
  }

  Optional<XmlElement> first(String path) {
    return all(path).stream().findFirst();
  }

  boolean has(String path) {
    return !select(path).isEmpty();
  }

  /// The text of the first element or attribute at a path; empty if there is none.
  String text(String path) {
    return select(path).stream().findFirst().map(Node::getTextContent).orElse("");
  }

  String name() {
    return dom.getTagName();
  }

  /// An attribute; empty if it is absent.
  String get(String attribute) {
    return dom.getAttribute(attribute);
  }

  /// Sets an attribute, or removes it if the value is empty.
  XmlElement set(String attribute, String value) {
    if (value.isEmpty()) {
      dom.removeAttribute(attribute);
    } else {
      dom.setAttribute(attribute, value);
      dom.setUserData(
          ORDER,
          Stream.concat(attributes().stream(), Stream.of(attribute))
              .distinct()
              .toArray(String[]::new),
          null);
    }
    return this;
  }

  List<String> attributes() {
    return dom.getUserData(ORDER) instanceof String[] names
        ? Stream.of(names).filter(dom::hasAttribute).toList()
        : List.of();
  }

  /// Appends an empty child, and returns it.
  XmlElement add(String name) {
    return new XmlElement((Element) dom.appendChild(dom.getOwnerDocument().createElement(name)));
  }

  /// Appends a copy of an element that contains no text, as libvirt's interfaces do not.
  void addCopy(XmlElement original) {
    XmlElement copy = add(original.name());
    original.attributes().forEach(name -> copy.set(name, original.get(name)));
    original.all("*").forEach(copy::addCopy);
  }

  void remove() {
    if (dom.getParentNode() != null) {
      dom.getParentNode().removeChild(dom);
    }
  }

  /// The XML, indented as by libvirt.
  @Override
  public String toString() {
    return write("\n");
  }

  /// @param margin the line break and indentation of this element; empty within text
  private String write(String margin) {
    StringBuilder out = new StringBuilder("<" + name());
    for (String name : attributes()) {
      String value =
          escaped(get(name)).replace("'", "&apos;").replace("\n", "&#10;").replace("\t", "&#9;");
      out.append(" %s='%s'".formatted(name, value));
    }
    List<Node> children = nodes(dom.getChildNodes());
    if (children.isEmpty()) {
      return out + "/>";
    }
    boolean indented =
        !margin.isEmpty()
            && !dom.hasAttribute("xml:space")
            && children.stream().anyMatch(Element.class::isInstance)
            && children.stream()
                .allMatch(child -> child instanceof Element || isIndentation(child));
    String inner = indented ? margin + "  " : "";
    out.append('>');
    for (Node child : children) {
      out.append(
          switch (child.getNodeType()) {
            case Node.ELEMENT_NODE -> inner + new XmlElement((Element) child).write(inner);
            case Node.CDATA_SECTION_NODE -> "<![CDATA[" + child.getNodeValue() + "]]>";
            case Node.COMMENT_NODE -> "<!--" + child.getNodeValue() + "-->";
            case Node.PROCESSING_INSTRUCTION_NODE ->
                "<?" + child.getNodeName() + " " + child.getNodeValue() + "?>";
            default -> indented ? "" : escaped(child.getNodeValue());
          });
    }
    return out + (indented ? margin : "") + "</" + name() + ">";
  }

  private static boolean isIndentation(Node node) {
    return node.getNodeType() == Node.TEXT_NODE && node.getNodeValue().matches("\n *");
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\r", "&#13;");
  }
}
