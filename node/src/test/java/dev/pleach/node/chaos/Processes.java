package dev.pleach.node.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Chooses ports for child processes, sends signals to the processes, and waits for their progress.
 */
public final class Processes {
  /** Ends only a run that hangs. The longest delay between two dials is ten minutes. */
  static final Duration TIMEOUT = Duration.ofMinutes(12);

  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(20_000 + new Random().nextInt(10_000));

  private Processes() {}

  /**
   * Returns a free port below the ephemeral range, so that the system gives the port to no other
   * test during a restart.
   */
  static int freePort() {
    return IntStream.generate(NEXT_PORT::getAndIncrement)
        .filter(Processes::isFree)
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  public static void signal(String name, long pid) throws IOException, InterruptedException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start();
    assertThat(kill.waitFor()).as("the exit code of kill -%s", name).isZero();
  }

  /** Returns a wait that polls rarely, to save processor time, and that repeats failed requests. */
  static ConditionFactory await(String description) {
    return Awaitility.await(description)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .ignoreException(RequestFailedException.class);
  }
}
