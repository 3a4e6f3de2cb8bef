package dev.pleach.replica.internal.meeting;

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
import dev.pleach.replica.internal.store.StoreSchema;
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
 * Remembers over restarts where peers have answered, as state records named {@code known/} and the
 * peer's key: DAG-CBOR list of the time when it was last there (seconds since 1970) and a list of
 * addresses, the latest first. Who has not been there for the longest time makes way for others.
 * For the engine's lane alone.
 */
public final class AddressBook {
  private static final Logger LOG = LoggerFactory.getLogger(AddressBook.class);

  static final String RECORD = StoreSchema.Records.PEER_ADDRESSES;
  static final int PEERS_MAX = 128;
  static final int ADDRESSES_MAX = 4;

  /** A time is written again once it is so much older. */
  private static final long SECONDS_EXACT = 3_600;

  private static final int VALUE_BYTES_MAX = 32_768;

  private final Store store;
  private final WallClock clock;
  private final Map<PeerId, Entry> entries = new HashMap<>();

  /** Opens the book with what the store remembers. */
  public AddressBook(Store store, WallClock clock) {
    this.store = store;
    this.clock = clock;
    store
        .states()
        .forEach(
            RECORD,
            (name, value) ->
                read(name, value).ifPresent(entry -> entries.put(entry.peer(), known(entry))));
  }

  /** A clock that was ahead would keep old acquaintances in the place of new ones. */
  private Entry known(Entry entry) {
    return new Entry(entry.peer(), Math.min(entry.seconds(), now()), entry.addresses());
  }

  /**
   * A peer that has answered.
   *
   * @param seconds when it was last there
   * @param addresses where, the latest first
   */
  public record Entry(PeerId peer, long seconds, List<PeerAddress> addresses) {}

  /** Returns who has answered, the latest first. */
  public List<Entry> latest() {
    return entries.values().stream()
        .sorted(Comparator.comparing(Entry::seconds).reversed())
        .toList();
  }

  /** A peer has answered at an address. */
  public void answered(PeerId peer, PeerAddress address) {
    Entry old = entries.getOrDefault(peer, new Entry(peer, 0, List.of()));
    List<PeerAddress> addresses =
        Stream.concat(Stream.of(address), old.addresses().stream())
            .distinct()
            .limit(ADDRESSES_MAX)
            .toList();
    write(old, new Entry(peer, now(), addresses));
  }

  /** A peer was there until now. */
  public void seen(PeerId peer) {
    Optional.ofNullable(entries.get(peer))
        .ifPresent(old -> write(old, new Entry(peer, now(), old.addresses())));
  }

  /** Dials this peer no more. */
  public void forget(PeerId peer) {
    if (entries.remove(peer) != null) {
      commit(List.of(StateRecord.delete(name(peer))));
    }
  }

  private long now() {
    return clock.millis() / 1_000;
  }

  private void write(Entry old, Entry entry) {
    boolean isKnown =
        old.addresses().equals(entry.addresses())
            && Math.abs(entry.seconds() - old.seconds()) < SECONDS_EXACT;
    if (isKnown) {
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
      LOG.debug("cannot remember where peers are", e);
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
