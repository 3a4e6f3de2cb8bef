package dev.pleach.adapter.webrtc;

import dev.onvoid.webrtc.RTCConfiguration;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnection;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * One of two native peer connections that a test connects directly on one event loop. The two ends
 * pass descriptions to each other, and pass candidates once both descriptions are set.
 */
class NativeEndpoint implements PeerConnection.Listener {
  final NativePeerConnection peer;
  private final List<Runnable> pendingCandidates = new ArrayList<>();
  private NativeEndpoint other;
  private boolean isNegotiated;

  NativeEndpoint(boolean offers, Executor loop) {
    peer = new NativePeerConnection(new RTCConfiguration(), offers, loop, Runnable::run, this);
  }

  /** Sends an offer to the other end. Must be called on the event loop. */
  void offer(NativeEndpoint to) {
    other = to;
    to.other = this;
    peer.offer(false, this::onOfferCreated);
  }

  void onOfferCreated(String sdp) {
    try {
      other.peer.answer(sdp, other::onAnswerCreated);
    } catch (ProtocolViolationException e) {
      throw new AssertionError(e);
    }
  }

  private void onAnswerCreated(String sdp) {
    completeNegotiation();
    try {
      other.peer.accept(sdp, other::completeNegotiation);
    } catch (ProtocolViolationException e) {
      throw new AssertionError(e);
    }
  }

  private void completeNegotiation() {
    isNegotiated = true;
    pendingCandidates.forEach(Runnable::run);
    pendingCandidates.clear();
  }

  @Override
  public void candidate(String mid, int line, String text) {
    other.pendingCandidates.add(() -> other.peer.candidate(mid, line, text));
    if (other.isNegotiated) {
      other.completeNegotiation();
    }
  }

  @Override
  public void connected() {}

  @Override
  public void disconnected() {}

  @Override
  public void channelOpen() {}

  @Override
  public void message(byte[] message) {}

  @Override
  public void ended(String reason) {}
}
