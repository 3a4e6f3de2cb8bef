package dev.pleach.port.support.internal;

import dev.pleach.dag.internal.Backports;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the response of a server with limits on size and time. The limits prevent a connection that
 * was lost while a laptop slept from blocking a thread, and an endless response from filling the
 * memory. The timeouts of the JDK's clients do not apply to the response body.
 */
public final class LimitedReads {
  private LimitedReads() {}

  /**
   * Reads a stream to its end and closes it.
   *
   * @param bytesMax the length at which a longer stream is truncated
   * @param timeout the time after which the stream is closed
   * @throws IOException if the stream cannot be read, or does not end within the timeout
   */
  public static byte[] read(InputStream in, int bytesMax, Duration timeout) throws IOException {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    CompletableFuture<Boolean> isTimedOut =
        FutureBackports.completeOnTimeout(end, true, timeout)
            .thenApply(
                hasExpired -> {
                  close(in);
                  return hasExpired;
                });
    byte[] bytes;
    try {
      bytes = Backports.readNBytes(in, bytesMax);
    } finally {
      end.complete(false);
    }
    if (isTimedOut.join()) {
      throw new IOException("the response did not end within " + timeout.toSeconds() + " s");
    }
    return bytes;
  }

  private static void close(InputStream in) {
    try {
      in.close();
    } catch (IOException _) {
      return; // the stream is no longer needed
    }
  }
}
