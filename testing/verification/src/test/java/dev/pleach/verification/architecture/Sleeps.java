package dev.pleach.verification.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.Set;
import java.util.regex.Pattern;

/** Defines the methods that sleep, and the few test methods that may call them. */
final class Sleeps {
  /** Lists the methods in which the elapsed time is part of a measurement. */
  static final Set<String> ALLOWED_CALLERS =
      Set.of(
          // This method measures the processor time that is used in a fixed interval.
          "dev.pleach.node.internal.cli.SignallingRoomTest#assertIdle");

  private static final Pattern SLEEPING_METHOD =
      Pattern.compile(
          "java\\.lang\\.Thread#sleep"
              + "|java\\.util\\.concurrent\\.TimeUnit#sleep"
              + "|java\\.util\\.concurrent\\.locks\\.LockSupport#park\\w*"
              + "|dev\\.pleach\\.node\\.internal\\.process\\.Pause#\\w+");

  private Sleeps() {}

  /** Matches calls of, and references to, a sleeping method outside the allowed callers. */
  static DescribedPredicate<JavaAccess<?>> forbiddenAccess() {
    return describe(
        "sleeps",
        access -> {
          String target = access.getTargetOwner().getName() + "#" + access.getName();
          String caller = access.getOriginOwner().getName() + "#" + access.getOrigin().getName();
          return SLEEPING_METHOD.matcher(target).matches() && !ALLOWED_CALLERS.contains(caller);
        });
  }
}
