package dev.pleach.adapter.libp2p.internal.mdns;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides when to send mDNS announcements and queries. The class reads no clock; the caller passes
 * times in milliseconds.
 *
 * <p>A change is announced immediately and then twice more, because messages can be lost. After
 * that, the announcement is repeated three times per TTL. Queries are sent with the first three
 * announcements. Later queries are unnecessary, because every peer receives every response.
 */
final class Timetable {
  /** The TTL of an announcement. js-libp2p uses the same value. */
  static final long HOLDS_SECONDS = 120;

  private static final long AGAIN_MILLIS = HOLDS_SECONDS * 1_000 / 3;
  private static final long[] FIRST_MILLIS = {0, 1_000, 3_000};

  /** The minimum interval between two responses, as RFC 6762 requires. */
  static final long ANSWERS_APART_MILLIS = 1_000;

  private static final long NEVER = Long.MAX_VALUE;

  /** A type of message to send. */
  enum Word {
    ASK,
    ANNOUNCE,
    GOODBYE
  }

  private final List<Long> questions = new ArrayList<>();
  private boolean isLeaving;
  private long announceAt = NEVER;
  private long announcedAt = -ANSWERS_APART_MILLIS;

  /**
   * Restarts the schedule, because the announcement has changed and there may be new peers to
   * discover.
   */
  void renew(long now) {
    isLeaving = false;
    questions.clear();
    for (long wait : FIRST_MILLIS) {
      questions.add(now + wait);
    }
    announceAt = now;
  }

  /** Stops the schedule after one goodbye message. */
  void rest() {
    isLeaving = true;
    questions.clear();
    announceAt = NEVER;
  }

  /** Schedules an announcement in response to a query. */
  void asked(long now) {
    if (announceAt != NEVER) {
      announceAt = Math.min(announceAt, Math.max(now, announcedAt + ANSWERS_APART_MILLIS));
    }
  }

  /** Returns the messages that are due. Each scheduled message is returned once. */
  List<Word> due(long now) {
    List<Word> words = new ArrayList<>();
    if (isLeaving) {
      isLeaving = false;
      words.add(Word.GOODBYE);
    }
    boolean isAsking = questions.removeIf(at -> at <= now);
    if (isAsking || announceAt <= now) {
      words.add(Word.ANNOUNCE);
      announcedAt = now;
      announceAt = now + AGAIN_MILLIS;
    }
    if (isAsking) {
      words.add(Word.ASK);
    }
    return words;
  }

  long nextMillis() {
    return Math.min(announceAt, questions.stream().mapToLong(at -> at).min().orElse(NEVER));
  }
}
