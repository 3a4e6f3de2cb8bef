package dev.pleach.build;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * The result of one test class, as an XML report of Surefire describes it.
 *
 * @param className the qualified name of the test class
 * @param seconds the elapsed time of the class
 * @param tests the number of tests, including skipped and failed tests
 * @param failures one line {@code class#method} for each test that failed or threw an exception
 * @param skips one line {@code class#method: reason} for each skipped test
 */
record TestResult(
    String className, double seconds, int tests, List<String> failures, List<String> skips) {
  /** Reads a report; throws {@link IOException} if the file is not well-formed XML. */
  static TestResult read(Path report) throws IOException {
    Element suite = parse(report);
    NodeList cases = suite.getElementsByTagName("testcase");
    List<String> skips = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (int i = 0; i < cases.getLength(); i++) {
      Element test = (Element) cases.item(i);
      String name = suite.getAttribute("name") + "#" + test.getAttribute("name");
      if (test.getElementsByTagName("skipped").item(0) instanceof Element skipped) {
        skips.add(name + ": " + reason(skipped));
      }
      if (hasChild(test, "failure") || hasChild(test, "error")) {
        failures.add(name);
      }
    }
    double seconds = Double.parseDouble(suite.getAttribute("time"));
    return new TestResult(suite.getAttribute("name"), seconds, cases.getLength(), failures, skips);
  }

  /**
   * Returns the reason for a skip. A disabled test has a message, and a failed assumption has a
   * stack trace instead.
   */
  private static String reason(Element skipped) {
    String message = skipped.getAttribute("message");
    String text = message.isBlank() ? Objects.toString(skipped.getTextContent(), "") : message;
    return text.strip().lines().findFirst().orElse("no reason given");
  }

  private static boolean hasChild(Element parent, String name) {
    return parent.getElementsByTagName(name).getLength() > 0;
  }

  private static Element parse(Path report) throws IOException {
    try (InputStream in = Files.newInputStream(report)) {
      return DocumentBuilderFactory.newInstance()
          .newDocumentBuilder()
          .parse(in)
          .getDocumentElement();
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot read the test report " + report, e);
    }
  }
}
