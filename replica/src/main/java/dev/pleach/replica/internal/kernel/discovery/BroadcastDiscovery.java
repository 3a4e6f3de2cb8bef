package dev.pleach.replica.internal.kernel.discovery;

import dev.pleach.dag.sync.internal.IdleTick;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Discovers peers through the announcements that they publish over a {@link Broadcaster}. Each peer
 * announces its addresses under its topics soon after it gets a new connection, and when it learns
 * of a new peer. The peer repeats an announcement at the {@link IdleTick} while a member could
 * forget the peer. A peer that does not know the topic string can neither read nor publish
 * announcements. Must be used only on the engine thread.
 */
public final class BroadcastDiscovery implements PeerDiscovery {
  /** The normal interval between two announcements. Each member beyond 60 adds one second. */
  private static final long MIN_INTERVAL_SECONDS = 60;

  /** The number of intervals without an announcement after which a member is removed. */
  private static final int MAX_SILENT_INTERVALS = 4;

  /**
   * The period of frequent announcements after a new connection, which may need some time before it
   * carries messages.
   */
  private static final Duration EAGER_PERIOD = Duration.ofSeconds(5);

  private static final Duration EAGER_INTERVAL = Duration.ofSeconds(2);

  /**
   * The minimum gap between two announcements. It is multiplied by the number of members divided by
   * {@link #EXPECTED_REPLIES}, if there are more members than that.
   */
  private static final Duration MIN_GAP = Duration.ofSeconds(1);

  /**
   * The expected number of members that reply to a new peer, if there are more members than this.
   */
  private static final int EXPECTED_REPLIES = 16;

  private static final int MEMBERS_MAX = 1_024;

  /**
   * The maximum number of messages per topic that wait for the engine thread. Further messages are
   * dropped.
   */
  private static final int WAITING_MAX = 256;

  /** The number of ticks after which one topic is announced, even if no known member needs that. */
  private static final int REFRESH_TICKS = 8;

  private static final Topic PEERS = new Topic("peers");

  private final ReplicaPorts ports;
  private final Broadcaster broadcaster;
  private final PeerId self;
  private final List<TopicMembership> memberships = new ArrayList<>();
  private final Predicate<PeerId> isConnected;
  private Scheduler.@Nullable Cancellation tick;
  private long ticks;
  private final IdleTick.Rounds rounds = new IdleTick.Rounds();

  public BroadcastDiscovery(
      ReplicaPorts ports, Broadcaster broadcaster, Predicate<PeerId> isConnected) {
    this.isConnected = isConnected;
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
    TopicMembership membership = new TopicMembership(topic, listener);
    memberships.add(membership);
    listener.reachable(true, "");
    membership.begin();
    if (tick == null) {
      scheduleTick();
    }
    return membership;
  }

  private void scheduleTick() {
    long millis =
        rounds
            .millisUntilNext(
                ports.ticker().nanos(), ports.wallClock().millis(), IdleTick.ANNOUNCEMENT_MILLIS)
            .orElse(IdleTick.ANNOUNCEMENT_MILLIS);
    tick = ports.scheduler().runAfter(Duration.ofMillis(millis), this::onTick);
  }

  private void onTick() {
    scheduleTick();
    if (++ticks % REFRESH_TICKS == 0) {
      // Two groups of members may have gained a path to each other without a new connection.
      memberships.get((int) (ticks / REFRESH_TICKS % memberships.size())).isRepeatDue = true;
    }
    List<PeerAddress> own = ownAddresses();
    List.copyOf(memberships).forEach(membership -> membership.onTick(own));
  }

  private List<PeerAddress> ownAddresses() {
    return ports.transports().stream().flatMap(one -> one.listenAddresses().stream()).toList();
  }

  /**
   * Announces again soon, because a new connection may lead to peers that do not know this peer
   * yet.
   */
  public void onConnected() {
    memberships.forEach(TopicMembership::announceEagerly);
  }

  private double randomFraction() {
    byte[] random = new byte[4];
    ports.entropy().fill(random);
    return (ByteBuffer.wrap(random).getInt() & 0xffff_ffffL) / (double) (1L << 32);
  }

  private boolean canFollow(PeerId peer, PeerAddress address) {
    return address.text().endsWith("/" + peer) // otherwise the address may lead to any peer
        && ports.transports().stream().anyMatch(transport -> transport.canFollow(address));
  }

  /** This peer's membership in one topic. */
  private final class TopicMembership implements Gathering {
    private final Listener listener;
    private final Broadcaster encrypted;
    private final Map<PeerId, MemberInfo> members = new LinkedHashMap<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private Broadcaster.@Nullable Subscription subscription;
    private Scheduler.@Nullable Cancellation next;
    private long nextNanos;
    private long announcedNanos;
    private long eagerUntilNanos;
    private boolean requestsReply;
    private List<PeerAddress> announced = List.of();

    /** True if a member may have missed the last announcement. */
    private boolean isRepeatDue;

    private boolean closed;

    TopicMembership(Topic topic, Listener listener) {
      this.listener = listener;
      byte[] secret = topic.text().getBytes(StandardCharsets.UTF_8);
      this.encrypted = new SealedBroadcaster(broadcaster, self, secret, ports.entropy());
    }

    void begin() {
      announcedNanos = ports.ticker().nanos() - MIN_GAP.toNanos();
      subscription = encrypted.subscribeToHints(PEERS, this::onMessage);
      announceEagerly();
    }

    /** Receives a message. May be called on any thread. */
    private void onMessage(PeerId from, byte[] message) {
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
                  Announcement.decode(message)
                      .ifPresent(announcement -> onAnnouncement(from, announcement));
                }
              });
    }

    private void onAnnouncement(PeerId from, Announcement announcement) {
      MemberInfo info = members.get(from);
      if (info == null) {
        if (members.size() >= MEMBERS_MAX) {
          return;
        }
        info = new MemberInfo();
        members.put(from, info);
        isRepeatDue = true;
        if (announcement.requestsReply() && randomFraction() * members.size() < EXPECTED_REPLIES) {
          announceWithin(Duration.ofMillis((long) (1_000 * randomFraction())));
        }
      }
      info.receivedNanos = ports.ticker().nanos();

      isRepeatDue |= announcement.requestsReply();
      List<PeerAddress> usable =
          announcement.addresses().stream().filter(address -> canFollow(from, address)).toList();
      if (!usable.equals(info.addresses)) {
        info.reportLost(from, listener);
        info.addresses = usable;
        if (!usable.isEmpty()) {
          listener.found(from, usable);
        }
      }
    }

    void announceEagerly() {
      requestsReply = true;
      eagerUntilNanos = ports.ticker().nanos() + EAGER_PERIOD.toNanos();
      announceWithin(Duration.ofMillis(200 + (long) (200 * randomFraction())));
    }

    private void announceWithin(Duration wait) {
      long now = ports.ticker().nanos();
      long gapNanos = MIN_GAP.toNanos() * Math.max(1, members.size() / EXPECTED_REPLIES);
      long at = Math.max(now + wait.toNanos(), announcedNanos + gapNanos);
      if (next == null || at - nextNanos < 0) {
        if (next != null) {
          next.cancel();
        }
        nextNanos = at;
        next = ports.scheduler().runAfter(Duration.ofNanos(at - now), this::announce);
      }
    }

    private void announce() {
      next = null;
      if (closed) {
        return;
      }
      publish(ownAddresses());
      isRepeatDue = true;
      requestsReply = announcedNanos - eagerUntilNanos < 0;
      if (requestsReply) {
        announceWithin(EAGER_INTERVAL);
      }
    }

    private void publish(List<PeerAddress> own) {
      encrypted.publish(PEERS, new Announcement(own, requestsReply).encode());
      announcedNanos = ports.ticker().nanos();
      isRepeatDue = !own.equals(announced);
      announced = own;
    }

    void onTick(List<PeerAddress> own) {
      long now = ports.ticker().nanos();
      dropSilent(now);
      long ageMillis = (now - announcedNanos) / 1_000_000;
      if (next == null
          && ageMillis + IdleTick.ANNOUNCEMENT_MILLIS >= intervalMillis() + MIN_GAP.toMillis()
          && (isRepeatDue || !own.equals(announced) || !isKeptByAll())) {
        publish(own);
      }
    }

    /** A member never forgets a peer to which it is connected. */
    private boolean isKeptByAll() {
      return !members.isEmpty() && members.keySet().stream().allMatch(isConnected);
    }

    private long intervalMillis() {
      return 1_000 * Math.max(MIN_INTERVAL_SECONDS, members.size());
    }

    private void dropSilent(long now) {
      long silentNanosMax = MAX_SILENT_INTERVALS * intervalMillis() * 1_000_000;
      members
          .entrySet()
          .removeIf(
              member -> {
                if (isConnected.test(member.getKey())) {
                  member.getValue().receivedNanos = now;
                }
                boolean isExpired = now - member.getValue().receivedNanos > silentNanosMax;
                if (isExpired) {
                  member.getValue().reportLost(member.getKey(), listener);
                }
                return isExpired;
              });
    }

    @Override
    public void close() {
      if (closed) {
        return;
      }
      closed = true;
      memberships.remove(this);
      if (memberships.isEmpty() && tick != null) {
        tick.cancel();
        tick = null;
      }
      if (next != null) {
        next.cancel();
      }
      if (subscription != null) {
        subscription.close();
      }
      encrypted.publish(PEERS, new Announcement(List.of(), false).encode());
    }
  }

  /** The time and the addresses of a member's last announcement. */
  private static final class MemberInfo {
    private long receivedNanos;

    private List<PeerAddress> addresses = List.of();

    void reportLost(PeerId peer, Listener listener) {
      if (!addresses.isEmpty()) {
        addresses = List.of();
        listener.lost(peer);
      }
    }
  }
}
