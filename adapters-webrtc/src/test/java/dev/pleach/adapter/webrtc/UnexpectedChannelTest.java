package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.onvoid.webrtc.RTCConfiguration;
import dev.onvoid.webrtc.RTCDataChannel;
import dev.onvoid.webrtc.RTCDataChannelInit;
import dev.onvoid.webrtc.RTCPeerConnection;
import dev.pleach.adapter.webrtc.internal.jvm.NativeLibrary;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnection;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that only the offering side may create the single data channel, and that any other channel
 * is rejected.
 */
@Timeout(120)
@Tag("integration")
class UnexpectedChannelTest {
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final BlockingQueue<String> endReasons = new LinkedBlockingQueue<>();

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @AfterEach
  void shutDown() {
    loop.shutdown();
  }

  private class End extends NativeEndpoint {
    private final String name;

    End(String name, boolean offers) {
      super(offers, loop);
      this.name = name;
    }

    @Override
    public void ended(String reason) {
      endReasons.add(name + ": " + reason);
    }
  }

  private void close(End one, End other) {
    CompletableFuture.runAsync(one.peer::close, loop).thenRun(other.peer::close).join();
  }

  @Test
  void answeringSideCreatesChannel_endsTheConnection() throws Exception {
    End one = new End("one", true);
    End other = new End("other", true);
    loop.execute(() -> one.offer(other));
    assertThat(endReasons.poll(60, TimeUnit.SECONDS))
        .contains("a channel other than the single expected channel");
    close(one, other);
  }

  /** The library accepts the offer and then throws on its own answer. */
  @Test
  void offerThatProducesUnparsableAnswer_endsTheAttempt() throws Exception {
    End one =
        new End("one", true) {
          @Override
          void onOfferCreated(String sdp) {
            super.onOfferCreated(sdp.replace("UDP/", "U\0"));
          }
        };
    End other = new End("other", false);
    loop.execute(() -> one.offer(other));
    assertThat(endReasons.poll(60, TimeUnit.SECONDS))
        .startsWith("other: ")
        .contains("cannot be read");
    close(one, other);
  }

  /** The thread of the library may deliver a channel at any time until the close has finished. */
  @Test
  void rejectedChannel_beforeOrAfterClose_isFreed() throws Exception {
    RTCPeerConnection channelSource =
        NativeLibrary.acquireFactory()
            .createPeerConnection(new RTCConfiguration(), candidate -> {});
    RTCDataChannel early = channelSource.createDataChannel("early", new RTCDataChannelInit());
    RTCDataChannel late = channelSource.createDataChannel("late", new RTCDataChannelInit());
    NativePeerConnection peer = new End("one", true).peer;
    peer.onRemoteChannel(early);
    assertThat(early.getLabel()).isEqualTo("early");
    assertThat(endReasons.poll(60, TimeUnit.SECONDS))
        .contains("a channel other than the single expected channel");
    peer.close();
    assertFreed(early);
    peer.onRemoteChannel(late);
    assertFreed(late);
    CompletableFuture.runAsync(() -> {}, loop).join();
    assertThat(endReasons).as("nothing is reported after the close").isEmpty();
    channelSource.close();
  }

  private static void assertFreed(RTCDataChannel channel) {
    assertThatThrownBy(channel::getLabel).hasMessageContaining("handle is null");
  }
}
