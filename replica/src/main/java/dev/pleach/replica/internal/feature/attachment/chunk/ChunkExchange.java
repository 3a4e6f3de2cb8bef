package dev.pleach.replica.internal.feature.attachment.chunk;

import dev.pleach.dag.Digest;
import dev.pleach.dag.sync.internal.LinkMonitor;
import dev.pleach.port.Ticker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends and answers chunk requests over one connection. Any peer that knows the hash of a chunk may
 * fetch the chunk, because the hashes appear only in documents and the chunks are encrypted. Must
 * be used only on the engine thread.
 */
public final class ChunkExchange {
  /**
   * The maximum number of queued responses. Further requests are dropped, and the peer repeats
   * them.
   */
  private static final int MAX_QUEUED_RESPONSES = 2 * ChunkFetcher.MAX_REQUESTS_PER_PEER;

  private static final int MAX_QUEUED_FRAMES = 256;

  private record PendingResponse(Digest chunk, int offset) {}

  private final Function<Digest, Optional<byte[]>> served;
  private final ChunkFetcher fetcher;
  private final int frameBytesMax;
  private int partBytesMax;
  private final LinkMonitor monitor;
  private final Ticker ticker;
  private final RequestWindow window = new RequestWindow();
  private final Deque<byte[]> outgoing = new ArrayDeque<>();
  private final Deque<PendingResponse> responses = new ArrayDeque<>();

  /** The remaining frames of the chunk that is being sent. */
  private Deque<byte[]> parts = new ArrayDeque<>();

  private final Runnable onFrameQueued;
  private final Consumer<byte[]> onOtherFrame;

  ChunkExchange(
      Function<Digest, Optional<byte[]>> served,
      ChunkFetcher fetcher,
      int frameBytesMax,
      LinkMonitor monitor,
      Ticker ticker,
      Runnable onFrameQueued,
      Consumer<byte[]> onOtherFrame) {
    this.onFrameQueued = onFrameQueued;
    this.onOtherFrame = onOtherFrame;
    this.served = served;
    this.fetcher = fetcher;
    this.monitor = monitor;
    this.ticker = ticker;
    this.frameBytesMax = frameBytesMax;
    this.partBytesMax = frameBytesMax - ChunkFrame.PART_HEADER_BYTES;
  }

  /**
   * Queues a frame that is not about a chunk. Drops the frame if too many frames are still waiting
   * for the peer.
   */
  public void sendOther(byte[] frame) {
    if (outgoing.size() < MAX_QUEUED_FRAMES) {
      enqueue(frame);
    }
  }

  /** Limits the length of the frames of later chunks. */
  public void limitFrameBytes(int bytes) {
    partBytesMax = Math.min(frameBytesMax, bytes) - ChunkFrame.PART_HEADER_BYTES;
  }

  /** Returns a frame that every peer answers: a probe whose number confirms no timeout. */
  public static byte[] ping() {
    return ChunkFrame.probe(0);
  }

  /** Returns true if a frame belongs to the chunk exchange rather than to the sync session. */
  public static boolean isFrame(byte[] frame) {
    return ChunkFrame.isChunkFrame(frame);
  }

  /** Returns true if a frame of the chunk exchange requests a chunk. */
  public static boolean isRequest(byte[] frame) {
    return frame.length > 1
        && frame[1] == ChunkFrame.Kind.WANT.ordinal()
        && ChunkFrame.read(frame)
            .filter(want -> ChunkFrame.probeNumber(want.chunk()).isPresent())
            .isEmpty();
  }

  /** Handles a received frame. Returns true if the frame contained requested bytes. */
  public boolean receive(byte[] bytes) {
    Optional<ChunkFrame> decoded = ChunkFrame.read(bytes);
    if (decoded.isEmpty()) {
      onOtherFrame.accept(bytes);
      return false;
    }
    ChunkFrame frame = decoded.get();
    switch (frame.kind()) {
      case WANT -> {
        PendingResponse response = new PendingResponse(frame.chunk(), frame.offset());
        if (responses.size() < MAX_QUEUED_RESPONSES && !responses.contains(response)) {
          responses.add(response);
        }
        return false;
      }
      case PART -> {
        return fetcher.onPart(this, frame);
      }
      default -> {
        ChunkFrame.probeNumber(frame.chunk())
            .ifPresent(number -> monitor.onProbeAnswered(number, now()));
        fetcher.onChunkMissing(this, frame.chunk());
        return false;
      }
    }
  }

  /** Requests a chunk from the peer, starting at an offset. */
  void requestChunk(Digest chunk, int offset) {
    enqueue(ChunkFrame.want(chunk, offset));
  }

  long now() {
    return ticker.nanos();
  }

  /** Returns the number of chunks that may be requested from the peer at a time. */
  int requestsMax() {
    return window.size(now());
  }

  /** Records the complete answer to a request. The length is 0 if the peer lacks the chunk. */
  void recordAnswer(int length, long requestedAt) {
    window.recordAnswer(length, requestedAt, now());
  }

  /** Returns true if the answer to a request is not in transit. Otherwise, probes the link. */
  boolean confirmTimeout(long requestedAt) {
    // A probe with the same timestamp may have preceded the request.
    boolean isConfirmed = monitor.confirmTimeout(Math.min(requestedAt + 1, now()), now());
    if (!isConfirmed) {
      onFrameQueued.run();
    }
    return isConfirmed;
  }

  private void enqueue(byte[] frame) {
    outgoing.add(frame);
    if (outgoing.size() == 1) {
      onFrameQueued.run();
    }
  }

  /** Returns the next request or notice. Such a frame may overtake the frames of the session. */
  public Optional<byte[]> nextShortFrame() {
    return Optional.ofNullable(outgoing.pollFirst());
  }

  /** Returns the next frame to be sent, or empty if there is none. */
  public Optional<byte[]> nextFrame() {
    if (!outgoing.isEmpty()) {
      return nextShortFrame();
    }
    OptionalLong probe = monitor.pollProbe();
    if (probe.isPresent()) {
      return Optional.of(ChunkFrame.probe(probe.getAsLong()));
    }
    while (parts.isEmpty() && !responses.isEmpty()) {
      parts = responseFrames(responses.removeFirst());
    }
    return Optional.ofNullable(parts.pollFirst());
  }

  private Deque<byte[]> responseFrames(PendingResponse response) {
    Deque<byte[]> frames = new ArrayDeque<>();
    if (ChunkFrame.probeNumber(response.chunk()).isPresent()) {
      frames.add(ChunkFrame.lack(response.chunk()));
      return frames;
    }
    Optional<byte[]> found = served.apply(response.chunk());
    if (found.isEmpty()) {
      frames.add(ChunkFrame.lack(response.chunk()));
      return frames;
    }
    byte[] chunkBytes = found.get();
    for (int offset = response.offset(); offset < chunkBytes.length; offset += partBytesMax) {
      int length = Math.min(partBytesMax, chunkBytes.length - offset);
      frames.add(ChunkFrame.part(response.chunk(), chunkBytes, offset, length));
    }
    return frames;
  }
}
