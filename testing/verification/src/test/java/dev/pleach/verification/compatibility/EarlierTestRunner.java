package dev.pleach.verification.compatibility;

import com.google.common.base.Throwables;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the compiled quick tests of one earlier module in its own JVM, except for the tests of
 * internal packages. The arguments are the folder of the classes, and a file for one result per
 * line.
 */
public final class EarlierTestRunner implements TestExecutionListener {
  static final String PASSED = "passed ";
  static final String FAILED = "failed ";

  /**
   * The test calls a non-public element that has changed. PublishedApiTest checks the public ones.
   */
  static final String UNLINKED = "unlinked ";

  private static final Pattern INTERNAL =
      Pattern.compile("dev/pleach/[a-z0-9/]*internal/[a-z0-9/]*[A-Z]\\w*");

  private final List<String> results = new CopyOnWriteArrayList<>();

  private EarlierTestRunner() {}

  public static void main(String[] arguments) throws IOException {
    Path classes = Path.of(arguments[0]);
    LauncherDiscoveryRequestBuilder request =
        LauncherDiscoveryRequestBuilder.request()
            .filters(TagFilter.includeTags("none()"))
            .configurationParameter("jqwik.database", "")
            .configurationParameter("jqwik.reporting.onlyfailures", "true");
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.sorted().toList()) {
        String name = classes.relativize(file).toString().replace(File.separatorChar, '.');
        if (name.matches("[^$]*(Test|Properties)[.]class") && !usesInternalClass(file, classes)) {
          request.selectors(DiscoverySelectors.selectClass(name.replaceFirst("[.]class$", "")));
        }
      }
    }
    EarlierTestRunner runner = new EarlierTestRunner();
    LauncherFactory.create().execute(request.build(), runner);
    Files.write(Path.of(arguments[1]), runner.results);
    System.exit(0); // A failed test may have left threads running.
  }

  /**
   * Searches the constant pool. The tests and their fixtures may be in internal packages
   * themselves.
   */
  private static boolean usesInternalClass(Path file, Path testClasses) throws IOException {
    return INTERNAL
        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
        .results()
        .anyMatch(name -> !Files.exists(testClasses.resolve(name.group() + ".class")));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String name =
        test.getSource().orElse(null) instanceof MethodSource method
            ? method.getJavaClass().getSimpleName() + "." + method.getMethodName()
            : test.getDisplayName();
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      String trace = Throwables.getStackTraceAsString(result.getThrowable().orElseThrow());
      System.out.println(name + ": " + trace);
      results.add(
          (trace.matches(
                      "(?s).*java.lang.(NoSuchMethod|NoSuchField|NoClassDefFound|IllegalAccess)Error.*")
                  ? UNLINKED
                  : FAILED)
              + name);
    } else if (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
      results.add(PASSED + name);
    }
  }
}
