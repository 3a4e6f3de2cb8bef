package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.port.PeerId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The state that the {@link Router} stores for one connected peer. The state includes the counters
 * that limit the peer's resource use per heartbeat. All of the state is discarded when the
 * connection closes.
 */
final class Neighbour {
  /**
   * The maximum number of subscriptions recorded per neighbour. Further subscriptions are ignored.
   */
  static final int TOPICS_MAX = 1_024;

  /**
   * The maximum number of signatures verified per neighbour and heartbeat. Further messages are
   * dropped.
   */
  static final int CHECKS_MAX = 1_000;

  /** The maximum number of messages requested from a neighbour in one heartbeat. */
  static final int ASKED_MAX = 1_000;

  /**
   * The maximum total size of the messages sent in response to a neighbour's requests in one
   * heartbeat.
   */
  static final int ANSWER_BYTES_MAX = 1024 * 1024;

  /**
   * A neighbour is ignored once its forged messages exceed its authentic messages by more than this
   * number.
   */
  static final int FORGED_MAX = 10;

  /** The number of heartbeats for which such a neighbour is ignored. */
  static final int IGNORED_BEATS = 60;

  /**
   * The maximum burst of hint messages, per subscribed topic, that a host with many neighbours
   * sends to one neighbour.
   */
  static final int HINTS_AT_ONCE_MAX = 16;

  /** The number of heartbeats until a neighbour may receive one more hint message. */
  static final int HINT_BEATS = 20;

  private final PeerId id;
  private final boolean isDialled;
  private final Set<String> topics = new LinkedHashSet<>();
  private final Map<String, Long> backoffs = new HashMap<>();
  private boolean usesShortIds;
  private long missingUntilBeat = -1;
  private int checks;
  private int asked;
  private long answerBytes;
  private int hintDebtBeats;
  private int forged;
  private long ignoredUntilBeat;

  Neighbour(PeerId id, boolean isDialled) {
    this.id = id;
    this.isDialled = isDialled;
  }

  /** Returns whether this node dialled the neighbour. */
  boolean isDialled() {
    return isDialled;
  }

  PeerId id() {
    return id;
  }

  /** Switches to the short form of {@link MessageId} for the ids sent to this neighbour. */
  void useShortIds() {
    usesShortIds = true;
  }

  boolean usesShortIds() {
    return usesShortIds;
  }

  // ---- topics

  /** Returns the topics to which the neighbour subscribes. */
  Set<String> topics() {
    return Collections.unmodifiableSet(topics);
  }

  /**
   * Records a subscription. Returns true if the subscription is now recorded, even if it was
   * recorded before.
   */
  boolean add(String topic) {
    return topics.contains(topic) || topics.size() < TOPICS_MAX && topics.add(topic);
  }

  void remove(String topic) {
    topics.remove(topic);
  }

  /** Prevents grafts between this node and the neighbour on the topic until the given heartbeat. */
  void backOff(String topic, long untilBeat) {
    backoffs.merge(topic, untilBeat, Math::max);
  }

  boolean isBackedOff(String topic, long beat) {
    return backoffs.getOrDefault(topic, 0L) > beat;
  }

  // ---- missed messages

  /** Records that an RPC could not be sent to the neighbour. */
  void hasMissed(long beat) {
    missingUntilBeat = beat + MessageMemory.OFFERED_BEATS;
  }

  boolean isMissing(long beat) {
    return missingUntilBeat >= beat;
  }

  // ---- resource limits

  /** Resets the counters and removes expired backoffs at the start of a heartbeat. */
  void beat(long beat) {
    checks = 0;
    asked = 0;
    answerBytes = 0;
    hintDebtBeats = Math.max(0, hintDebtBeats - topics.size());
    backoffs.values().removeIf(until -> until <= beat);
  }

  boolean mayCheck() {
    return checks++ < CHECKS_MAX;
  }

  boolean mayAsk() {
    return asked++ < ASKED_MAX;
  }

  boolean mayAnswer(int bytes) {
    answerBytes += bytes;
    return answerBytes <= ANSWER_BYTES_MAX;
  }

  boolean mayGetHint() {
    boolean may = hintDebtBeats + HINT_BEATS <= HINTS_AT_ONCE_MAX * HINT_BEATS * topics.size();
    hintDebtBeats += may ? HINT_BEATS : 0;
    return may;
  }

  void sentGenuine() {
    forged = Math.max(0, forged - 1);
  }

  /** Records a forged message, and returns whether the neighbour is ignored from now on. */
  boolean sentForged(long beat) {
    if (++forged <= FORGED_MAX) {
      return false;
    }
    forged = 0;
    ignoredUntilBeat = beat + IGNORED_BEATS;
    return true;
  }

  boolean isIgnored(long beat) {
    return ignoredUntilBeat > beat;
  }
}
