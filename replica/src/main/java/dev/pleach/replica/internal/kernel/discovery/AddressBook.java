package dev.pleach.replica.internal.kernel.discovery;

import dev.pleach.dag.Hex;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the addresses at which peers have answered. Each peer has a state record named {@code
 * known/} and the peer's key. The record is a DAG-CBOR list of the time when the peer was last seen
 * (seconds since 1970) and a list of addresses, most recent first. If the book is full, the peer
 * that was seen least recently is evicted. Must be used only on the engine thread.
 */
public final class AddressBook {
  private static final Logger LOG = LoggerFactory.getLogger(AddressBook.class);

  static final String RECORD = StoreSchema.Records.PEER_ADDRESSES;
  static final int PEERS_MAX = 128;
  static final int ADDRESSES_MAX = 4;

  /** The minimum change of the last-seen time, in seconds, for which a record is written again. */
  private static final long TIME_RESOLUTION_SECONDS = 3_600;

  private static final int VALUE_BYTES_MAX = 32_768;

  private final Store store;
  private final WallClock clock;
  private final Map<PeerId, Entry> entries = new HashMap<>();

  /** Loads the address book from the store. */
  public AddressBook(Store store, WallClock clock) {
    this.store = store;
    this.clock = clock;
    store
        .states()
        .forEach(
            RECORD,
            (name, value) ->
                read(name, value).ifPresent(entry -> entries.put(entry.peer(), clampTime(entry))));
  }

  /**
   * Limits the time of an entry to the present. Entries from a clock that was ahead would otherwise
   * displace newer peers.
   */
  private Entry clampTime(Entry entry) {
    return new Entry(entry.peer(), Math.min(entry.seconds(), now()), entry.addresses());
  }

  /**
   * A peer that has answered a dial.
   *
   * @param seconds the time when the peer was last seen
   * @param addresses the peer's addresses, most recent first
   */
  public record Entry(PeerId peer, long seconds, List<PeerAddress> addresses) {}

  /** Returns all entries, the most recently seen peer first. */
  public List<Entry> latest() {
    return entries.values().stream()
        .sorted(Comparator.comparing(Entry::seconds).reversed())
        .toList();
  }

  /** Records that a peer has answered at an address. */
  public void recordAddress(PeerId peer, PeerAddress address) {
    Entry old = entries.getOrDefault(peer, new Entry(peer, 0, List.of()));
    List<PeerAddress> addresses =
        Stream.concat(Stream.of(address), old.addresses().stream())
            .distinct()
            .limit(ADDRESSES_MAX)
            .toList();
    write(old, new Entry(peer, now(), addresses));
  }

  /** Records that a peer was connected until now. */
  public void recordSeen(PeerId peer) {
    Optional.ofNullable(entries.get(peer))
        .ifPresent(old -> write(old, new Entry(peer, now(), old.addresses())));
  }

  /** Removes a peer, so that it is no longer dialled. */
  public void remove(PeerId peer) {
    if (entries.remove(peer) != null) {
      commit(List.of(StateRecord.delete(name(peer))));
    }
  }

  private long now() {
    return clock.millis() / 1_000;
  }

  private void write(Entry old, Entry entry) {
    boolean isUnchanged =
        old.addresses().equals(entry.addresses())
            && Math.abs(entry.seconds() - old.seconds()) < TIME_RESOLUTION_SECONDS;
    if (isUnchanged) {
      return;
    }
    List<StateRecord> records = new ArrayList<>();
    if (!entries.containsKey(entry.peer()) && entries.size() == PEERS_MAX) {
      PeerId last = latest().get(PEERS_MAX - 1).peer();
      entries.remove(last);
      records.add(StateRecord.delete(name(last)));
    }
    entries.put(entry.peer(), entry);
    records.add(StateRecord.put(name(entry.peer()), encode(entry)));
    commit(records);
  }

  private void commit(List<StateRecord> records) {
    try {
      store.commit(Batch.ofStates(records));
    } catch (StoreException e) {
      LOG.debug("cannot store the addresses of peers", e);
    }
  }

  private static String name(PeerId peer) {
    return RECORD + peer.key().hex();
  }

  private static byte[] encode(Entry entry) {
    return CborWriter.write(
        256,
        writer -> {
          writer.startList(2).int64(entry.seconds()).startList(entry.addresses().size());
          entry.addresses().forEach(address -> writer.text(address.text()));
          writer.endList().endList();
        });
  }

  private static Optional<Entry> read(String name, byte[] value) {
    PeerId peer = new PeerId(PublicKey.of(Hex.parse(name.substring(RECORD.length()))));
    return DagCbor.decodeLenient(value, VALUE_BYTES_MAX, reader -> read(peer, reader)).value();
  }

  private static Entry read(PeerId peer, CborReader reader) {
    reader.startList();
    long seconds = reader.int64("time", 0, Long.MAX_VALUE);
    List<PeerAddress> addresses = new ArrayList<>();
    reader.startList();
    while (!reader.atEnd()) {
      addresses.add(new PeerAddress(reader.text("address", PeerAddress.CHARS_MAX)));
    }
    reader.endList();
    reader.endList();
    return new Entry(peer, seconds, addresses);
  }
}
