package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.dag.sync.internal.IdleTick;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when to send mDNS announcements and queries. The class reads no clock; the caller passes
 * times in milliseconds.
 *
 * <p>A change is announced immediately and then twice more, because messages can be lost. After
 * that, the announcement is repeated twice per TTL, at the {@link IdleTick}. Queries are sent with
 * the first three announcements. Later queries are unnecessary, because every peer receives every
 * response.
 */
final class AnnouncementSchedule {
  /** The TTL of an announcement. js-libp2p uses the same value. */
  static final long TTL_SECONDS = 120;

  private static final long[] INITIAL_DELAYS_MILLIS = {0, 1_000, 3_000};

  /** The minimum interval between two responses, as RFC 6762 requires. */
  static final long RESPONSE_INTERVAL_MILLIS = 1_000;

  private static final long NEVER = Long.MAX_VALUE;

  /** A type of message to send. */
  enum Action {
    QUERY,
    ANNOUNCE,
    GOODBYE
  }

  private final List<Long> queryTimes = new ArrayList<>();
  private boolean isLeaving;
  private long announceAt = NEVER;
  private long announcedAt = -RESPONSE_INTERVAL_MILLIS;

  /**
   * Restarts the schedule, because the announcement has changed and there may be new peers to
   * discover.
   */
  void restart(long now) {
    isLeaving = false;
    queryTimes.clear();
    for (long wait : INITIAL_DELAYS_MILLIS) {
      queryTimes.add(now + wait);
    }
    announceAt = now;
  }

  /** Stops the schedule after one goodbye message. */
  void stop() {
    isLeaving = true;
    queryTimes.clear();
    announceAt = NEVER;
  }

  /** Schedules an announcement in response to a query. */
  void onQuery(long now) {
    if (announceAt != NEVER) {
      announceAt = Math.min(announceAt, Math.max(now, announcedAt + RESPONSE_INTERVAL_MILLIS));
    }
  }

  /** Returns the messages that are due. Each scheduled message is returned once. */
  List<Action> due(long now, long unixMillis) {
    List<Action> actions = new ArrayList<>();
    if (isLeaving) {
      isLeaving = false;
      actions.add(Action.GOODBYE);
    }
    boolean isQueryDue = queryTimes.removeIf(at -> at <= now);
    if (isQueryDue || announceAt <= now) {
      actions.add(Action.ANNOUNCE);
      announcedAt = now;
      announceAt = now + IdleTick.millisUntil(unixMillis, IdleTick.ANNOUNCEMENT_MILLIS);
    }
    if (isQueryDue) {
      actions.add(Action.QUERY);
    }
    return actions;
  }

  long nextMillis() {
    return Math.min(announceAt, queryTimes.stream().mapToLong(at -> at).min().orElse(NEVER));
  }
}
