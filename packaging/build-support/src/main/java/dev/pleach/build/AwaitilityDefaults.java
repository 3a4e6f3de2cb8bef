package dev.pleach.build;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.pollinterval.IterativePollInterval;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Sets the defaults of {@link Awaitility#await()} before the first test runs.
 *
 * <p>A condition is evaluated at once, and then at intervals that double from 1 to 32 milliseconds,
 * for at most 60 seconds. The timeout only ends a test that hangs, so it is long enough for an
 * overloaded machine.
 */
public final class AwaitilityDefaults implements LauncherSessionListener {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration FIRST_INTERVAL = Duration.ofMillis(1);
  private static final Duration LONGEST_INTERVAL = Duration.ofMillis(32);

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(TIMEOUT);
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval(new IterativePollInterval(AwaitilityDefaults::nextInterval));
    // Some tests count threads, and some conditions read state that belongs to the test's thread.
    Awaitility.pollInSameThread();
    // Awaitility would otherwise replace the JVM's default handler, which some tests examine.
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
  }

  private static Duration nextInterval(Duration previous) {
    if (previous.compareTo(FIRST_INTERVAL) < 0) {
      return FIRST_INTERVAL;
    }
    Duration doubled = previous.multipliedBy(2);
    return doubled.compareTo(LONGEST_INTERVAL) < 0 ? doubled : LONGEST_INTERVAL;
  }
}
