package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests ICE candidates that the native library cannot parse. */
@Timeout(120)
@Tag("integration")
class InvalidCandidateTest {
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final CountDownLatch open = new CountDownLatch(1);

  /** An unparsable candidate removes one possible path and does not affect later candidates. */
  @Test
  void unparsableCandidate_doesNotAffectOtherCandidates() throws Exception {
    WebRtcAssumptions.assumeAvailable();
    NativeEndpoint one =
        new NativeEndpoint(true, loop) {
          private boolean isForwarded;

          /** Forwards only the first candidate to the other side, after an unparsable one. */
          @Override
          public void candidate(String mid, int line, String text) {
            if (!isForwarded) {
              isForwarded = true;
              super.candidate(mid, line, "candidate:1 1 udp 1 192.168.1.5 99999 typ host");
              super.candidate(mid, line, text);
            }
          }

          @Override
          public void channelOpen() {
            open.countDown();
          }
        };
    NativeEndpoint other =
        new NativeEndpoint(false, loop) {
          @Override
          public void candidate(
              String mid, int line, String text) {} // This side does not forward its candidates.
        };
    loop.execute(() -> one.offer(other));
    assertThat(open.await(30, TimeUnit.SECONDS)).isTrue();
    CompletableFuture.runAsync(one.peer::close, loop).thenRun(other.peer::close).join();
    loop.shutdown();
  }
}
