package dev.pleach.replica;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport that asks the application about each peer, whoever has dialled, before the replica
 * hears of the connection. Until the answer is yes the peer gets no frame: no greeting, and so
 * nothing of scopes, documents or heads. Otherwise the connection is closed.
 *
 * <p>What the transport says by itself is not held back, such as libp2p's addresses and short
 * messages; see docs/SYNC.md. Safe for use by many threads.
 */
public final class Admission implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /** How long an answer may take, unless another time is given. */
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Transport inner;
  private final Function<PeerId, ? extends CompletionStage<Boolean>> check;
  private final Duration timeout;
  private final Scheduler scheduler;

  /** The newest connection of each peer, while it is open. */
  private final Map<PeerId, Candidate> candidates = new ConcurrentHashMap<>();

  private Admission(
      Transport inner,
      Function<PeerId, ? extends CompletionStage<Boolean>> check,
      Duration timeout,
      Scheduler scheduler) {
    this.inner = inner;
    this.check = check;
    this.timeout = timeout;
    this.scheduler = scheduler;
  }

  /**
   * Returns a transport to be used in place of another; closing it closes that.
   *
   * @param check asked for each connection, with the peer's proven key, on a thread of this
   *     transport's own. It is to return at once and answer later. False, null, a failure, and no
   *     answer within {@link #TIMEOUT} all mean no
   */
  public static Transport of(
      Transport inner, Function<PeerId, ? extends CompletionStage<Boolean>> check) {
    return of(
        inner,
        check,
        TIMEOUT,
        Scheduler.onOwnThread("pleach-admission", e -> LOG.error("a task failed", e)));
  }

  /** As above, with the time for an answer, and what calls the check and keeps the time. */
  public static Transport of(
      Transport inner,
      Function<PeerId, ? extends CompletionStage<Boolean>> check,
      Duration timeout,
      Scheduler scheduler) {
    return new Admission(inner, check, timeout, scheduler);
  }

  @Override
  public void start(TransportListener listener) {
    inner.start(
        new TransportListener() {
          @Override
          public ConnectionListener connected(Connection connection) {
            Candidate candidate = new Candidate(connection, listener);
            candidates.put(connection.remote(), candidate);
            scheduler.run(candidate::ask);
            return candidate;
          }

          @Override
          public void networkChanged() {
            listener.networkChanged();
          }
        });
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    return inner
        .dial(address)
        .thenCompose(
            peer ->
                isAdmitted(peer)
                    .thenApply(
                        isAdmitted -> {
                          if (!isAdmitted) {
                            throw new TransportException(
                                address
                                    + ": peer "
                                    + peer
                                    + " is not admitted here, or left before it was");
                          }
                          return peer;
                        }));
  }

  private CompletionStage<Boolean> isAdmitted(PeerId peer) {
    Candidate candidate = candidates.get(peer);
    return candidate == null ? CompletableFuture.completedFuture(false) : candidate.isAdmitted;
  }

  @Override
  public PeerId self() {
    return inner.self();
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    return inner.listenAddresses();
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return inner.canDial(address);
  }

  @Override
  public boolean canFollow(PeerAddress hint) {
    return inner.canFollow(hint);
  }

  @Override
  public Optional<PeerDiscovery> discovery() {
    return inner.discovery();
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return inner.broadcaster();
  }

  @Override
  public void close() {
    inner.close();
  }

  /** A connection that is held back. Its frames are not said to be consumed, which bounds them. */
  private final class Candidate implements ConnectionListener {
    private final Connection connection;
    private final TransportListener listener;
    private final CompletableFuture<Boolean> isAdmitted = new CompletableFuture<>();
    private final List<byte[]> frames = new ArrayList<>();
    private Optional<ConnectionListener> admitted = Optional.empty();
    private boolean isDecided;

    Candidate(Connection connection, TransportListener listener) {
      this.connection = connection;
      this.listener = listener;
    }

    void ask() {
      Scheduler.Cancellation timer = scheduler.runAfter(timeout, () -> decide(false));
      var unused =
          CompletableFuture.completedFuture(connection.remote())
              .thenCompose(check::apply)
              .whenComplete(
                  (answer, failure) -> {
                    if (failure != null) {
                      LOG.warn(
                          "the check of peer {} failed: {}",
                          connection.remote(),
                          failure.toString());
                    }
                    scheduler.run(
                        () -> {
                          timer.cancel();
                          decide(Boolean.TRUE.equals(answer));
                        });
                  });
    }

    private void decide(boolean isYes) {
      if (takeDecision(isYes)) {
        if (!isYes) {
          connection.close("not admitted");
        }
        isAdmitted.complete(isYes);
      }
    }

    /** Returns false if there has been one, or the connection has ended. */
    private synchronized boolean takeDecision(boolean isYes) {
      if (isDecided) {
        return false;
      }
      isDecided = true;
      if (isYes) {
        ConnectionListener next = listener.connected(connection);
        admitted = Optional.of(next);
        frames.forEach(next::frame);
      }
      frames.clear();
      return true;
    }

    @Override
    public synchronized void frame(byte[] frame) {
      if (isDecided) {
        admitted.ifPresent(next -> next.frame(frame));
      } else {
        frames.add(frame);
      }
    }

    @Override
    public synchronized void writable() {
      admitted.ifPresent(ConnectionListener::writable);
    }

    @Override
    public void closed(String reason) {
      candidates.remove(connection.remote(), this);
      if (takeDecision(false)) {
        isAdmitted.complete(false);
      }
      synchronized (this) {
        admitted.ifPresent(next -> next.closed(reason));
      }
    }
  }
}
