package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.port.PeerId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A peer that we are connected to, as the {@link Router} sees it. What it may cost us in one
 * heartbeat is counted here, and forgotten with the connection like all else.
 */
final class Neighbour {
  /** Topics that a neighbour listens under; of further ones we do not know. */
  static final int TOPICS_MAX = 1_024;

  /** Messages of a neighbour whose signatures are checked in one heartbeat; others are dropped. */
  static final int CHECKS_MAX = 1_000;

  /** Messages that a neighbour may have us ask for in one heartbeat. */
  static final int ASKED_MAX = 1_000;

  /** Bytes of messages sent to a neighbour in one heartbeat because it asked for them. */
  static final int ANSWER_BYTES_MAX = 1024 * 1024;

  /** So many more forged messages than genuine ones, and a neighbour is not listened to. */
  static final int FORGED_MAX = 10;

  /** Heartbeats for which it is not. */
  static final int IGNORED_BEATS = 60;

  /** Hints of each of its topics that a neighbour gets in a row from a host with many. */
  static final int HINTS_AT_ONCE_MAX = 16;

  /** Heartbeats until it gets one more. */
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

  /** Whether we dialled it. */
  boolean isDialled() {
    return isDialled;
  }

  PeerId id() {
    return id;
  }

  /** Ids of messages are written for it in the short form of {@link MessageId}. */
  void useShortIds() {
    usesShortIds = true;
  }

  boolean usesShortIds() {
    return usesShortIds;
  }

  // ---- topics

  /** Where it listens. */
  Set<String> topics() {
    return Collections.unmodifiableSet(topics);
  }

  /** Returns whether it is known to listen there from now on, or was before. */
  boolean add(String topic) {
    return topics.contains(topic) || topics.size() < TOPICS_MAX && topics.add(topic);
  }

  void remove(String topic) {
    topics.remove(topic);
  }

  /** No graft between the two of us before that heartbeat. */
  void backOff(String topic, long untilBeat) {
    backoffs.merge(topic, untilBeat, Math::max);
  }

  boolean isBackedOff(String topic, long beat) {
    return backoffs.getOrDefault(topic, 0L) > beat;
  }

  // ---- what it lacks

  /** Something could not be sent to it. */
  void hasMissed(long beat) {
    missingUntilBeat = beat + MessageMemory.OFFERED_BEATS;
  }

  boolean isMissing(long beat) {
    return missingUntilBeat >= beat;
  }

  // ---- what it may cost

  /** Another heartbeat has begun. */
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

  /** Returns whether it is ignored from now on. */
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
