package dev.pleach.build;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyAttributes;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Applies three system properties to every jqwik property, and prints the command that repeats a
 * failure.
 *
 * <ul>
 *   <li>{@value #TRIES_PERCENT} is the percentage of its declared tries that a property runs. The
 *       default is 100. No property is reduced below {@value #FEWEST_TRIES} tries.
 *   <li>{@value #ALL_TRIES_IN} is a comma-separated list of packages. The properties in these
 *       packages and their subpackages run all tries, whatever the percentage is.
 *   <li>{@value #SEED} is the seed of every property that declares no seed. By default such a
 *       property uses a random seed.
 * </ul>
 *
 * <p>Properties in static nested classes are left unchanged. Such a class is a fixture that a test
 * runs itself, and that test may need all tries to find an injected fault.
 */
public final class PropertySettings implements AroundPropertyHook {
  private static final String TRIES_PERCENT = "pleach.test.triesPercent";
  private static final String ALL_TRIES_IN = "pleach.test.allTriesIn";
  private static final String SEED = "pleach.test.seed";
  private static final int FEWEST_TRIES = 5;
  private static final int JQWIK_DEFAULT_TRIES = 1000;

  /** Returns the percentage of their declared tries that the tests of a class run. */
  public static int triesPercent(Class<?> testClass) {
    return isInPackages(testClass, System.getProperty(ALL_TRIES_IN, ""))
        ? 100
        : Integer.getInteger(TRIES_PERCENT, 100);
  }

  /** Returns true if a class is in one of the comma-separated packages or in a subpackage. */
  public static boolean isInPackages(Class<?> type, String packages) {
    return Arrays.stream(packages.split(","))
        .anyMatch(name -> type.getName().startsWith(name + "."));
  }

  /** Returns the number of tries that a property runs when it declares {@code declared} tries. */
  public static int scaledTries(int declared, int percent) {
    int scaled = Math.toIntExact((long) declared * percent / 100);
    return Math.max(scaled, Math.min(declared, FEWEST_TRIES));
  }

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  /** Runs this hook after the hook that applies {@code @PropertyDefaults}. */
  @Override
  public int aroundPropertyProximity() {
    return 90;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    if (Modifier.isStatic(context.containerClass().getModifiers())) {
      return property.execute();
    }
    PropertyAttributes attributes = context.attributes();
    int percent = triesPercent(context.containerClass());
    attributes.setTries(scaledTries(attributes.tries().orElse(JQWIK_DEFAULT_TRIES), percent));
    if (attributes.seed().isEmpty()) {
      Optional.ofNullable(System.getProperty(SEED)).ifPresent(attributes::setSeed);
    }

    PropertyExecutionResult result = property.execute();
    if (result.status() == PropertyExecutionResult.Status.FAILED) {
      result.seed().ifPresent(seed -> System.err.println(repeatCommand(context, percent, seed)));
    }
    return result;
  }

  /**
   * Returns the command that repeats a failure. The command includes the percentage of tries,
   * because jqwik derives the size of values from the number of tries.
   */
  private static String repeatCommand(PropertyLifecycleContext context, int percent, String seed) {
    return String.join(
        " ",
        "To repeat this failure: ./mvnw -pl " + moduleFolder(),
        "-am test -Dtest='"
            + context.containerClass().getName()
            + "#"
            + context.targetMethod().getName()
            + "'",
        "-D" + SEED + "=" + seed,
        "-D" + TRIES_PERCENT + "=" + percent);
  }

  private static Path moduleFolder() {
    return Path.of(System.getProperty("pleach.root", ".."))
        .toAbsolutePath()
        .normalize()
        .relativize(Path.of("").toAbsolutePath());
  }
}
