package dev.pleach.replica.internal.feature.attachment.chunk;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits the chunks that are requested from one peer to the amount that the link delivers in four
 * seconds. A document cannot overtake the chunks in the buffers of a connection, so this limit
 * bounds the delay of documents. Times are in nanoseconds. Not thread-safe.
 */
final class RequestWindow {
  private static final long PERIOD = 4_000_000_000L;

  /** The usual length of a chunk, rounded down. The actual length is unknown before the answer. */
  private static final int CHUNK_BYTES = 64_000;

  /** The number of short answers that count as one chunk. */
  private static final int SHORT_ANSWERS_PER_CHUNK = 4;

  private record Answer(long time, int bytes) {}

  private final Deque<Answer> recent = new ArrayDeque<>();
  private int recentBytes;

  /** The bytes per period that the response time of the last long chunk corresponds to. */
  private long extrapolatedBytes;

  void recordAnswer(int length, long requestedAt, long now) {
    removeExpired(now);
    Answer answer = new Answer(now, Math.max(length, CHUNK_BYTES / SHORT_ANSWERS_PER_CHUNK));
    recent.addLast(answer);
    recentBytes += answer.bytes();
    if (recent.size() > SHORT_ANSWERS_PER_CHUNK * ChunkFetcher.MAX_REQUESTS_PER_PEER) {
      recentBytes -= recent.removeFirst().bytes();
    }
    if (length >= CHUNK_BYTES / 2) {
      extrapolatedBytes = length * PERIOD / Math.max(1, now - requestedAt);
    }
  }

  /** Returns the number of requests that may be in flight, which is at least one. */
  int size(long now) {
    removeExpired(now);
    long chunks = Math.max(recentBytes, extrapolatedBytes) / CHUNK_BYTES;
    return (int) Math.max(1, Math.min(ChunkFetcher.MAX_REQUESTS_PER_PEER, chunks));
  }

  private void removeExpired(long now) {
    while (!recent.isEmpty() && now - recent.getFirst().time() > PERIOD) {
      recentBytes -= recent.removeFirst().bytes();
    }
    if (recent.isEmpty()) {
      extrapolatedBytes = 0;
    }
  }
}
