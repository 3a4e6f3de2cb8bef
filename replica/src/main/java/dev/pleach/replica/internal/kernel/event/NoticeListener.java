package dev.pleach.replica.internal.kernel.event;

import dev.pleach.port.PeerId;

/** Receives the notices of peers (docs/spec/wire.md#notices). */
public interface NoticeListener extends ReplicaListener {
  /** Called in a separate task for each notice of a connected peer. The payload is untrusted. */
  void noticeReceived(PeerId peer, NoticeKind kind, byte[] payload);
}
