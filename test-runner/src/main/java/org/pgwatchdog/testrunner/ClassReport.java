package org.pgwatchdog.testrunner;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.pgwatchdog.testrunner.TestResult.Outcome;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/// The results of one test class, from the XML file that Surefire or Failsafe has written.
record ClassReport(String name, double seconds, List<TestResult> tests) {

    static ClassReport read(Path file) throws IOException {
        Element suite;
        try {
            suite =
                    DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(file.toFile())
                            .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + file, e);
        }
        String name = suite.getAttribute("name");
        double seconds = Double.parseDouble(suite.getAttribute("time").replace(",", ""));
        return new ClassReport(
                name, seconds, elements(suite, "testcase").map(ClassReport::result).toList());
    }

    String simpleName() {
        return withoutPackage(name);
    }

    private static TestResult result(Element test) {
        String name =
                withoutPackage(test.getAttribute("classname")) + "." + test.getAttribute("name");
        List<String> failures = messages(test, "failure", "error", "rerunFailure", "rerunError");
        List<String> flakes = messages(test, "flakyFailure", "flakyError");
        List<String> skips = messages(test, "skipped");
        if (!failures.isEmpty()) {
            return new TestResult(name, Outcome.FAILED, failures);
        }
        if (!flakes.isEmpty()) {
            return new TestResult(name, Outcome.REPEATED, flakes);
        }
        return new TestResult(name, skips.isEmpty() ? Outcome.PASSED : Outcome.SKIPPED, skips);
    }

    /// The stack trace is included, because it has the causes and the exceptions that were thrown during the cleanup.
    private static List<String> messages(Element test, String... tags) {
        return Stream.of(tags)
                .flatMap(tag -> elements(test, tag))
                .map(event -> event.getAttribute("message") + "\n" + stackTrace(event))
                .toList();
    }

    private static String stackTrace(Element event) {
        return elements(event, "stackTrace").findFirst().orElse(event).getTextContent();
    }

    private static Stream<Element> elements(Element parent, String tag) {
        NodeList found = parent.getElementsByTagName(tag);
        return IntStream.range(0, found.getLength()).mapToObj(index -> (Element) found.item(index));
    }

    private static String withoutPackage(String name) {
        return name.replaceFirst("^([a-z0-9]+\\.)+", "");
    }
}
