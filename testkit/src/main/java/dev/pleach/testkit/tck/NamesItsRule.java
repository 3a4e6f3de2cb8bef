package dev.pleach.testkit.tck;

import java.lang.reflect.Method;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Prefixes every failure message with the rule under test, which is the display name of the test.
 * This JUnit extension also fails a test whose call to the adapter does not return.
 */
final class NamesItsRule
    implements InvocationInterceptor,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private static final Pattern RULE = Pattern.compile("[A-Z]\\d+: .*", Pattern.DOTALL);

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    InParallel.run(
        1,
        only -> {
          try {
            invocation.proceed();
          } catch (RuntimeException | Error e) {
            throw e;
          } catch (Throwable e) {
            throw new AssertionError(e.toString(), e);
          }
        });
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw named(context, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw named(context, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw named(context, failure);
  }

  private static Throwable named(ExtensionContext context, Throwable failure) {
    String said = String.valueOf(failure.getMessage());
    boolean isOurs = failure.getClass().equals(AssertionError.class);
    if (failure instanceof TestAbortedException || (isOurs && RULE.matcher(said).matches())) {
      return failure;
    }
    String what = failure instanceof AssertionError ? said.strip() : "the adapter threw " + failure;
    AssertionError named = new AssertionError(context.getDisplayName() + ": " + what, failure);
    named.setStackTrace(failure.getStackTrace());
    return named;
  }
}
