package dev.pleach.android.suites;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * Runs a test class, and prints a line for each test that begins with PASSED, SKIPPED or FAILED.
 * JUnit's own engine needs a newer class library, so this class supports the few annotations that
 * the suites use.
 */
public final class SuiteRunner {
  private final Class<?> suite;

  /** The suite and its superclasses, with the topmost class first. */
  private final List<Class<?>> hierarchy = new ArrayList<>();

  private SuiteRunner(Class<?> suite) {
    this.suite = suite;
    for (Class<?> type = suite; type != Object.class; type = type.getSuperclass()) {
      hierarchy.add(0, type);
    }
  }

  public static void main(String[] arguments) throws Throwable {
    new SuiteRunner(Class.forName(arguments[0])).run();
    System.exit(0); // A failed test may have left threads.
  }

  private void run() throws Throwable {
    for (Class<?> type : hierarchy) {
      Arrays.stream(type.getDeclaredMethods()).forEach(SuiteRunner::requireSupported);
      Arrays.stream(type.getDeclaredClasses()).forEach(SuiteRunner::requireSupported);
    }
    for (Method test : methodsWith(Test.class)) {
      report(test.getName(), () -> runTest(test));
    }
    for (Method factory : methodsWith(TestFactory.class)) {
      for (Object each : (Iterable<?>) invoke(factory, newInstance())) {
        report(((DynamicTest) each).getDisplayName(), ((DynamicTest) each).getExecutable());
      }
    }
  }

  /** Fails for an annotation whose tests or setup this class would silently omit. */
  private static void requireSupported(AnnotatedElement element) {
    for (Annotation annotation : element.getAnnotations()) {
      String name = annotation.annotationType().getSimpleName();
      if (name.matches(
          "(Parameterized|Repeated)Test|TestTemplate|Nested|Property|Example|(Before|After)All")) {
        throw new UnsupportedOperationException("@" + name + " is not supported: " + element);
      }
    }
  }

  private static void report(String name, Executable test) {
    try {
      test.execute();
      System.out.println("PASSED " + name);
    } catch (TestAbortedException e) {
      System.out.println("SKIPPED " + name + ": " + e.getMessage());
    } catch (Throwable e) {
      System.out.println("FAILED " + name);
      e.printStackTrace(System.out);
    }
  }

  private void runTest(Method test) throws Throwable {
    Object instance = newInstance();
    List<Method> cleanups = methodsWith(AfterEach.class);
    Collections.reverse(cleanups);
    try {
      for (Method setup : methodsWith(BeforeEach.class)) {
        invoke(setup, instance);
      }
      invoke(test, instance);
    } finally {
      for (Method cleanup : cleanups) {
        invoke(cleanup, instance);
      }
    }
  }

  private Object newInstance() throws Exception {
    Constructor<?> constructor = suite.getDeclaredConstructor();
    constructor.setAccessible(true);
    Object instance = constructor.newInstance();
    for (Class<?> type : hierarchy) {
      for (Field field : type.getDeclaredFields()) {
        if (field.isAnnotationPresent(TempDir.class)) {
          field.setAccessible(true);
          field.set(instance, newFolder());
        }
      }
    }
    return instance;
  }

  private List<Method> methodsWith(Class<? extends Annotation> annotation) {
    List<Method> methods = new ArrayList<>();
    for (Class<?> type : hierarchy) {
      Arrays.stream(type.getDeclaredMethods())
          .filter(method -> method.isAnnotationPresent(annotation))
          .forEach(methods::add);
    }
    return methods;
  }

  /** Calls a method whose parameters, if any, are temporary folders. */
  private static Object invoke(Method method, Object instance) throws Throwable {
    Object[] folders = new Object[method.getParameterCount()];
    for (int i = 0; i < folders.length; i++) {
      folders[i] = newFolder();
    }
    method.setAccessible(true);
    try {
      return method.invoke(instance, folders);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static Object newFolder() throws Exception {
    return Files.createTempDirectory(Paths.get("").toAbsolutePath(), "test");
  }
}
