package dev.pleach.replica.internal.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.FrameCodec;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives short messages between the engines of two peers (docs/spec/wire.md#notices). A
 * notice is not acknowledged, so its sender must repeat the notice at a later sync. Must be used
 * only on the engine thread.
 */
public final class PeerNotices {
  private static final Logger LOG = LoggerFactory.getLogger(PeerNotices.class);

  /** The maximum size of a payload in bytes. A frame of this size fits the smallest frame limit. */
  public static final int BYTES_MAX = 1_000;

  /** The maximum number of unhandled notices of one peer. Further notices are dropped. */
  public static final int QUEUED_MAX = 128;

  private static final int HEADER_BYTES = 2;
  private static final int SCOPE_ID_BYTES = 32;

  /** The lower types belong to chunks and to the requests of applications. */
  private static final int FIRST_TYPE = 5;

  /** The kind of a notice. The order of the constants is a part of the protocol. */
  public enum Kind {
    /** The sender is about to leave a scope. */
    LEAVING,
    /** The sender stores a scope and is not about to leave the scope. */
    STAYING,
    /** Documents wait for a transaction on the sender. */
    WAITING,
    /** Documents are visible on the sender. */
    VISIBLE,
    /** The sender reports its state of a scope, and requests the receiver's report. */
    QUESTION,
    /** The sender answers a question. */
    ANSWER,
    /** The sender waits for parts of transactions. */
    MISSING_PARTS,
    /** The sender will not send parts of transactions. */
    OUTSIDE_PARTS,
    /** A member asks a host to list, store or delete attachments. */
    HOSTING_REQUEST,
    /** The host answers a request about attachments. */
    HOSTING_RESPONSE
  }

  private final Scheduler scheduler;
  private final Map<PeerId, PeerLink> links;
  private final Map<Kind, BiConsumer<PeerId, byte[]>> handlers = new EnumMap<>(Kind.class);
  private final Map<PeerId, Integer> queued = new HashMap<>();

  PeerNotices(Scheduler scheduler, Map<PeerId, PeerLink> links) {
    this.scheduler = scheduler;
    this.links = links;
  }

  /** Sets the handler that receives the untrusted payloads of one kind, each in its own task. */
  public void setHandler(Kind kind, BiConsumer<PeerId, byte[]> handler) {
    handlers.put(kind, handler);
  }

  /**
   * Sets the handler of a kind whose payload is a scope id. Ignores the scopes that the sender does
   * not share.
   */
  public void setScopeHandler(Kind kind, BiConsumer<PeerId, ScopeId> handler) {
    setHandler(
        kind,
        (peer, payload) ->
            Optional.of(payload)
                .filter(bytes -> bytes.length == SCOPE_ID_BYTES)
                .map(ScopeId::of)
                .filter(Objects.requireNonNull(links.get(peer)).state()::shares)
                .ifPresent(scope -> handler.accept(peer, scope)));
  }

  /** Returns true if a peer is connected, and runs a release that ignores notices. */
  public boolean ignoresNotices(PeerId peer) {
    PeerLink link = links.get(peer);
    return link != null && !link.state().readsNotices();
  }

  /** Sends a notice if the peer is connected and reads notices. */
  public void send(PeerId peer, Kind kind, byte[] payload) {
    byte[] frame =
        ByteBuffer.allocate(HEADER_BYTES + payload.length)
            .put((byte) FrameCodec.KIND_CHUNK)
            .put((byte) (FIRST_TYPE + kind.ordinal()))
            .put(payload)
            .array();
    Optional.ofNullable(links.get(peer))
        .filter(link -> link.state().readsNotices())
        .flatMap(PeerLink::sideChannel)
        .ifPresent(channel -> channel.sendOther(frame));
  }

  /** Handles a frame of kind 3 that is not about a chunk. Ignores a frame that is no notice. */
  void receive(PeerId peer, byte[] frame) {
    int ordinal = frame.length < HEADER_BYTES ? -1 : frame[1] - FIRST_TYPE;
    if (ordinal < 0
        || ordinal >= Kind.values().length
        || frame.length > HEADER_BYTES + BYTES_MAX
        || queued.getOrDefault(peer, 0) >= QUEUED_MAX) {
      return;
    }
    Kind kind = Kind.values()[ordinal];
    byte[] payload = Arrays.copyOfRange(frame, HEADER_BYTES, frame.length);
    queued.merge(peer, 1, Integer::sum);
    PeerLink link = links.get(peer);
    scheduler.run(() -> handle(peer, link, kind, payload));
  }

  private void handle(PeerId peer, @Nullable PeerLink link, Kind kind, byte[] payload) {
    queued.computeIfPresent(peer, (key, count) -> count == 1 ? null : count - 1);
    try {
      if (link != null && links.get(peer) == link) {
        Objects.requireNonNull(handlers.get(kind)).accept(peer, payload);
      }
    } catch (StoreException e) {
      LOG.debug("a notice from {} is ignored, because the store fails", peer, e);
    }
  }
}
