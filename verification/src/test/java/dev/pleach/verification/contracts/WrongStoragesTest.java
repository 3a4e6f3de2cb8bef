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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suites for remote storages detect deliberately faulty storages. */
class WrongStoragesTest {
  private static final Map<Path, InMemStorage> KEPT = new ConcurrentHashMap<>();

  /**
   * A faulty implementation of a method, which receives the correct implementation and the
   * arguments.
   */
  private interface Wrong {
    Object call(Right right, Object[] arguments) throws Throwable;
  }

  private interface Right {
    Object call(Object... arguments) throws Throwable;
  }

  private static String method = "";
  private static Wrong wrong = Right::call;

  static final class Contents extends ContentStoreTck {
    @Override
    protected ContentStore open(Path place) {
      return wrongly(ContentStore.class, kept(place).open().contents());
    }
  }

  static final class Names extends NameSystemTck {
    @Override
    protected NameSystem open(Path place) {
      return wrongly(NameSystem.class, kept(place).open().names());
    }
  }

  private static InMemStorage kept(Path place) {
    return KEPT.computeIfAbsent(place, path -> new InMemStorage());
  }

  private static <T> T wrongly(Class<T> port, T right) {
    String name = method;
    Wrong other = wrong;
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, called, arguments) -> {
              Right rightly =
                  with -> {
                    try {
                      return called.invoke(right, with);
                    } catch (InvocationTargetException e) {
                      throw e.getCause();
                    }
                  };
              Object[] given = arguments == null ? new Object[0] : arguments;
              return called.getName().equals(name)
                  ? other.call(rightly, given)
                  : rightly.call(given);
            }));
  }

  static Stream<Arguments> wrongStorages() {
    return Stream.of(
        wrong("h1_1", "get", WrongStoragesTest::cutOff, "content of 1 bytes should be "),
        wrong("h1_2", "put", (put, with) -> Digest.sha256((byte[]) with[0]), "should throw"),
        wrong("h2_1", "has", (has, with) -> true, "has() for absent content should be false"),
        wrong("h3_1", "put", (put, with) -> Digest.sha256((byte[]) with[0]), "and is absent"),
        wrong("h4_1", "drop", (drop, with) -> fail("nothing there"), "nothing there"),
        wrong("h6_1", "close", (close, with) -> null, "put after close should throw"),
        wrong("n1_1", "read", WrongStoragesTest::otherVersion, "the version of a record"),
        wrong("n1_2", "list", (list, with) -> fail("no folder"), "no folder"),
        wrong("n2_1", "list", (list, with) -> new TreeMap<>(), "names listed should be"),
        wrong("n3_1", "write", WrongStoragesTest::whateverIsThere, "that expects no record"),
        wrong("n4_1", "write", WrongStoragesTest::inLowerCase, "write of 'f/N' should throw"),
        wrong("n5_1", "delete", (delete, with) -> null, "a deleted record should be absent"),
        wrong("n6_1", "close", (close, with) -> null, "write after close should throw"));
  }

  private static Arguments wrong(String rule, String called, Wrong other, String what) {
    return Arguments.of(rule, called, what, other);
  }

  private static Object fail(String what) {
    throw new IllegalStateException(what);
  }

  private static Object cutOff(Right get, Object[] with) throws Throwable {
    return ((Optional<?>) get.call(with))
        .map(bytes -> Arrays.copyOf((byte[]) bytes, ((byte[]) bytes).length / 2));
  }

  private static Object otherVersion(Right read, Object[] with) throws Throwable {
    return ((Optional<?>) read.call(with))
        .map(record -> new NameSystem.Named(((NameSystem.Named) record).bytes(), "1"));
  }

  private static Object whateverIsThere(Right write, Object[] with) throws Throwable {
    Object written = write.call(with);
    return written.equals(Optional.empty()) ? Optional.of("1") : written;
  }

  private static Object inLowerCase(Right write, Object[] with) throws Throwable {
    return write.call(((String) with[0]).toLowerCase(Locale.ROOT), with[1], with[2]);
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("wrongStorages")
  void wrongStorage_isToldWhichRuleItBreaks(String rule, String called, String what, Wrong other) {
    method = called;
    wrong = other;
    assertThat(SuiteRun.of(suite(rule), rule).failures())
        .singleElement(STRING)
        .startsWith(rule.toUpperCase(Locale.ROOT).replaceAll("_.*", ": "))
        .contains(what);
  }

  @ParameterizedTest
  @MethodSource("wrongStorages")
  void rightStorage_passesTheRule(String rule) {
    method = "";
    assertThat(SuiteRun.of(suite(rule), rule).failures()).isEmpty();
  }

  private static Class<?> suite(String rule) {
    return rule.startsWith("h") ? Contents.class : Names.class;
  }
}
