package dev.pleach.docdb.internal.network;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.DatabaseAnnouncement;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.internal.store.CollectionName;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Publishes and receives announcements of databases. The topic is the text form of the announcing
 * peer's id. A message is a DAG-CBOR list of {@code "database"}, an invite link, and a list of
 * collection names. Thread-safe.
 */
public final class Announcements {
  private static final Value KIND = Value.of("database");

  /** Messages are not stored, so an announcement is repeated for later subscribers. */
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** The number of announcements that a subscription remembers in order to skip repetitions. */
  private static final int REMEMBERED_MAX = 1_024;

  private Announcements() {}

  /** Publishes an announcement until the result is closed or the database is not joined. */
  public static Watch publish(
      MessageTopic topic,
      Scheduler scheduler,
      DatabaseAnnouncement announcement,
      BooleanSupplier isJoined) {
    requireCarried(topic);
    Value names =
        Value.of(
            announcement.collections().stream()
                .map(CollectionName::require)
                .map(Value::of)
                .toList());
    byte[] message =
        DagCbor.encode(Value.of(List.of(KIND, Value.of(announcement.invite().link()), names)));
    AtomicBoolean isClosed = new AtomicBoolean();
    repeat(
        scheduler, () -> topic.publish(message), () -> !isClosed.get() && isJoined.getAsBoolean());
    return () -> isClosed.set(true);
  }

  private static void repeat(Scheduler scheduler, Runnable task, BooleanSupplier isActive) {
    if (isActive.getAsBoolean()) {
      task.run();
      scheduler.runAfter(INTERVAL, () -> repeat(scheduler, task, isActive));
    }
  }

  /** Passes each new announcement of a peer to a listener. Anyone can publish under the topic. */
  public static Watch subscribe(
      MessageTopic topic, PeerId peer, Consumer<DatabaseAnnouncement> listener) {
    requireCarried(topic);
    Set<Digest> seen = new LinkedHashSet<>(); // Only the listener thread uses the set.
    return topic.subscribe(
        (from, message) -> {
          Optional<DatabaseAnnouncement> announcement =
              from.equals(peer) ? decode(message) : Optional.empty();
          if (announcement.isPresent() && seen.add(Digest.sha256(message))) {
            if (seen.size() > REMEMBERED_MAX) {
              seen.remove(seen.iterator().next());
            }
            listener.accept(announcement.get());
          }
        });
  }

  private static void requireCarried(MessageTopic topic) {
    if (!topic.isCarried()) {
      throw new IllegalStateException(
          "no transport of this node can broadcast: use libp2p with gossip, or share an invite");
    }
  }

  private static Optional<DatabaseAnnouncement> decode(byte[] message) {
    List<Value> items =
        DagCbor.decode(message, MessageTopic.MESSAGE_BYTES_MAX).value().orElse(Value.NULL)
                instanceof Value.ListValue list
            ? list.values()
            : List.of();
    try {
      return items.size() >= 3
              && items.get(0).equals(KIND)
              && items.get(1) instanceof Value.Text link
              && items.get(2) instanceof Value.ListValue names
          ? Optional.of(
              new DatabaseAnnouncement(
                  Invite.parse(link.value()),
                  names.values().stream()
                      .flatMap(name -> CollectionName.fromId(name).stream())
                      .toList()))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
