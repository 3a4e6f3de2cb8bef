package dev.pleach.replica.internal.chunk;

import dev.pleach.dag.Digest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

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
  private static final int ANSWERS_MAX = 2 * ChunkFetches.ASKED_OF_ONE;

  private static final int OTHERS_MAX = 256;

  private record Answer(Digest chunk, int from) {}

  private final ChunkTable table;
  private final ChunkFetches fetches;
  private final int partBytesMax;
  private final Deque<byte[]> questions = new ArrayDeque<>();
  private final Deque<Answer> answers = new ArrayDeque<>();

  /** The remaining frames of the chunk that is being sent. */
  private Deque<byte[]> parts = new ArrayDeque<>();

  private final Runnable whenAsking;
  private final Consumer<byte[]> whenOther;

  ChunkExchange(
      ChunkTable table,
      ChunkFetches fetches,
      int frameBytesMax,
      Runnable whenAsking,
      Consumer<byte[]> whenOther) {
    this.whenAsking = whenAsking;
    this.whenOther = whenOther;
    this.table = table;
    this.fetches = fetches;
    this.partBytesMax = frameBytesMax - ChunkFrame.PART_HEAD_BYTES;
  }

  /**
   * Queues a frame that is not about a chunk. Drops the frame if too many frames are still waiting
   * for the peer.
   */
  public void sendOther(byte[] frame) {
    if (questions.size() < OTHERS_MAX) {
      ask(frame);
    }
  }

  /** Returns true if a frame belongs to the chunk exchange rather than to the sync session. */
  public static boolean isFrame(byte[] frame) {
    return ChunkFrame.is(frame);
  }

  /** Handles a received frame. Returns true if the frame contained requested bytes. */
  public boolean take(byte[] bytes) {
    Optional<ChunkFrame> read = ChunkFrame.read(bytes);
    if (read.isEmpty()) {
      whenOther.accept(bytes);
      return false;
    }
    ChunkFrame frame = read.get();
    switch (frame.kind()) {
      case WANT -> {
        if (answers.size() < ANSWERS_MAX) {
          answers.add(new Answer(frame.chunk(), frame.from()));
        }
        return false;
      }
      case PART -> {
        return fetches.part(this, frame);
      }
      default -> {
        fetches.lacks(this, frame.chunk());
        return false;
      }
    }
  }

  /** Requests a chunk from the peer, starting at an offset. */
  void want(Digest chunk, int from) {
    ask(ChunkFrame.want(chunk, from));
  }

  private void ask(byte[] frame) {
    questions.add(frame);
    if (questions.size() == 1) {
      whenAsking.run();
    }
  }

  /** Returns the next frame to be sent, or empty if there is none. */
  public Optional<byte[]> nextFrame() {
    if (!questions.isEmpty()) {
      return Optional.of(questions.removeFirst());
    }
    while (parts.isEmpty() && !answers.isEmpty()) {
      parts = answer(answers.removeFirst());
    }
    return Optional.ofNullable(parts.pollFirst());
  }

  private Deque<byte[]> answer(Answer answer) {
    Deque<byte[]> frames = new ArrayDeque<>();
    Optional<byte[]> found = table.find(answer.chunk());
    if (found.isEmpty()) {
      frames.add(ChunkFrame.lack(answer.chunk()));
      return frames;
    }
    byte[] whole = found.get();
    for (int from = answer.from(); from < whole.length; from += partBytesMax) {
      int length = Math.min(partBytesMax, whole.length - from);
      frames.add(ChunkFrame.part(answer.chunk(), whole, from, length));
    }
    return frames;
  }
}
