package dev.pleach.test.model;

import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.RemoteResult;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.replica.Coverage;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Performs the actions that sync only some documents, and checks their results. */
final class SubscriptionActions {
  private static final List<Filter> FILTERS =
      List.of(
          Filter.lte("rank", 2),
          Filter.gte("rank", 2),
          Filter.in("rank", 0, 1, 5),
          Filter.ne("rank", 3),
          Filter.eq("_id", "x"),
          Filter.in("_id", "y", DocumentLocation.ACCOUNT));
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private SubscriptionActions() {}

  private static Filter filter(Run run, int index) {
    return run.has(Feature.EXPRESSIONS) && index < 2
        ? Filter.expr(Expression.number("rank").mod(2).eq(index))
        : FILTERS.get(index);
  }

  private static Peer drawSubscriber(Run run, SeededRandom random) {
    Peer third = run.peers.get(2);
    Peer peer = random.chance(0.5) || run.has(Feature.SEQUENTIAL) ? third : run.drawPeer(random);
    // The host is restored only while a member has all documents.
    return run.scansHost() && peer.equals(run.owner()) ? third : peer;
  }

  /** Returns the union of the subscriptions of a device. */
  static Filter filterOf(Peer peer, String collection) {
    return Filter.or(
        peer.database().subscriptions(collection).list().values().stream()
            .map(Filter::parse)
            .toArray(Filter[]::new));
  }

  static void change(Run run, SeededRandom random) {
    Peer peer = drawSubscriber(run, random);
    String collection = DocumentLocation.draw(random).collection();
    String name = random.pick(List.of("a", "b"));
    int filter = random.nextInt(FILTERS.size());
    Peer other = run.drawPeer(random);
    Subscriptions subscriptions = peer.database().subscriptions(collection);
    peer.subscribed.add(collection);
    boolean isOnline = random.chance(0.3);
    if (isOnline) {
      run.log("all devices connect");
      run.connectAll();
      run.network.pass(Duration.ofMillis(random.between(20, 300)));
    }
    try {
      int kind = random.nextInt(9);
      // A peer filter would keep the devices of a sequential scenario from syncing.
      switch (kind == 2 && run.has(Feature.SEQUENTIAL) ? 3 : kind) {
        case 0 -> {
          run.log(peer + " syncs all of " + collection);
          subscriptions.syncAll();
        }
        case 1 -> {
          run.log(peer + " ends subscription " + name + " of " + collection);
          subscriptions.unsubscribe(name);
        }
        case 2 -> {
          run.log(peer + " syncs " + collection + " with " + other + " by filter " + filter);
          other.closed.add(collection);
          subscriptions.setPeerFilter(other.device.peerId(), filter(run, filter));
        }
        default -> {
          run.log(peer + " subscribes to " + collection + " with filter " + filter + " as " + name);
          subscriptions.subscribe(name, filter(run, filter));
        }
      }
    } finally {
      run.network.settle();
      run.resetLinks();
    }
  }

  /** Fetches a document or runs a remote query, while all devices are connected. */
  static void askPeers(Run run, SeededRandom random) {
    Peer peer = drawSubscriber(run, random);
    DocumentLocation location = DocumentLocation.draw(random);
    int filter = random.nextInt(FILTERS.size());
    boolean isFetch = random.chance(0.5);
    run.log(
        "all devices connect, and "
            + peer
            + (isFetch
                ? " fetches " + location
                : " queries " + location.collection() + " with filter " + filter));
    peer.subscribed.add(location.collection());
    if (isFetch) {
      peer.fetched.add(location);
    }
    run.network.heal();
    try {
      Subscriptions subscriptions = peer.database().subscriptions(location.collection());
      subscriptions.setCacheSize(1);
      RemoteResult result =
          isFetch
              ? subscriptions.fetch(location.id(), TIMEOUT)
              : subscriptions.query(filter(run, filter), TIMEOUT);
      run.logResult(result.coverage().name());
      if (result.coverage().isComplete()) {
        run.claims.checkCovered(peer, location.collection());
      }
    } finally {
      run.network.settle();
      run.resetLinks();
    }
  }

  /** Compares each partial device with the owner, and then lets all devices sync everything. */
  static void checkAndSyncAll(Run run, List<Peer> writers) {
    run.log(Run.OWNER + " syncs all documents, and the peer filters and caches end");
    run.peers.forEach(LiveQueries::closeTextWatches);
    for (String collection : DocumentLocation.COLLECTIONS) {
      run.owner().createOrRestore(collection);
      run.owner().database().subscriptions(collection).syncAll();
      for (Peer peer : run.peers) {
        Subscriptions subscriptions = peer.database().subscriptions(collection);
        subscriptions.peerFilters().keySet().forEach(subscriptions::removePeerFilter);
        subscriptions.setCacheSize(0);
      }
    }
    run.network.settle();
    FinalChecks.awaitLostParts(run, writers);
    writers.forEach(
        peer -> peer.database().localCollections().forEach(name -> check(run, peer, name)));
    run.log("all devices sync all documents");
    run.peers.forEach(
        peer ->
            DocumentLocation.COLLECTIONS.forEach(
                name -> peer.database().subscriptions(name).syncAll()));
    run.network.settle();
  }

  private static void check(Run run, Peer peer, String name) {
    if (peer.database().collectionState(name) != CollectionState.PARTIAL) {
      return;
    }
    Subscriptions subscriptions = peer.database().subscriptions(name);
    Filter any = filterOf(peer, name);
    List<Document> all = run.owner().readAll().get(name);
    List<Document> stored = peer.readAll().get(name);
    // A device that has joined again keeps the documents with its revoked writes.
    Set<Document> kept =
        DocumentView.readAll(run, peer).stream()
            .filter(
                view ->
                    view.expected().revoked.stream()
                        .anyMatch(edit -> edit.author.equals(peer.name())))
            .flatMap(view -> view.shown().stream())
            .filter(stored::contains)
            .collect(Collectors.toSet());
    List<Document> expected =
        all.stream().filter(one -> any.matches(one) || kept.contains(one)).toList();
    run.check(
        stored.equals(expected),
        Invariant.SUBSCRIBED_EXACTLY,
        () -> peer + " has " + stored + " instead of " + expected);
    if (run.owner().database().collectionState(name) == CollectionState.HERE) {
      RemoteResult result = subscriptions.query(Filter.all(), Duration.ofMinutes(10));
      run.check(
          result.equals(new RemoteResult(all, Coverage.COMPLETE)),
          Invariant.TRUTHFUL_STATUS,
          () -> peer + " gets " + result + " instead of " + all);
      if (result.isComplete()) {
        checkSilentPeers(run, peer, name);
      }
    }
  }

  /**
   * Deletes an id that no device has, which a subscriber cannot know while its peers are silent.
   */
  private static void checkSilentPeers(Run run, Peer peer, String name) {
    run.log("the connections pause, and " + peer + " deletes an unused id of " + name);
    run.network.pauseConnections(Duration.ofSeconds(5));
    boolean isReported = false;
    try {
      peer.database().collection(name).deleteOne(Filter.eq("_id", "unused"));
    } catch (PeerTimeoutException e) {
      isReported = true;
    }
    run.check(isReported, Invariant.CALL_RESULT, () -> peer + " takes silence for absence");
    run.network.settle();
  }
}
