package dev.pleach.replica.internal.peers;

import dev.pleach.port.Batch;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.Transport;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.internal.scope.Selection;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the replicators: dials their peers, and dials again when a connection ends (see {@link
 * Redial}). The replicators also determine which scopes are exchanged with their peers, regardless
 * of which side has dialled. Must be used only on the engine thread.
 */
public final class Replicators {
  private static final String DENIED = "DENIED: the peer has joined none of our scopes yet";
  private static final Logger LOG = LoggerFactory.getLogger(Replicators.class);

  private final ReplicaPorts ports;
  private final ReplicaOptions options;
  private final Predicate<PeerId> linked;
  private final Map<PeerAddress, Duty> duties = new LinkedHashMap<>();

  /**
   * The connected peers that have completed the handshake, each with a flag that is true if the
   * peer shares no scope with this replica.
   */
  private final Map<PeerId, Boolean> greeted = new HashMap<>();

  private final ReplicaEvents events;
  private boolean running = true;

  /**
   * Creates an instance without replicators.
   *
   * @param linked tests whether a connection to a peer is currently open
   */
  public Replicators(
      ReplicaPorts ports, ReplicaOptions options, ReplicaEvents events, Predicate<PeerId> linked) {
    this.events = events;
    this.ports = ports;
    this.options = options;
    this.linked = linked;
  }

  /** Returns true if a peer is being dialled for which no dial has failed yet. */
  boolean isFirstDial() {
    return duties.values().stream().anyMatch(Duty::isBegun);
  }

  /** Loads the persistent replicators from the store. Must be called before any peer connects. */
  public void resume() {
    ports
        .store()
        .states()
        .forEach(
            ReplicatorRecord.PREFIX,
            (name, value) -> {
              PeerAddress address =
                  new PeerAddress(name.substring(ReplicatorRecord.PREFIX.length()));
              duties.put(address, new Duty(address, ReplicatorRecord.read(name, value), true));
            });
  }

  /** Starts to dial. */
  public void start() {
    List.copyOf(duties.values()).forEach(Duty::dial);
  }

  /** Returns the transport that can dial the address. */
  public Optional<Transport> transportFor(PeerAddress address) {
    return Dial.transportFor(ports, address);
  }

  /**
   * Adds a replicator that lasts only while this replica is open, unless the address already has a
   * replicator.
   */
  public void begin(PeerAddress address) {
    Duty known = duties.get(address);
    if (known != null && known.terms.isPaused()) {
      LOG.warn("{} is not dialled: its replicator is paused", address);
    } else if (known == null && running) {
      begin(new Duty(address, ReplicatorRecord.PLAIN, false));
    }
  }

  private void begin(Duty duty) {
    duties.put(duty.address, duty);
    duty.dial();
  }

  /**
   * Adds a persistent replicator, or adds scopes to an existing one.
   *
   * @param direction the direction; if empty, an existing replicator keeps its direction and a new
   *     one uses both directions
   */
  public void keep(PeerAddress address, Selection scopes, Optional<Direction> direction) {
    if (transportFor(address).isEmpty()) {
      throw new IllegalArgumentException("no transport dials '" + address + "'");
    }
    Duty known = duties.get(address);
    Selection selection =
        scopes.with(
            direction.orElse(known == null ? Direction.BOTH : known.terms.selection().direction()));
    if (known == null || !known.isKept) {
      ReplicatorRecord terms = known == null ? ReplicatorRecord.PLAIN : known.terms;
      Duty duty = new Duty(address, terms.withSelection(selection), true);
      write(duty.terms.under(address));
      if (known != null) {
        known.stop();
      }
      begin(duty);
    } else if (known.terms.selection().isAll() && !selection.isAll()) {
      throw new IllegalArgumentException(
          "everything is replicated with '" + address + "': remove that replicator first");
    } else if (selection.direction() != known.terms.selection().direction()
        && !known.terms.selection().scopes().stream().allMatch(selection::covers)) {
      throw new IllegalArgumentException(
          "a replicator has one direction, and the replicator to '"
              + address
              + "' has other collections with "
              + known.terms.selection().direction()
              + ": include them too, to change the direction for all");
    } else {
      known.change(known.terms.withSelection(selection.and(known.terms.selection())));
    }
  }

  /** Pauses or resumes a replicator. Returns false if the address has no replicator. */
  public boolean pause(PeerAddress address, boolean isPaused) {
    Duty duty = duties.get(address);
    if (duty == null) {
      return false;
    }
    if (duty.terms.isPaused() != isPaused) {
      duty.change(duty.terms.withPaused(isPaused));
      duty.dialAnew();
    }
    return true;
  }

  /**
   * Removes a replicator. Returns empty if there is none, and otherwise the replicator's peer, if
   * that peer is known.
   */
  public Optional<Optional<PeerId>> remove(PeerAddress address) {
    Duty duty = duties.get(address);
    if (duty == null) {
      return Optional.empty();
    }
    write(ReplicatorRecord.removal(address));
    duties.remove(address);
    duty.stop();
    return Optional.of(duty.terms.peer());
  }

  private void write(StateRecord record) {
    ports.store().commit(Batch.ofStates(List.of(record)));
  }

  /**
   * Returns the scopes that are exchanged with a peer: the union of the selections of its
   * replicators, or everything if it has none. A one-way replicator takes precedence over two-way
   * replicators, because an invite may add a two-way replicator.
   */
  Selection offers(PeerId peer) {
    List<Selection> all =
        duties.values().stream()
            .filter(duty -> duty.limits(peer))
            .map(duty -> duty.terms.offers())
            .toList();
    List<Direction> ways =
        all.stream()
            .map(Selection::direction)
            .filter(way -> way != Direction.BOTH)
            .distinct()
            .toList();
    return all.stream()
        .reduce(Selection::and)
        .orElse(Selection.ALL)
        .with(ways.size() == 1 ? ways.get(0) : Direction.BOTH);
  }

  /**
   * Returns the result of {@link #offers} for a new connection. The peer that answers a first dial
   * is identified only a moment later. If such a dial is limited to some scopes, nothing is offered
   * on a dialled connection until then.
   */
  Selection offersAtFirst(PeerId peer, boolean isDialler) {
    boolean mayBeAsked =
        isDialler
            && duties.values().stream().noneMatch(duty -> duty.limits(peer))
            && duties.values().stream().anyMatch(Duty::isSeekingForSome);
    return mayBeAsked ? Selection.NOTHING : offers(peer);
  }

  private Stream<Duty> about(PeerId peer) {
    return duties.values().stream().filter(duty -> duty.isAbout(peer));
  }

  /** Reconnects to a peer immediately, without treating the last connection as a failure. */
  void dialAnew(PeerId peer) {
    about(peer).toList().forEach(Duty::dialAnew);
  }

  /** Returns true if the peer has a replicator that is not paused. */
  boolean isAbout(PeerId peer) {
    return about(peer).anyMatch(duty -> !duty.terms.isPaused());
  }

  /** Immediately redials the peers that did not answer on the previous network. */
  void networkChanged() {
    duties.values().stream().filter(duty -> !duty.connected).toList().forEach(Duty::dialAnew);
  }

  /** Dials absent peers sooner because there is new data for them. */
  void hasten() {
    duties.values().forEach(duty -> duty.redial.hasten());
  }

  /** Dials a peer sooner because it was discovered. */
  void seen(PeerId peer) {
    about(peer).forEach(duty -> duty.redial.hasten());
  }

  void connected(PeerId peer) {
    about(peer).forEach(duty -> duty.up(peer));
  }

  void disconnected(PeerId peer, String reason) {
    greeted.remove(peer);
    about(peer).forEach(duty -> duty.down(reason, true));
  }

  /**
   * Records a completed handshake. If the peer shares no scope with this replica, its replicators
   * report an error.
   */
  void greeted(PeerId peer, boolean sharesNothing) {
    greeted.put(peer, sharesNothing);
    about(peer).forEach(duty -> duty.greeted(sharesNothing));
  }

  public void close() {
    running = false;
    duties.values().forEach(Duty::stop);
    duties.clear();
  }

  /**
   * Lists the replicators.
   *
   * @param behind returns how many of the selected documents are not known to be identical on a
   *     peer
   */
  public List<Replicator> list(ToLongBiFunction<PeerId, Selection> behind) {
    return duties.values().stream().map(duty -> duty.view(behind)).toList();
  }

  private final class Duty {
    private final PeerAddress address;
    private final Redial redial;

    /** True if the replicator is persistent. */
    private final boolean isKept;

    private ReplicatorRecord terms;
    private boolean dialling;
    private boolean connected;
    private boolean stopped;
    private OptionalLong greetedAt = OptionalLong.empty();
    private long failures;
    private @Nullable String lastError;
    private Instant lastErrorAt = Instant.EPOCH;

    Duty(PeerAddress address, ReplicatorRecord terms, boolean isKept) {
      this.address = address;
      this.terms = terms;
      this.isKept = isKept;
      this.redial = new Redial(ports, options.redialFirst(), options.redialMax(), this::dial);
    }

    boolean isAbout(PeerId peer) {
      return terms.peer().equals(Optional.of(peer));
    }

    /**
     * Returns true if this replicator's selection applies to a peer. Unlike {@link #isAbout}, this
     * is also true before any dial was answered if the address contains the peer's id.
     */
    boolean limits(PeerId peer) {
      return isAbout(peer) || terms.peer().isEmpty() && address.text().endsWith("/p2p/" + peer);
    }

    /**
     * Returns true while a dial is running for a partial selection and the peer at the address is
     * still unknown.
     */
    boolean isSeekingForSome() {
      return dialling && terms.peer().isEmpty() && !terms.selection().equals(Selection.ALL);
    }

    /** Returns true until a dial has succeeded or failed. */
    boolean isBegun() {
      return !connected && lastError == null && !terms.isPaused();
    }

    void change(ReplicatorRecord other) {
      if (isKept) {
        write(other.under(address));
      }
      terms = other;
    }

    void dialAnew() {
      redial.reset();
      lastError = null;
      dial();
    }

    void dial() {
      if (terms.isPaused() || dialling) {
        return;
      }
      if (transportFor(address).isEmpty()) {
        failed("no transport dials " + address);
        report("no transport dials it", null);
        return;
      }
      dialling = true;
      Dial.begin(ports, List.of(address), (peer, at) -> {}).whenComplete(this::dialled);
    }

    private void dialled(@Nullable PeerId found, @Nullable Throwable failure) {
      dialling = false;
      if (!stopped && running) {
        ended(found, failure);
      }
      events.tell(ReplicaEvents.Listener::replicatorDialEnded);
    }

    private void ended(@Nullable PeerId found, @Nullable Throwable failure) {
      if (found != null && linked.test(found)) {
        up(found);
        Optional.ofNullable(greeted.get(found)).ifPresent(this::greeted);
      } else if (found != null) {
        met(found);
        down("the connection ended at once", true);
      } else {
        String reason = failure == null ? "no answer" : messageOf(failure);
        if (failures == 0) {
          LOG.info("{}; trying again", reason);
        }
        failures++;
        report(reason, failure);
        down(reason, false);
      }
    }

    private void report(String reason, @Nullable Throwable failure) {
      events.report(
          new Problem(
              Problem.Kind.DIAL_FAILED,
              terms.peer(),
              terms.selection().direction(),
              Optional.empty(),
              Optional.empty(),
              address + ": " + reason,
              Optional.ofNullable(failure).map(Replicators::unwrapped),
              1));
    }

    private void met(PeerId remote) {
      if (isAbout(remote)) {
        return;
      }
      terms = terms.withPeer(remote);
      try {
        change(terms);
      } catch (StoreException e) {
        LOG.warn("cannot store which peer answers at {}: {}", address, e.getMessage());
      }
    }

    private void failed(String reason) {
      lastError = reason;
      lastErrorAt = Instant.ofEpochMilli(ports.wallClock().millis());
    }

    void up(PeerId remote) {
      met(remote);
      redial.stop();
      connected = true;
      failures = 0;
      lastError = null;
    }

    void greeted(boolean sharesNothing) {
      lastError = null;
      if (sharesNothing && !terms.isPaused()) {
        failed(DENIED);
      }
      greetedAt = OptionalLong.of(ports.ticker().nanos());
    }

    void down(String reason, boolean isAnswered) {
      long now = ports.ticker().nanos();
      boolean hasGreeted = greetedAt.isPresent();
      long lastedNanos = now - greetedAt.orElse(now);
      greetedAt = OptionalLong.empty();
      connected = false;
      if (terms.isPaused() || stopped) {
        return;
      }
      failed(reason);
      if (isAnswered) {
        redial.ended(hasGreeted, lastedNanos);
      } else {
        redial.failed();
      }
    }

    void stop() {
      stopped = true;
      redial.stop();
    }

    Replicator view(ToLongBiFunction<PeerId, Selection> behind) {
      Optional<String> error = Optional.ofNullable(lastError);
      return new Replicator(
          address,
          terms.peer(),
          connected,
          failures,
          error,
          error.map(any -> lastErrorAt),
          terms.selection().scopes(),
          terms.isPaused(),
          terms.peer().stream().mapToLong(p -> behind.applyAsLong(p, terms.selection())).findAny(),
          terms.selection().direction());
    }
  }

  static String messageOf(@Nullable Throwable failure) {
    if (failure == null) {
      return "no answer";
    }
    Throwable cause = unwrapped(failure);
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
