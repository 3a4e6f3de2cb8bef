package dev.pleach.testkit.laws;

import java.util.Optional;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Runs a law with the seed from the system property {@value #SEED}, and adds the replay command to
 * the message of a failed law. The laws are in a library, so users cannot set the seed in an
 * annotation.
 */
final class SeedReplay implements AroundPropertyHook {
  static final String SEED = "pleach.laws.seed";

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    Optional.ofNullable(System.getProperty(SEED)).ifPresent(context.attributes()::setSeed);
    PropertyExecutionResult result = property.execute();
    boolean hasFailed = result.status() == PropertyExecutionResult.Status.FAILED;
    return hasFailed && result.throwable().isPresent() && result.seed().isPresent()
        ? result.mapToFailed(
            withReplayCommand(
                result.throwable().get(), context.containerClass(), result.seed().orElseThrow()))
        : result;
  }

  private static Throwable withReplayCommand(Throwable failure, Class<?> laws, String seed) {
    String message =
        ("%s%n%nTo reproduce the failure: mvn test -Dtest=%s -D%s=%s (without Maven, set"
                + " the system property %s)")
            .formatted(failure.getMessage(), laws.getSimpleName(), SEED, seed, SEED);
    AssertionError error = new AssertionError(message, failure.getCause());
    error.setStackTrace(failure.getStackTrace());
    return error;
  }
}
