package dev.pleach.testkit.tck;

import static dev.pleach.testkit.tck.Samples.ascii;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoredBlock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests rules S7 to S10 of the store contract, which specify the results of reads. */
@Timeout(300)
abstract class StoreReadRules extends ContractSuite {
  /** The location of the store for the current test. */
  @TempDir Path location;

  /** The store under test, which is empty before each test. */
  Store store;

  /**
   * Opens the store at a location.
   *
   * @param location a directory that is empty on the first call. A durable store has the same
   *     contents when the same directory is opened again. A store that does not use files may use
   *     the name of the directory as its identifier, or ignore the directory
   */
  protected abstract Store open(Path location);

  @BeforeEach
  void openStore() {
    store = open(location);
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  final void commitSuccessfully(Batch batch) {
    ContractAssertions.assertEqual(
        "the result of commit", new CommitResult.Committed(), store.commit(batch));
  }

  final void assertStoresBlock(String subject, SignedBlock block) {
    Optional<SignedBlock> stored = store.blocks().get(block.block().cid());
    ContractAssertions.assertTrue(stored.isPresent(), subject + " is missing");
    ContractAssertions.assertEqual(
        "the bytes of a " + subject, block.block().bytes(), stored.orElseThrow().block().bytes());
    ContractAssertions.assertEqual(
        "signature of a " + subject, block.signature(), stored.orElseThrow().signature());
  }

  final void forEachRow(String index, BiPredicate<byte[], byte[]> visitor) {
    store.indexes().scan(index, new byte[0], new byte[0], visitor);
  }

  final void assertRow(String index, byte[] key, Optional<byte[]> value) {
    ContractAssertions.assertEqual(
        "a row of index '" + index + "'", value, store.indexes().get(index, key));
  }

  final void assertState(String name, Optional<byte[]> value) {
    ContractAssertions.assertEqual("the value of a state record", value, store.states().get(name));
  }

  final void assertNoDocument() {
    store
        .heads()
        .forEach(
            (id, heads) -> ContractAssertions.assertTrue(false, id + " is visited, with " + heads));
  }

  @Test
  @DisplayName("S7: Looking up an absent CID returns an empty result")
  void required_s7_1_absentBlock_isEmptyAndNotContained() {
    Cid absent = Samples.block(1).block().cid();
    ContractAssertions.assertEqual(
        "get() for an absent block", Optional.empty(), store.blocks().get(absent));
    ContractAssertions.assertEqual(
        "contains() for an absent block", false, store.blocks().contains(absent));
  }

  @Test
  @DisplayName("S7: Looking up a CID that no block can have returns an empty result")
  void required_s7_2_cidThatNoBlockCanHave_returnsEmpty() {
    commitSuccessfully(Samples.blocks(Samples.block(1)));
    Cid raw = Cid.ofRaw(Samples.block(1).block().bytes());
    ContractAssertions.assertEqual("get() for " + raw, Optional.empty(), store.blocks().get(raw));
    ContractAssertions.assertEqual("contains() for " + raw, false, store.blocks().contains(raw));
  }

  @Test
  @DisplayName("S7: Blocks are returned unchanged, with their stored signature")
  void required_s7_3_blocksOfEverySize_areReturnedUnchanged() {
    for (int payloadBytes : new int[] {0, 1, 100, 65_536, Block.PAYLOAD_BYTES_MAX}) {
      SignedBlock block = Samples.chain(payloadBytes, Samples.document(1), 1, payloadBytes).get(0);
      commitSuccessfully(Samples.blocks(block));
      assertStoresBlock("block with a payload of " + payloadBytes + " bytes", block);
    }
  }

  @Test
  @DisplayName("S7: forEach visits each block once")
  void required_s7_4_forEach_visitsEveryBlockOnce() {
    List<SignedBlock> chain = Samples.chain(1, Samples.document(1), 200, 50);
    SignedBlock unsigned = Samples.unsigned(Samples.block(2));
    commitSuccessfully(new Batch(chain, List.of(), List.of(), List.of()));
    commitSuccessfully(Samples.blocks(unsigned));
    Map<Cid, StoredBlock> seen = new HashMap<>();
    store
        .blocks()
        .forEach(
            stored ->
                ContractAssertions.assertTrue(
                    seen.put(stored.cid(), stored) == null, stored.cid() + " is visited twice"));
    ContractAssertions.assertEqual("the number of blocks visited", 201, seen.size());
    for (SignedBlock block : chain) {
      assertStored(seen, block);
    }
    assertStored(seen, unsigned);
  }

  private static void assertStored(Map<Cid, StoredBlock> seen, SignedBlock block) {
    Cid cid = block.block().cid();
    Optional<StoredBlock> stored = Optional.ofNullable(seen.get(cid));
    ContractAssertions.assertTrue(stored.isPresent(), cid + " is not visited");
    ContractAssertions.assertEqual(
        "bytes of " + cid, block.block().bytes(), stored.orElseThrow().bytes());
    ContractAssertions.assertEqual(
        "signature of " + cid, block.signature(), stored.orElseThrow().signature());
  }

  @Test
  @DisplayName("S8: An absent document has no heads")
  void required_s8_1_absentDocument_hasNoHeads() {
    ContractAssertions.assertEqual(
        "the heads", Frontier.EMPTY, store.heads().heads(Samples.document(1)));
  }

  @Test
  @DisplayName("S8: forEach visits documents in the order of their ids")
  void required_s8_2_forEach_visitsDocumentsInTheOrderOfTheirIds() {
    Map<DocumentId, Frontier> expected = new HashMap<>();
    for (int i = 0; i < 100; i++) {
      SignedBlock block = Samples.block(i);
      commitSuccessfully(Samples.update(block, Frontier.EMPTY));
      expected.put(block.block().document(), Samples.frontier(block));
    }
    List<DocumentId> order = new ArrayList<>();
    store
        .heads()
        .forEach(
            (document, heads) -> {
              order.add(document);
              Frontier expectedHeads = expected.getOrDefault(document, Frontier.EMPTY);
              ContractAssertions.assertEqual("heads of " + document, expectedHeads, heads);
            });
    ContractAssertions.assertEqual(
        "documents visited", expected.keySet().stream().sorted().toList(), order);
  }

  @Test
  @DisplayName("S8: A frontier of up to 1,024 heads is returned unchanged")
  void required_s8_3_frontierOf1024Heads_isReturnedUnchanged() {
    Frontier wide =
        Frontier.of(
            IntStream.range(0, 1_024).mapToObj(i -> Cid.ofDagCbor(ascii("head " + i))).toList());
    commitSuccessfully(Samples.heads(new HeadMove(Samples.document(1), Frontier.EMPTY, wide)));
    Frontier stored = store.heads().heads(Samples.document(1));
    ContractAssertions.assertEqual(
        "the number of heads", wide.heads().size(), stored.heads().size());
    ContractAssertions.assertEqual("the heads", wide, stored);
  }

  @Test
  @DisplayName("S3: Setting the heads to the empty frontier removes the document")
  void required_s3_5_headsSetToEmpty_documentIsRemoved() {
    SignedBlock block = Samples.block(1);
    commitSuccessfully(Samples.update(block, Frontier.EMPTY));
    commitSuccessfully(
        Samples.heads(
            new HeadMove(block.block().document(), Samples.frontier(block), Frontier.EMPTY)));
    ContractAssertions.assertEqual(
        "heads", Frontier.EMPTY, store.heads().heads(block.block().document()));
    assertNoDocument();
  }

  @Test
  @DisplayName("S9: An index is a map from byte string to byte string in unsigned order")
  void required_s9_1_rows_areVisitedInUnsignedOrderOfTheirKeys() {
    byte[][] keys = {{}, {0}, {0, 0}, {0, 1}, {1}, {0x7f}, {(byte) 0x80}, {(byte) 0xff}};
    for (int i = keys.length - 1; i >= 0; i--) {
      commitSuccessfully(Samples.rows(IndexRow.put("order", keys[i], new byte[] {(byte) i})));
    }
    ContractAssertions.assertEqual(
        "a scan", List.of(keys), scan("order", new byte[0], new byte[0], 100));
  }

  @Test
  @DisplayName("S9: A scan visits only the keys with its prefix, beginning at its start key")
  void required_s9_2_scan_respectsPrefixAndStartKey() {
    commitSuccessfully(
        Samples.rows(
            row("a"), row("b"), row("ba"), row("bb"), row("bbb"), row("bc"), row("c"), row("ca")));
    assertScan("b", "", 100, "b", "ba", "bb", "bbb", "bc");
    assertScan("b", "b", 100, "b", "ba", "bb", "bbb", "bc");
    assertScan("b", "bb", 100, "bb", "bbb", "bc");
    assertScan("b", "bba", 100, "bbb", "bc");
    assertScan("b", "c", 100);
    assertScan("", "bc", 100, "bc", "c", "ca");
    assertScan("d", "", 100);
  }

  @Test
  @DisplayName("S9: A scan visits only the keys with its prefix, beginning at its start key")
  void required_s9_3_scan_prefixOfMaximalBytes_staysWithinPrefix() {
    byte[] prefix = {(byte) 0xff, (byte) 0xff};
    byte[] key = {(byte) 0xff, (byte) 0xff, 7};
    commitSuccessfully(
        Samples.rows(
            IndexRow.put("high", key, ascii("in")),
            IndexRow.put("high", new byte[] {(byte) 0xff, (byte) 0xfe}, ascii("out")),
            IndexRow.put("higher", prefix, ascii("other index"))));
    ContractAssertions.assertEqual(
        "a scan of prefix ffff", List.of(key), scan("high", prefix, prefix, 100));
  }

  @Test
  @DisplayName("S9: A reverse scan visits the keys in descending order")
  void required_s9_10_scanDown_beginsBeforeAKey() {
    commitSuccessfully(
        Samples.rows(
            row("a"), row("b"), row("ba"), row("c"), IndexRow.put("row", ascii("b"), ascii("x"))));
    assertScanDown("zz", 100, "c", "ba", "b", "a");
    assertScanDown("ba", 100, "b", "a");
    assertScanDown("bb", 2, "ba", "b");
    assertScanDown("a", 100);
    List<String> seen = new ArrayList<>();
    store
        .indexes()
        .scanDown(
            "rows",
            ascii("b"),
            ascii("bb"),
            (key, _) -> seen.add(new String(key, StandardCharsets.US_ASCII)));
    ContractAssertions.assertEqual(
        "reverse scan of prefix 'b' before 'bb'", List.of("ba", "b"), seen);
  }

  @Test
  @DisplayName("S9: A count includes its first key, and excludes its end")
  void required_s9_count_coversAHalfOpenRange() {
    commitSuccessfully(
        Samples.rows(
            row("a"), row("b"), row("ba"), row("c"), IndexRow.put("row", ascii("b"), ascii("x"))));
    ContractAssertions.assertEqual(
        "count from 'b' to 'c'", 2L, store.indexes().count("rows", ascii("b"), ascii("c")));
    ContractAssertions.assertEqual(
        "count from 'c' to 'b'", 0L, store.indexes().count("rows", ascii("c"), ascii("b")));
  }

  private void assertScanDown(String before, int rowsMax, String... keys) {
    List<String> seen = new ArrayList<>();
    store
        .indexes()
        .scanDown(
            "rows",
            ascii(before),
            (key, _) -> {
              seen.add(new String(key, StandardCharsets.US_ASCII));
              return seen.size() < rowsMax;
            });
    ContractAssertions.assertEqual("reverse scan before '" + before + "'", List.of(keys), seen);
  }

  @Test
  @DisplayName("S9: A scan stops when the visitor returns false")
  void required_s9_4_visitorReturnsFalse_scanStops() {
    commitSuccessfully(Samples.rows(row("a"), row("b"), row("c"), row("d")));
    assertScan("", "", 2, "a", "b");
  }

  @Test
  @DisplayName("S9: Indexes are independent of each other")
  void required_s9_5_indexes_areIndependent() {
    commitSuccessfully(
        Samples.rows(
            IndexRow.put("a", ascii("k"), ascii("1")),
            IndexRow.put("a-b", ascii("k"), ascii("2")),
            IndexRow.put("a0", ascii("k"), ascii("3"))));
    commitSuccessfully(Samples.rows(IndexRow.delete("a-b", ascii("k"))));
    assertRow("a", ascii("k"), Optional.of(ascii("1")));
    assertRow("a-b", ascii("k"), Optional.empty());
    assertRow("a0", ascii("k"), Optional.of(ascii("3")));
    ContractAssertions.assertEqual(
        "scan of a", List.of(ascii("k")), scan("a", new byte[0], new byte[0], 100));
  }

  @Test
  @DisplayName("S9: If a batch has two rows for one key, the later row wins")
  void required_s9_6_twoRowsForOneKeyInABatch_laterRowWins() {
    commitSuccessfully(
        Samples.rows(
            IndexRow.put("x", ascii("put last"), ascii("1")),
            IndexRow.delete("x", ascii("put last")),
            IndexRow.put("x", ascii("put last"), ascii("2")),
            IndexRow.put("x", ascii("deleted last"), ascii("3")),
            IndexRow.delete("x", ascii("deleted last"))));
    assertRow("x", ascii("put last"), Optional.of(ascii("2")));
    assertRow("x", ascii("deleted last"), Optional.empty());
  }

  @Test
  @DisplayName("S9: An empty key and an empty value are stored like any other")
  void required_s9_7_emptyKeyAndValue_areStored() {
    commitSuccessfully(Samples.rows(IndexRow.put("x", new byte[0], new byte[0])));
    assertRow("x", new byte[0], Optional.of(new byte[0]));
    assertRow("x", new byte[] {0}, Optional.empty());
  }

  @Test
  @DisplayName("S9: Keys have up to 1,024 bytes, values up to 65,536")
  void required_s9_8_longestKeyAndValue_areReturnedUnchanged() {
    byte[] key = Samples.randomBytes(1, IndexRow.KEY_BYTES_MAX);
    byte[] value = Samples.randomBytes(2, IndexRow.VALUE_BYTES_MAX);
    commitSuccessfully(Samples.rows(IndexRow.put("x".repeat(32), key, value)));
    assertRow("x".repeat(32), key, Optional.of(value));
  }

  @Test
  @DisplayName("S9: The caller may modify the returned arrays")
  void required_s9_9_returnedArraysAreModified_storeIsUnchanged() {
    commitSuccessfully(Samples.rows(IndexRow.put("x", ascii("k"), ascii("value"))));
    store.indexes().get("x", ascii("k")).orElseThrow()[0] = 0;
    forEachRow(
        "x",
        (key, value) -> {
          key[0] = 0;
          value[0] = 0;
          return true;
        });
    assertRow("x", ascii("k"), Optional.of(ascii("value")));
    commitSuccessfully(Batch.ofStates(List.of(StateRecord.put("s", ascii("value")))));
    store.states().get("s").orElseThrow()[0] = 0;
    assertState("s", Optional.of(ascii("value")));
  }

  @Test
  @DisplayName("S10: State records are put, replaced and deleted by name")
  void required_s10_1_stateRecords_arePutReplacedAndDeleted() {
    assertState("name", Optional.empty());
    commitSuccessfully(Batch.ofStates(List.of(StateRecord.put("name", ascii("1")))));
    assertState("name", Optional.of(ascii("1")));
    commitSuccessfully(
        Batch.ofStates(
            List.of(StateRecord.put("name", ascii("2")), StateRecord.put("name", ascii("3")))));
    assertState("name", Optional.of(ascii("3")));
    commitSuccessfully(
        Batch.ofStates(List.of(StateRecord.delete("name"), StateRecord.delete("no name"))));
    assertState("name", Optional.empty());
  }

  @Test
  @DisplayName("S10: forEach visits state records in the order of the names' UTF-8 bytes")
  void required_s10_2_forEach_visitsPrefixInUtf8Order() {
    // U+FFFD sorts before U+1F33F in UTF-8 and after it in UTF-16.
    List<String> names = List.of("p", "p/a", "p/b", "p/ß", "p/\uFFFD", "p/\uD83C\uDF3F");
    List<StateRecord> records = new ArrayList<>();
    names.forEach(name -> records.add(0, StateRecord.put(name, ascii("v"))));
    records.add(StateRecord.put("o", ascii("v")));
    records.add(StateRecord.put("q", ascii("v")));
    commitSuccessfully(Batch.ofStates(records));
    List<String> seen = new ArrayList<>();
    store.states().forEach("p", (name, _) -> seen.add(name));
    ContractAssertions.assertEqual("the names with prefix p", names, seen);
  }

  @Test
  @DisplayName("S10: Names have up to 512 characters, values up to 1 MiB")
  void required_s10_3_longestRecord_isReturnedUnchanged() {
    String name = "\uFFFD".repeat(StateRecord.NAME_CHARS_MAX);
    byte[] value = Samples.randomBytes(3, StateRecord.VALUE_BYTES_MAX);
    commitSuccessfully(Batch.ofStates(List.of(StateRecord.put(name, value))));
    assertState(name, Optional.of(value));
  }

  private static IndexRow row(String key) {
    return IndexRow.put("rows", ascii(key), ascii("value of " + key));
  }

  private void assertScan(String prefix, String from, int rowsMax, String... keys) {
    List<String> seen =
        scan("rows", ascii(prefix), ascii(from), rowsMax).stream()
            .map(key -> new String(key, StandardCharsets.US_ASCII))
            .toList();
    String limitNote = rowsMax < 100 ? ", limited to " + rowsMax : "";
    ContractAssertions.assertEqual(
        "scan of prefix '" + prefix + "' from '" + from + "'" + limitNote, List.of(keys), seen);
  }

  private List<byte[]> scan(String index, byte[] prefix, byte[] from, int rowsMax) {
    List<byte[]> keys = new ArrayList<>();
    store
        .indexes()
        .scan(
            index,
            prefix,
            from,
            (key, _) -> {
              keys.add(key);
              return keys.size() < rowsMax;
            });
    return keys;
  }
}
