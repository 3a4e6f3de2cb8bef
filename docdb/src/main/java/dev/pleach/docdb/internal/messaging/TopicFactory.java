package dev.pleach.docdb.internal.messaging;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Transport;
import dev.pleach.replica.SealedBroadcaster;
import dev.pleach.replica.internal.MembersHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** Creates message topics over the transports of a node. Thread-safe. */
public final class TopicFactory {

  private final List<Transport> transports;
  private final Scheduler scheduler;
  private final Executor events;
  private final Entropy entropy;

  public TopicFactory(
      List<Transport> transports, Scheduler scheduler, Executor events, Entropy entropy) {
    this.transports = transports;
    this.scheduler = scheduler;
    this.events = events;
    this.entropy = entropy;
  }

  /** Returns a topic whose messages are not encrypted. */
  public MessageTopic unencrypted(String name) {
    return withBroadcasters(wrap((broadcaster, _) -> broadcaster), name);
  }

  /** Returns a topic of a public database, whose id is the key that encrypts the messages. */
  public MessageTopic encrypted(DatabaseId database, String name) {
    return withBroadcasters(
        wrap(
            (broadcaster, self) ->
                new SealedBroadcaster(broadcaster, self, database.bytes(), entropy)),
        name);
  }

  /** Returns a topic that uses the given broadcasters. */
  public MessageTopic withBroadcasters(List<? extends Broadcaster> broadcasters, String name) {
    // A node without any transport has no peers, so its messages are lost like those of an offline
    // node.
    boolean refusesMessages = broadcasters.isEmpty() && !transports.isEmpty();
    return ApiBridge.newMessageTopic(
        scheduler, events, entropy, List.copyOf(broadcasters), refusesMessages, name);
  }

  /** Returns new broadcasters that encrypt messages for the members of a database. */
  public List<MembersBroadcaster> broadcasters(MembersHandle members) {
    return wrap(
        (broadcaster, self) ->
            new MembersBroadcaster(scheduler, entropy, members, broadcaster, self));
  }

  private <T extends Broadcaster> List<T> wrap(BiFunction<Broadcaster, PeerId, T> wrapper) {
    List<T> wrapped = new ArrayList<>();
    for (Transport transport : transports) {
      transport
          .broadcaster()
          .ifPresent(broadcaster -> wrapped.add(wrapper.apply(broadcaster, transport.self())));
    }
    return wrapped;
  }
}
