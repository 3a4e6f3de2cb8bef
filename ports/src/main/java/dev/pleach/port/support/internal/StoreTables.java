package dev.pleach.port.support.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Reads heads, index rows and state records from a key-value store whose records are sorted by key
 * as unsigned bytes. The records have the following layout:
 *
 * <table> <caption>Records</caption>
 * <tr><th>table</th><th>key</th><th>value</th></tr>
 * <tr><td>heads</td><td>document id</td><td>digests of the heads, ascending, 32 bytes each, at
 * least one</td></tr>
 * <tr><td>indexes</td><td>name of the index ++ {@code 00} ++ key of the row</td><td>value</td></tr>
 * <tr><td>states</td><td>name, UTF-8</td><td>value</td></tr>
 * </table>
 *
 * @param <T> the type that identifies a table
 */
public final class StoreTables<T> implements HeadStore, IndexStore, StateStore {
  private static final int ID_BYTES = 32;
  private static final byte[] ALL = {};

  private final Records<T> records;
  private final T heads;
  private final T indexes;
  private final T states;

  /**
   * Reads raw records from the tables. In every method, {@code description} supplies the
   * description of a record for the exception that is thrown if the record cannot be read.
   *
   * @param <T> the type that identifies a table
   */
  public interface Records<T> {
    /** Returns the value of a record, or an empty optional if the record does not exist. */
    Optional<byte[]> get(T table, byte[] key, Supplier<String> description);

    /**
     * Counts the records from one key up to another, or returns empty if a scan must count the
     * records.
     */
    default OptionalLong count(T table, byte[] from, byte[] below, Supplier<String> description) {
      return OptionalLong.empty();
    }

    /**
     * Visits the records of a consistent snapshot whose keys begin with {@code prefix} and are not
     * less than {@code from}, in ascending order, until the visitor returns false.
     */
    void scan(
        T table,
        byte[] prefix,
        byte[] from,
        Supplier<String> description,
        BiPredicate<byte[], byte[]> visitor);

    /**
     * Visits the records of a consistent snapshot whose keys are less than {@code before}, in
     * descending order, until the visitor returns false or a key does not begin with {@code
     * prefix}. {@code before} must begin with the prefix.
     */
    void scanDown(
        T table,
        byte[] prefix,
        byte[] before,
        Supplier<String> description,
        BiPredicate<byte[], byte[]> visitor);
  }

  /** Creates a reader for the three given tables. */
  public StoreTables(Records<T> records, T heads, T indexes, T states) {
    this.records = records;
    this.heads = heads;
    this.indexes = indexes;
    this.states = states;
  }

  // ---- heads

  @Override
  public Frontier heads(DocumentId document) {
    return records
        .get(heads, document.bytes(), () -> "the heads of document " + document.hex())
        .map(value -> heads(document, value))
        .orElse(Frontier.EMPTY);
  }

  @Override
  public void forEach(BiConsumer<? super DocumentId, ? super Frontier> visitor) {
    records.scan(
        heads,
        ALL,
        ALL,
        () -> "the heads of a document",
        (key, value) -> {
          if (key.length != ID_BYTES) {
            throw new CorruptDataException(
                "heads are stored under a key of " + key.length + " bytes");
          }
          DocumentId document = DocumentId.of(key);
          visitor.accept(document, heads(document, value));
          return true;
        });
  }

  /**
   * Decodes the heads from the value of a record.
   *
   * @throws CorruptDataException if the value is not a valid list of heads
   */
  public static Frontier heads(DocumentId document, byte[] value) {
    if (value.length == 0 || value.length % ID_BYTES != 0) {
      throw new CorruptDataException(corruptHeadsMessage(document) + value.length + " bytes");
    }
    List<Cid> found = new ArrayList<>(value.length / ID_BYTES);
    for (int at = 0; at < value.length; at += ID_BYTES) {
      found.add(Cid.ofBlock(Digest.of(Arrays.copyOfRange(value, at, at + ID_BYTES))));
    }
    try {
      return new Frontier(found);
    } catch (IllegalArgumentException e) {
      throw new CorruptDataException(corruptHeadsMessage(document) + "not in order", e);
    }
  }

  private static String corruptHeadsMessage(DocumentId document) {
    return "the heads of document " + document.hex() + " are corrupt: ";
  }

  // ---- indexes

  /** Returns the key under which an index row is stored. */
  public static byte[] indexKey(String index, byte[] key) {
    byte[] name = index.getBytes(StandardCharsets.US_ASCII);
    byte[] full = Arrays.copyOf(name, name.length + 1 + key.length);
    System.arraycopy(key, 0, full, name.length + 1, key.length);
    return full;
  }

  @Override
  public Optional<byte[]> get(String index, byte[] key) {
    return records.get(indexes, indexKey(index, key), () -> "a row of index " + index);
  }

  @Override
  public void scan(
      String index,
      byte[] prefix,
      byte[] from,
      BiPredicate<? super byte[], ? super byte[]> visitor) {
    records.scan(
        indexes,
        indexKey(index, prefix),
        indexKey(index, from),
        () -> "a row of index " + index,
        rows(index, visitor));
  }

  @Override
  public void scanDown(
      String index, byte[] before, BiPredicate<? super byte[], ? super byte[]> visitor) {
    scanDown(index, ALL, before, visitor);
  }

  @Override
  public void scanDown(
      String index,
      byte[] prefix,
      byte[] before,
      BiPredicate<? super byte[], ? super byte[]> visitor) {
    records.scanDown(
        indexes,
        indexKey(index, prefix),
        indexKey(index, before),
        () -> "a row of index " + index,
        rows(index, visitor));
  }

  @Override
  public long count(String index, byte[] from, byte[] below) {
    OptionalLong count =
        records.count(
            indexes,
            indexKey(index, from),
            indexKey(index, below),
            () -> "a row of index " + index);
    return count.isPresent() ? count.getAsLong() : IndexStore.super.count(index, from, below);
  }

  private static BiPredicate<byte[], byte[]> rows(
      String index, BiPredicate<? super byte[], ? super byte[]> visitor) {
    int from = index.length() + 1;
    return (key, value) -> visitor.test(Arrays.copyOfRange(key, from, key.length), value);
  }

  // ---- states

  /** Returns the key under which a state record is stored. */
  public static byte[] stateKey(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public Optional<byte[]> get(String name) {
    return records.get(states, stateKey(name), () -> "state record " + name);
  }

  @Override
  public void forEach(String prefix, BiConsumer<? super String, ? super byte[]> visitor) {
    byte[] within = stateKey(prefix);
    records.scan(
        states,
        within,
        within,
        () -> "a state record",
        (key, value) -> {
          visitor.accept(new String(key, StandardCharsets.UTF_8), value);
          return true;
        });
  }

  // ---- blocks, which each store saves in its own format

  /**
   * Decodes a block and verifies its hash.
   *
   * @throws CorruptDataException if the bytes are not the block with the given CID
   */
  public static Block block(Cid cid, byte[] bytes) {
    Decoded<Block> decoded = Block.decode(bytes);
    if (decoded instanceof Decoded.Ok<Block> ok && ok.get().cid().equals(cid)) {
      return ok.get();
    }
    String reason = decoded.refusal().orElse("its bytes hash to a different CID");
    throw new CorruptDataException(
        "block " + cid + " is corrupt: " + reason + "; it must be fetched again from a peer");
  }
}
