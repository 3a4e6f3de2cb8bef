package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests closing the transport concurrently, and the guarantees that apply when {@code close}
 * returns.
 */
@Timeout(120)
@Tag("integration")
class TransportCloseTest {
  private static final WebRtcOptions LINGERING =
      WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.LINGER_MILLIS_MAX, 500);

  private final FakeSignallingServer hub = new FakeSignallingServer();
  private final ExecutorService threads = Executors.newFixedThreadPool(2);

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @AfterEach
  void shutDown() {
    threads.shutdown();
  }

  /** The other peer ignores the close message, so both calls have to wait. */
  @Test
  void close_onTwoThreads_isCompleteWhenEitherReturns() throws Exception {
    CountDownLatch unblock = new CountDownLatch(1);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), LINGERING);
        RecordingPeer bob = new RecordingPeer(2, hub)) {
      alice.connect(bob);
      bob.transport().loop().execute(() -> await(unblock));
      try {
        assertThat(closeOnTwoThreads(alice)).containsExactly(true, true);
        assertThat(alice.closed).isEqualTo(1);
      } finally {
        unblock.countDown();
      }
    }
  }

  /** Every dial fails with an explanation, whenever it happens during the close. */
  @Test
  void dial_whileTransportCloses_fails() throws Exception {
    PeerAddress absentPeer =
        new RoomAddress(RecordingPeer.ROOM, Optional.of(RecordingPeer.id(9))).toPeerAddress();
    for (int i = 0; i < 50; i++) {
      RecordingPeer alice = new RecordingPeer(1, hub);
      Future<?> closing = threads.submit(alice::close);
      List<CompletableFuture<PeerId>> dials = new ArrayList<>();
      do {
        dials.add(alice.transport().dial(absentPeer).toCompletableFuture());
      } while (!closing.isDone());
      CompletableFuture<?> all =
          CompletableFuture.allOf(dials.toArray(new CompletableFuture<?>[0]));
      assertThatThrownBy(() -> all.get(10, TimeUnit.SECONDS)).hasMessageContaining("the transport");
    }
  }

  /** Native threads that have called Java code would prevent the JVM from exiting. */
  @Test
  void jvm_mainReturnsAfterClose_exits() throws Exception {
    Process program = ChildJvm.start(ConnectAndExitProgram.class, List.of(), Map.of());
    try {
      assertThat(program.waitFor(60, TimeUnit.SECONDS)).as("the program exited").isTrue();
      assertThat(program.exitValue()).isZero();
      assertThat(program.inputReader().lines()).startsWith("met", "met");
    } finally {
      program.destroyForcibly();
    }
  }

  /**
   * Closes a transport on two threads, and returns for each thread whether everything was freed
   * when its call returned.
   */
  private List<Boolean> closeOnTwoThreads(RecordingPeer party) throws Exception {
    CyclicBarrier start = new CyclicBarrier(2);
    Callable<Boolean> close =
        () -> {
          start.await();
          party.close();
          return party.transport().isFreed();
        };
    Future<Boolean> other = threads.submit(close);
    return List.of(threads.submit(close).get(), other.get());
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
