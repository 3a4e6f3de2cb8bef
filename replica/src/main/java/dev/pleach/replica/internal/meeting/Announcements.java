package dev.pleach.replica.internal.meeting;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Topic;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.SealedBroadcaster;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Discovers peers through the announcements that they publish over a {@link Broadcaster}. Each peer
 * announces its addresses under its topics periodically, soon after it gets a new connection, and
 * when it learns of a new peer. A peer that does not know the topic string can neither read nor
 * publish announcements. Must be used only on the engine thread.
 */
public final class Announcements implements PeerDiscovery {
  /** The normal interval between two announcements. Each member beyond 60 adds one second. */
  private static final long BEAT_SECONDS_MIN = 60;

  /** The number of intervals without an announcement after which a member is removed. */
  private static final int BEATS_SILENT_MAX = 4;

  /**
   * The period of frequent announcements after a new connection, which may need some time before it
   * carries messages.
   */
  private static final Duration EAGER = Duration.ofSeconds(5);

  private static final Duration EAGER_BEAT = Duration.ofSeconds(2);

  /**
   * The minimum gap between two announcements. It is multiplied by the number of members divided by
   * {@link #ANSWERS}, if there are more members than that.
   */
  private static final Duration APART_MIN = Duration.ofSeconds(1);

  /**
   * The expected number of members that reply to a new peer, if there are more members than this.
   */
  private static final int ANSWERS = 16;

  private static final int MEMBERS_MAX = 1_024;

  /**
   * The maximum number of messages per topic that wait for the engine thread. Further messages are
   * dropped.
   */
  private static final int WAITING_MAX = 256;

  private static final Topic PEERS = new Topic("peers");

  private final ReplicaPorts ports;
  private final Broadcaster broadcaster;
  private final PeerId self;
  private final List<Presence> presences = new ArrayList<>();

  public Announcements(ReplicaPorts ports, Broadcaster broadcaster) {
    this.ports = ports;
    this.broadcaster = broadcaster;
    this.self = new PeerId(ports.keys().peerKey().publicKey());
  }

  @Override
  public boolean findsAll() {
    return false;
  }

  @Override
  public Gathering join(Topic topic, Listener listener) {
    Presence presence = new Presence(topic, listener);
    presences.add(presence);
    listener.reachable(true, "");
    presence.begin();
    return presence;
  }

  /**
   * Announces again soon, because a new connection may lead to peers that do not know this peer
   * yet.
   */
  public void linked() {
    presences.forEach(Presence::hasten);
  }

  private double chance() {
    byte[] random = new byte[4];
    ports.entropy().fill(random);
    return (ByteBuffer.wrap(random).getInt() & 0xffff_ffffL) / (double) (1L << 32);
  }

  private boolean canFollow(PeerId peer, PeerAddress address) {
    return address.text().endsWith("/" + peer) // otherwise the address may lead to any peer
        && ports.transports().stream().anyMatch(transport -> transport.canFollow(address));
  }

  /** This peer's membership in one topic. */
  private final class Presence implements Gathering {
    private final Listener listener;
    private final Broadcaster secretly;
    private final Map<PeerId, Seen> members = new LinkedHashMap<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private Broadcaster.@Nullable Subscription subscription;
    private Scheduler.@Nullable Cancellation next;
    private long nextNanos;
    private long saidNanos;
    private long eagerUntilNanos;
    private boolean isAsking;
    private boolean closed;

    Presence(Topic topic, Listener listener) {
      this.listener = listener;
      byte[] secret = topic.text().getBytes(StandardCharsets.UTF_8);
      this.secretly = new SealedBroadcaster(broadcaster, self, secret, ports.entropy());
    }

    void begin() {
      saidNanos = ports.ticker().nanos() - APART_MIN.toNanos();
      subscription = secretly.subscribeToHints(PEERS, this::message);
      hasten();
    }

    /** Receives a message. May be called on any thread. */
    private void message(PeerId from, byte[] message) {
      if (waiting.incrementAndGet() > WAITING_MAX) {
        waiting.decrementAndGet();
        return;
      }
      ports
          .scheduler()
          .run(
              () -> {
                waiting.decrementAndGet();
                if (!closed && !from.equals(self)) {
                  Announcement.decode(message).ifPresent(said -> heard(from, said));
                }
              });
    }

    private void heard(PeerId from, Announcement said) {
      Seen seen = members.get(from);
      if (seen == null) {
        if (members.size() >= MEMBERS_MAX) {
          return;
        }
        seen = new Seen();
        members.put(from, seen);
        if (said.isAsking() && chance() * members.size() < ANSWERS) {
          sayWithin(Duration.ofMillis((long) (1_000 * chance())));
        }
      }
      seen.heardNanos = ports.ticker().nanos();
      List<PeerAddress> usable =
          said.addresses().stream().filter(address -> canFollow(from, address)).toList();
      if (!usable.equals(seen.addresses)) {
        seen.forget(from, listener);
        seen.addresses = usable;
        if (!usable.isEmpty()) {
          listener.found(from, usable);
        }
      }
    }

    void hasten() {
      isAsking = true;
      eagerUntilNanos = ports.ticker().nanos() + EAGER.toNanos();
      sayWithin(Duration.ofMillis(200 + (long) (200 * chance())));
    }

    private void sayWithin(Duration wait) {
      long now = ports.ticker().nanos();
      long apartNanos = APART_MIN.toNanos() * Math.max(1, members.size() / ANSWERS);
      long at = Math.max(now + wait.toNanos(), saidNanos + apartNanos);
      if (next == null || at - nextNanos < 0) {
        if (next != null) {
          next.cancel();
        }
        nextNanos = at;
        next = ports.scheduler().runAfter(Duration.ofNanos(at - now), this::say);
      }
    }

    private void say() {
      next = null;
      if (closed) {
        return;
      }
      List<PeerAddress> own =
          ports.transports().stream().flatMap(one -> one.listenAddresses().stream()).toList();
      secretly.publish(PEERS, new Announcement(own, isAsking).encode());
      saidNanos = ports.ticker().nanos();
      dropSilent();
      isAsking = saidNanos - eagerUntilNanos < 0;
      sayWithin(
          isAsking
              ? EAGER_BEAT
              : Duration.ofMillis((long) (beatMillis() * (0.8 + 0.4 * chance()))));
    }

    private long beatMillis() {
      return 1_000 * Math.max(BEAT_SECONDS_MIN, members.size());
    }

    private void dropSilent() {
      long silentNanosMax = BEATS_SILENT_MAX * beatMillis() * 1_000_000;
      members
          .entrySet()
          .removeIf(
              member -> {
                boolean isGone = saidNanos - member.getValue().heardNanos > silentNanosMax;
                if (isGone) {
                  member.getValue().forget(member.getKey(), listener);
                }
                return isGone;
              });
    }

    @Override
    public void close() {
      if (closed) {
        return;
      }
      closed = true;
      presences.remove(this);
      if (next != null) {
        next.cancel();
      }
      if (subscription != null) {
        subscription.close();
      }
      secretly.publish(PEERS, new Announcement(List.of(), false).encode());
    }
  }

  /** The time and the addresses of a member's last announcement. */
  private static final class Seen {
    private long heardNanos;
    private List<PeerAddress> addresses = List.of();

    void forget(PeerId peer, Listener listener) {
      if (!addresses.isEmpty()) {
        addresses = List.of();
        listener.lost(peer);
      }
    }
  }
}
