package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Stores the relay that the application has set and the relays of each database's invites, and
 * passes the relays to the transports. Must be used only on the engine thread.
 */
public final class RelaySettings {

  /** The maximum number of relays in use. Each relay costs one permanent connection. */
  private static final int RELAYS_MAX = 4;

  private static final String DEVICE = StoreSchema.RELAYS + "device";

  /** The content of one state record. A later record has a higher sequence number. */
  private record Entry(long sequence, List<RelayAddress> relays) {}

  private final Store store;
  private final List<Transport> transports;
  private final Map<String, Entry> entries = new HashMap<>();
  private List<RelayAddress> active = List.of();

  public RelaySettings(Store store, List<Transport> transports) {
    this.store = store;
    this.transports = transports;
  }

  /**
   * Loads the stored relays, and returns true if there are any. The opening thread calls this
   * method before any other method.
   */
  public boolean load() {
    store
        .states()
        .forEach(StoreSchema.RELAYS, (name, value) -> entries.put(name, decode(name, value)));
    return !entries.isEmpty();
  }

  /** Returns the relays in use, with the application's relay first. */
  public List<RelayAddress> active() {
    return active;
  }

  /** Replaces the application's relay. */
  public void set(RelayAddress relay) {

    write(DEVICE, List.of(relay));
  }

  /** Adds the relays of an invite to the relays of the invite's database. */
  public void addFrom(Invite invite) {
    String name = recordName(invite.database());
    Stream<RelayAddress> added =
        invite.peers().stream().flatMap(entry -> InviteRelays.relayOf(entry).stream());
    write(name, select(tokensFirst(Stream.concat(added, stored(name).stream()))));
  }

  /** Removes the relays of a database's invites. */
  void remove(DatabaseId database) {
    write(recordName(database), List.of());
  }

  /** Removes all relays. */
  public void clear() {
    List.copyOf(entries.keySet()).forEach(name -> write(name, List.of()));
  }

  /** Returns the relays that the invites of a database have named. */
  List<RelayAddress> receivedFor(DatabaseId database) {
    return stored(recordName(database));
  }

  /** Returns the relays whose tokens an invite to a database may contain. */
  public List<RelayAddress> sharedWith(DatabaseId database) {
    return select(Stream.concat(stored(DEVICE).stream(), receivedFor(database).stream()));
  }

  private static String recordName(DatabaseId database) {
    return StoreSchema.RELAYS + MetadataRecords.hash(database);
  }

  private List<RelayAddress> stored(String name) {
    Entry entry = entries.get(name);
    return entry == null ? List.of() : entry.relays();
  }

  private void write(String name, List<RelayAddress> relays) {
    if (relays.equals(stored(name))) {
      return;
    }
    if (relays.isEmpty()) {
      store.commit(Batch.ofStates(List.of(StateRecord.delete(name))));
      entries.remove(name);
    } else {
      long last = entries.values().stream().mapToLong(Entry::sequence).max().orElse(0);
      Entry entry = new Entry(last + 1, relays);
      store.commit(Batch.ofStates(List.of(StateRecord.put(name, encode(entry)))));
      entries.put(name, entry);
    }
    updateTransports();
  }

  /**
   * Passes the relays to the transports. The application's relay comes first, so that no invite can
   * replace its address or token.
   */
  public void updateTransports() {
    Stream<RelayAddress> newestFirst =
        entries.values().stream()
            .sorted(Comparator.comparingLong(entry -> -entry.sequence()))
            .flatMap(entry -> entry.relays().stream());
    List<RelayAddress> selected =
        select(
            Stream.concat(stored(DEVICE).stream(), tokensFirst(newestFirst)).filter(this::canUse));
    if (!selected.equals(active)) {
      active = selected;
      transports.forEach(transport -> transport.setRelays(selected));
    }
  }

  private boolean canUse(RelayAddress relay) {
    return transports.stream()
        .anyMatch(
            transport ->
                transport.canDial(relay.address()) && !transport.self().equals(relay.peer()));
  }

  private static Stream<RelayAddress> tokensFirst(Stream<RelayAddress> relays) {
    return relays.sorted(Comparator.comparing(relay -> relay.token().isEmpty()));
  }

  /** Returns the first address of each relay, up to the limit. */
  private static List<RelayAddress> select(Stream<RelayAddress> candidates) {
    Map<PeerId, RelayAddress> byPeer = new LinkedHashMap<>();
    candidates.forEach(relay -> byPeer.putIfAbsent(relay.peer(), relay));
    return byPeer.values().stream().limit(RELAYS_MAX).toList();
  }

  private static byte[] encode(Entry entry) {
    List<Value> items = new ArrayList<>();
    items.add(Value.of(entry.sequence()));
    entry.relays().forEach(relay -> items.add(Value.of(relay.text())));
    return DagCbor.encode(Value.of(items));
  }

  private static Entry decode(String name, byte[] value) {
    List<Value> items = MetadataRecords.decodeList(name, value);
    return new Entry(
        ((Value.Int) items.get(0)).big().longValue(),
        items.stream()
            .skip(1)
            .map(item -> RelayAddress.parse(((Value.Text) item).value()))
            .toList());
  }
}
