package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.port.PeerId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The state that the {@link GossipRouter} stores for one connected peer. The state includes the
 * counters that limit the peer's resource use per heartbeat. All of the state is discarded when the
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
  static final int VERIFICATIONS_MAX = 1_000;

  /** The maximum number of messages requested from a neighbour in one heartbeat. */
  static final int REQUESTS_MAX = 1_000;

  /**
   * The maximum total size of the messages sent in response to a neighbour's requests in one
   * heartbeat.
   */
  static final int RESPONSE_BYTES_MAX = 1024 * 1024;

  /**
   * A neighbour is ignored once its forged messages exceed its authentic messages by more than this
   * number.
   */
  static final int FORGED_MAX = 10;

  /** The number of heartbeats for which such a neighbour is ignored. */
  static final int IGNORED_HEARTBEATS = 60;

  /**
   * The maximum burst of hint messages, per subscribed topic, that a host with many neighbours
   * sends to one neighbour.
   */
  static final int HINT_BURST_MAX = 16;

  /** The number of heartbeats until a neighbour may receive one more hint message. */
  static final int HINT_INTERVAL_HEARTBEATS = 20;

  private final PeerId id;
  private final boolean isDialled;
  private final Set<String> topics = new LinkedHashSet<>();
  private final Map<String, Long> backoffs = new HashMap<>();
  private boolean usesShortIds;
  private long missingUntilHeartbeat = -1;
  private int verifications;
  private int requests;
  private long responseBytes;
  private int hintPenaltyHeartbeats;
  private int forged;
  private long ignoredUntilHeartbeat;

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
  boolean addTopic(String topic) {
    return topics.contains(topic) || topics.size() < TOPICS_MAX && topics.add(topic);
  }

  void removeTopic(String topic) {
    topics.remove(topic);
  }

  /** Prevents grafts between this node and the neighbour on the topic until the given heartbeat. */
  void backOff(String topic, long untilHeartbeat) {
    backoffs.merge(topic, untilHeartbeat, Math::max);
  }

  boolean isBackedOff(String topic, long heartbeat) {
    return backoffs.getOrDefault(topic, 0L) > heartbeat;
  }

  // ---- missed messages

  /** Records that an RPC could not be sent to the neighbour. */
  void recordMissedMessage(long heartbeat) {
    missingUntilHeartbeat = heartbeat + MessageCache.OFFERED_HEARTBEATS;
  }

  boolean hasMissedMessages(long heartbeat) {
    return missingUntilHeartbeat >= heartbeat;
  }

  // ---- resource limits

  /** Resets the counters and removes expired backoffs at the start of a heartbeat. */
  void onHeartbeat(long heartbeat) {
    verifications = 0;
    requests = 0;
    responseBytes = 0;
    hintPenaltyHeartbeats = Math.max(0, hintPenaltyHeartbeats - topics.size());
    backoffs.values().removeIf(until -> until <= heartbeat);
  }

  boolean tryAcquireVerification() {
    return verifications++ < VERIFICATIONS_MAX;
  }

  boolean tryAcquireRequest() {
    return requests++ < REQUESTS_MAX;
  }

  boolean tryAcquireResponseBytes(int bytes) {
    responseBytes += bytes;
    return responseBytes <= RESPONSE_BYTES_MAX;
  }

  boolean tryAcquireHint() {
    boolean isAllowed =
        hintPenaltyHeartbeats + HINT_INTERVAL_HEARTBEATS
            <= HINT_BURST_MAX * HINT_INTERVAL_HEARTBEATS * topics.size();
    hintPenaltyHeartbeats += isAllowed ? HINT_INTERVAL_HEARTBEATS : 0;
    return isAllowed;
  }

  void recordAuthenticMessage() {
    forged = Math.max(0, forged - 1);
  }

  /** Records a forged message, and returns whether the neighbour is ignored from now on. */
  boolean recordForgedMessage(long heartbeat) {
    if (++forged <= FORGED_MAX) {
      return false;
    }
    forged = 0;
    ignoredUntilHeartbeat = heartbeat + IGNORED_HEARTBEATS;
    return true;
  }

  boolean isIgnored(long heartbeat) {
    return ignoredUntilHeartbeat > heartbeat;
  }

  /** Returns true while a restriction waits for further heartbeats to expire. */
  boolean hasPenalty(long heartbeat) {
    return isIgnored(heartbeat)
        || !backoffs.isEmpty()
        || (hintPenaltyHeartbeats > 0 && !topics.isEmpty());
  }
}
