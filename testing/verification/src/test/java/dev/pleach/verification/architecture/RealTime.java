package dev.pleach.verification.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.regex.Pattern;

/** Defines the methods that read a real clock, wait in real time or start a thread. */
final class RealTime {
  /** Matches the classes that supply a real clock or scheduler if the application passes none. */
  static final String DEFAULT_PORT_SUPPLIERS =
      ".*\\.(ReplicaPorts|MessengerPorts|PleachOptions\\$Builder|EngineThread|Admission)";

  private static final Pattern SIGNATURES =
      Pattern.compile(
          String.join(
              "|",
              "^java\\.lang\\.System\\.(nanoTime|currentTimeMillis)\\(",
              "^java\\.lang\\.Thread\\.(<init>|sleep|join)\\(",
              "^java\\.time\\.\\w+\\.now\\(",
              "^java\\.time\\.(Clock|InstantSource)\\.",
              "^java\\.util\\.(Timer\\.|Date\\.<init>\\(\\)|Calendar\\.getInstance)",
              "^java\\.util\\.concurrent\\.(Executors|ForkJoinPool|\\w*ThreadPoolExecutor)\\.",
              "\\(.*java\\.util\\.concurrent\\.TimeUnit",
              "\\.(wait|sleep|awaitNanos|parkNanos|parkUntil|orTimeout|completeOnTimeout)\\(",
              "\\.port\\.(Ticker\\.system|WallClock\\.system|Scheduler\\.onOwnThread)\\("));

  private RealTime() {}

  /** Matches calls and method references. */
  static DescribedPredicate<JavaAccess<?>> access() {
    return describe(
        "the target uses a real clock, timer or thread",
        access -> SIGNATURES.matcher(access.getTarget().getFullName()).find());
  }
}
