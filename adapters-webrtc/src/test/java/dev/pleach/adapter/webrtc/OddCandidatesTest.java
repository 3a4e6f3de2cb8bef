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

/** Candidates that the native library cannot read. */
@Timeout(120)
@Tag("integration")
class OddCandidatesTest {
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final CountDownLatch open = new CountDownLatch(1);

  /** One that cannot be read is one path less, and takes none of those behind it along. */
  @Test
  void candidateThatCannotBeRead_costsNoOther() throws Exception {
    NeedsWebRtc.orSkip();
    NativeEnd one =
        new NativeEnd(true, loop) {
          private boolean said;

          /** The first is all that the other side ever hears of. */
          @Override
          public void candidate(String mid, int line, String text) {
            if (!said) {
              said = true;
              super.candidate(mid, line, "candidate:1 1 udp 1 192.168.1.5 99999 typ host");
              super.candidate(mid, line, text);
            }
          }

          @Override
          public void channelOpen() {
            open.countDown();
          }
        };
    NativeEnd other =
        new NativeEnd(false, loop) {
          @Override
          public void candidate(String mid, int line, String text) {} // kept to itself
        };
    loop.execute(() -> one.offer(other));
    assertThat(open.await(30, TimeUnit.SECONDS)).isTrue();
    CompletableFuture.runAsync(one.peer::close, loop).thenRun(other.peer::close).join();
    loop.shutdown();
  }
}
