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
final class RuleReportingExtension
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
    ParallelRunner.run(
        1,
        _ -> {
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
    throw withRulePrefix(context, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withRulePrefix(context, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw withRulePrefix(context, failure);
  }

  private static Throwable withRulePrefix(ExtensionContext context, Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    boolean isSuiteFailure = failure.getClass().equals(AssertionError.class);
    if (failure instanceof TestAbortedException
        || (isSuiteFailure && RULE.matcher(message).matches())) {
      return failure;
    }
    String detail =
        failure instanceof AssertionError ? message.strip() : "the adapter threw " + failure;
    AssertionError prefixed = new AssertionError(context.getDisplayName() + ": " + detail, failure);
    prefixed.setStackTrace(failure.getStackTrace());
    return prefixed;
  }
}
