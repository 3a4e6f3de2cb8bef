package dev.pleach.replica.internal.chunk;

import dev.pleach.dag.Digest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What is asked for and answered over one connection. Whoever knows the hash of a chunk may have
 * it: the hashes stand in documents alone, and the chunks are encrypted. For the engine's lane
 * alone.
 */
public final class ChunkExchange {
  /** Answers that wait for the connection at most; whoever asks for more asks again. */
  private static final int ANSWERS_MAX = 2 * ChunkFetches.ASKED_OF_ONE;

  private static final int OTHERS_MAX = 256;

  private record Answer(Digest chunk, int from) {}

  private final ChunkTable table;
  private final ChunkFetches fetches;
  private final int partBytesMax;
  private final Deque<byte[]> questions = new ArrayDeque<>();
  private final Deque<Answer> answers = new ArrayDeque<>();

  /** The rest of the chunk that is being sent. */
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

  /** Sends such a frame, unless the peer has not read very many. */
  public void sendOther(byte[] frame) {
    if (questions.size() < OTHERS_MAX) {
      ask(frame);
    }
  }

  /** True if a frame is one of this exchange, and none of the session's. */
  public static boolean isFrame(byte[] frame) {
    return ChunkFrame.is(frame);
  }

  /** Takes a frame; returns true if it brought something that was asked for. */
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

  /** Asks the peer for a chunk, from a place on. */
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
