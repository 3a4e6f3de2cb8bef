package dev.pleach.adapter.inmem;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.Topic;
import dev.pleach.port.support.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements topic-based peer discovery for an in-memory network. Thread-safe. */
final class InMemDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(InMemDiscovery.class);

  private final Executor executor;
  private final List<Participant> participants = new ArrayList<>();
  private boolean isEnabled = true;

  InMemDiscovery(Executor executor) {
    this.executor = executor;
  }

  synchronized PeerDiscovery.Gathering join(
      InMemTransport transport, Topic topic, PeerDiscovery.Listener listener) {
    Participant participant = new Participant(transport, topic, listener);
    participant.dispatch(
        () ->
            listener.reachable(
                isEnabled(), isEnabled() ? "" : "the rendezvous point cannot be reached"));
    for (Participant other : others(participant)) {
      introduce(participant, other);
    }
    participants.add(participant);
    return () -> leave(participant);
  }

  private synchronized boolean isEnabled() {
    return isEnabled;
  }

  private void introduce(Participant one, Participant other) {
    if (isEnabled) {
      one.notifyFound(other);
      other.notifyFound(one);
    }
  }

  private List<Participant> others(Participant participant) {
    return participants.stream()
        .filter(
            other ->
                other.topic.equals(participant.topic) && other.transport != participant.transport)
        .toList();
  }

  private synchronized void leave(Participant participant) {
    participant.hasLeft = true;
    if (participants.remove(participant)) {
      boolean isStillRegistered =
          participants.stream()
              .anyMatch(
                  other ->
                      other.transport == participant.transport
                          && other.topic.equals(participant.topic));
      if (isEnabled && !isStillRegistered) {
        others(participant).forEach(other -> other.notifyLost(participant));
      }
    }
  }

  synchronized void leave(InMemTransport transport) {
    List.copyOf(participants).stream()
        .filter(participant -> participant.transport == transport)
        .forEach(this::leave);
  }

  synchronized void setEnabled(boolean isAllowed) {
    if (isEnabled == isAllowed) {
      return;
    }
    isEnabled = isAllowed;
    for (Participant participant : participants) {
      participant.dispatch(
          () ->
              participant.listener.reachable(
                  isAllowed, isAllowed ? "" : "the rendezvous point cannot be reached"));
      for (Participant other : others(participant)) {
        if (isAllowed) {
          participant.notifyFound(other);
        } else {
          participant.notifyLost(other);
        }
      }
    }
  }

  /** The registration of one peer under one topic. */
  private final class Participant {
    private final InMemTransport transport;
    private final Topic topic;
    private final PeerDiscovery.Listener listener;
    private final Lane serialExecutor =
        new Lane(executor, e -> LOG.error("a discovery listener failed", e));
    private final List<InMemTransport> known = new ArrayList<>();
    private volatile boolean hasLeft;

    Participant(InMemTransport transport, Topic topic, PeerDiscovery.Listener listener) {
      this.transport = transport;
      this.topic = topic;
      this.listener = listener;
    }

    void notifyFound(Participant other) {
      PeerAddress address =
          new InMemAddress(other.transport.number(), other.transport.self()).toPeerAddress();
      if (!known.contains(other.transport)) {
        known.add(other.transport);
        dispatch(() -> listener.found(other.transport.self(), address));
      }
    }

    void notifyLost(Participant other) {
      if (known.remove(other.transport)) {
        dispatch(() -> listener.lost(other.transport.self()));
      }
    }

    void dispatch(Runnable callback) {
      serialExecutor.run(
          () -> {
            if (!hasLeft) {
              callback.run();
            }
          });
    }
  }
}
