package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.testkit.tck.ContentStoreTck;
import dev.pleach.testkit.tck.NameSystemTck;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suites for remote storages detect deliberately faulty storages. */
class FaultyStoragesTest {
  private static final Map<Path, InMemStorage> STORAGES_BY_PATH = new ConcurrentHashMap<>();

  /**
   * A faulty implementation of a method, which receives the correct implementation and the
   * arguments.
   */
  private interface FaultyMethod {
    Object call(CorrectMethod correct, Object[] arguments) throws Throwable;
  }

  private interface CorrectMethod {
    Object call(Object... arguments) throws Throwable;
  }

  private static String method = "";
  private static FaultyMethod faultyMethod = CorrectMethod::call;

  static final class ContentSuite extends ContentStoreTck {
    @Override
    protected ContentStore open(Path folder) {
      return withFault(ContentStore.class, storageAt(folder).open().contents());
    }
  }

  static final class NameSuite extends NameSystemTck {
    @Override
    protected NameSystem open(Path folder) {
      return withFault(NameSystem.class, storageAt(folder).open().names());
    }
  }

  private static InMemStorage storageAt(Path folder) {
    return STORAGES_BY_PATH.computeIfAbsent(folder, path -> new InMemStorage());
  }

  private static <T> T withFault(Class<T> port, T correct) {
    String name = method;
    FaultyMethod fault = faultyMethod;
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, called, arguments) -> {
              CorrectMethod correctMethod =
                  args -> {
                    try {
                      return called.invoke(correct, args);
                    } catch (InvocationTargetException e) {
                      throw e.getCause();
                    }
                  };
              Object[] given = arguments == null ? new Object[0] : arguments;
              return called.getName().equals(name)
                  ? fault.call(correctMethod, given)
                  : correctMethod.call(given);
            }));
  }

  static Stream<Arguments> faultyStorages() {
    return Stream.of(
        faulty("h1_1", "get", FaultyStoragesTest::truncate, "content of 1 bytes should be "),
        faulty("h1_2", "put", (put, args) -> Digest.sha256((byte[]) args[0]), "should throw"),
        faulty("h2_1", "has", (has, args) -> true, "has() for absent content should be false"),
        faulty("h3_1", "put", (put, args) -> Digest.sha256((byte[]) args[0]), "and is absent"),
        faulty("h4_1", "drop", (drop, args) -> fail("nothing there"), "nothing there"),
        faulty("h6_1", "close", (close, args) -> null, "put after close should throw"),
        faulty("n1_1", "read", FaultyStoragesTest::otherVersion, "the version of a record"),
        faulty("n1_2", "list", (list, args) -> fail("no folder"), "no folder"),
        faulty("n2_1", "list", (list, args) -> new TreeMap<>(), "names listed should be"),
        faulty(
            "n3_1", "write", FaultyStoragesTest::ignoreExpectedVersion, "that expects no record"),
        faulty("n4_1", "write", FaultyStoragesTest::inLowerCase, "write of 'f/N' should throw"),
        faulty("n5_1", "delete", (delete, args) -> null, "a deleted record should be absent"),
        faulty("n6_1", "close", (close, args) -> null, "write after close should throw"));
  }

  private static Arguments faulty(String rule, String called, FaultyMethod fault, String message) {
    return Arguments.of(rule, called, message, fault);
  }

  private static Object fail(String message) {
    throw new IllegalStateException(message);
  }

  private static Object truncate(CorrectMethod get, Object[] args) throws Throwable {
    return ((Optional<?>) get.call(args))
        .map(bytes -> Arrays.copyOf((byte[]) bytes, ((byte[]) bytes).length / 2));
  }

  private static Object otherVersion(CorrectMethod read, Object[] args) throws Throwable {
    return ((Optional<?>) read.call(args))
        .map(record -> new NameSystem.Named(((NameSystem.Named) record).bytes(), "1"));
  }

  private static Object ignoreExpectedVersion(CorrectMethod write, Object[] args) throws Throwable {
    Object written = write.call(args);
    return written.equals(Optional.empty()) ? Optional.of("1") : written;
  }

  private static Object inLowerCase(CorrectMethod write, Object[] args) throws Throwable {
    return write.call(((String) args[0]).toLowerCase(Locale.ROOT), args[1], args[2]);
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("faultyStorages")
  void faultyStorage_failsTheViolatedRule(
      String rule, String called, String message, FaultyMethod fault) {
    method = called;
    faultyMethod = fault;
    assertThat(SuiteRun.of(suite(rule), rule).failures())
        .singleElement(STRING)
        .startsWith(rule.toUpperCase(Locale.ROOT).replaceAll("_.*", ": "))
        .contains(message);
  }

  @ParameterizedTest
  @MethodSource("faultyStorages")
  @Tag("long")
  void correctStorage_passesTheRule(String rule) {
    method = "";
    assertThat(SuiteRun.of(suite(rule), rule).failures()).isEmpty();
  }

  private static Class<?> suite(String rule) {
    return rule.startsWith("h") ? ContentSuite.class : NameSuite.class;
  }
}
