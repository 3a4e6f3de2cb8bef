package dev.pleach.verification.fuzz;

import dev.pleach.adapter.file.KeyFileDecoder;
import dev.pleach.adapter.libp2p.WireDecoders;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.internal.SyncDecoders;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.mvds.internal.FuzzedMember;
import dev.pleach.replica.internal.kernel.ingest.FuzzedPeer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The fuzz targets, which are the decoders and protocols that process untrusted bytes. For any
 * input, a target must either reject the input with its documented error type, or produce a value
 * that satisfies an invariant. Any other outcome is a bug.
 */
enum FuzzTarget {
  DAG_CBOR(FuzzTarget::dagCbor, FuzzTarget::sampleValues),
  CID(
      FuzzTarget::cid,
      () -> List.of(Cid.ofRaw(new byte[1]).bytes(), utf8(Cid.ofRaw(new byte[1]).toString()))),
  BLOCK(FuzzTarget::block, () -> List.of(sampleBlock().bytes())),
  PAYLOAD(
      FuzzTarget::payload,
      () -> hex("0101000161", "00020102", "00000301010140c0030100", "0001030000")),
  MEMBERS(FuzzedMemberLog::entry, FuzzedMemberLog::entries),
  FRAME(
      SyncDecoders::frames, () -> hex("0500830407020702000083040702", "0402010083", "0302010101")),
  MESSAGE(SyncDecoders::message, () -> hex("83040702", "84040702a0", "821840f6", "84181900f5f6")),
  PACK(SyncDecoders::pack, SyncDecoders::packs),
  CAR(ArchiveDecoders::car, ArchiveDecoders::samples),
  MULTIADDR(
      WireDecoders::multiaddr,
      () ->
          List.of(
              utf8("/ip4/127.0.0.1/tcp/4001"),
              utf8("/dns4/example.org/tcp/443/wss/p2p-circuit"),
              HexFormat.of().parseHex("047f000001060fa1"))),
  MULTISTREAM(
      WireDecoders::multistream,
      () -> List.of(utf8("\u0000?\u0013/multistream/1.0.0\n\u0007/noise\n"))),
  NOISE(
      WireDecoders::noise,
      () -> hex("01200020" + "09".repeat(32), "00" + "7f0020" + "09".repeat(32))),
  YAMUX(
      WireDecoders::yamux,
      () -> hex("000b000000010000000100000000" + "05" + "0b" + "0001000100000001" + "00000000")),
  IDENTIFY(
      WireDecoders::identify, () -> hex("2a0c2f697066732f302e312e302f", "1a0a2f69642f312e302e30")),
  PREFIXED(WireDecoders::prefixed, () -> hex("0141", "8001", "05")),
  KEY_FILE(KeyFileDecoder::read, () -> List.of(KeyFileDecoder.seed())),
  MVDS(FuzzedMember::receive, FuzzedMember::payloads),
  QUERY(FuzzTarget::query, FuzzTarget::queries),
  DOCUMENT_EXCHANGE(FuzzedPeer::documents, FuzzTarget::streams),
  SCOPE_EXCHANGE(FuzzedPeer::scopes, FuzzTarget::streams);

  private static final Document SAMPLE =
      Document.parse("{\"_id\":\"a\",\"n\":1,\"l\":[1,2,{\"x\":\"y\"}],\"s\":\"text\"}");

  private final Consumer<byte[]> action;
  private final Supplier<List<byte[]>> seeds;

  FuzzTarget(Consumer<byte[]> action, Supplier<List<byte[]>> seeds) {
    this.action = action;
    this.seeds = seeds;
  }

  /** Runs the target on one input. Returns normally if no invariant is violated. */
  void run(byte[] data) {
    action.accept(data);
  }

  /** Returns the seed inputs. */
  List<byte[]> seeds() {
    return seeds.get();
  }

  // ---- core formats ----

  private static void dagCbor(byte[] data) {
    Decoded<Value> read = DagCbor.decode(data, 1 << 20);
    Decoded<Value> open =
        DagCbor.decodeOpen(data, 1 << 20, DagCbor.NESTING_MAX, r -> r.value(DagCbor.NESTING_MAX));
    require(open.value().equals(read.value()), "the two decoders return different values");
    read.value()
        .ifPresent(
            v -> require(Arrays.equals(DagCbor.encode(v), data), "the value does not round-trip"));
  }

  private static void cid(byte[] data) {
    try {
      Cid cid = Cid.of(data);
      require(Cid.parse(cid.toString()).equals(cid), "the CID does not round-trip as a string");
    } catch (IllegalArgumentException e) {
      // The expected exception for invalid input.
    }
    try {
      Cid cid = Cid.parse(new String(data, StandardCharsets.UTF_8));
      require(Cid.of(cid.bytes()).equals(cid), "the CID does not round-trip as bytes");
    } catch (IllegalArgumentException e) {
      // The expected exception for invalid input.
    }
  }

  private static void block(byte[] data) {
    Block.decode(data)
        .value()
        .ifPresent(
            block -> {
              require(Arrays.equals(block.bytes(), data), "the block does not round-trip");
              require(
                  Arrays.equals(Block.of(block.fields()).bytes(), data),
                  "the block is not canonical");
            });
  }

  private static void payload(byte[] data) {
    ByteSource in = new ByteSource(data);
    int ops = in.below(4) == 0 ? 256 * in.below(256) + in.below(256) : in.below(16);
    byte[] bytes = in.rest();
    Payload.decode(bytes, ops)
        .value()
        .ifPresent(
            payload ->
                require(Arrays.equals(payload.bytes(), bytes), "the payload does not round-trip"));
  }

  // ---- queries ----

  private static void query(byte[] data) {
    String json = new String(data, StandardCharsets.UTF_8);
    allowRejection(
        () -> {
          Document document = Document.parse(json);
          require(
              Document.parse(document.toString()).equals(document),
              "the document does not round-trip");
        });
    allowRejection(
        () ->
            require(
                !Filter.parse(Document.parse(json)).toString().isEmpty(),
                "the filter has an empty string form"));
    allowRejection(
        () -> {
          boolean _ = Filter.parse(Document.parse(json)).matches(SAMPLE);
        });
    allowRejection(
        () -> {
          Update _ = Update.parse(Document.parse(json));
        });
    allowRejection(
        () -> {
          Sort _ = Sort.parse(json);
        });
  }

  private static void allowRejection(Runnable action) {
    try {
      action.run();
    } catch (InvalidJsonException | InvalidQueryException | InvalidDocumentException e) {
      require(e.getMessage() != null, "a rejection has no reason");
    }
  }

  // ---- seeds ----

  private static List<byte[]> sampleValues() {
    return List.of(
        DagCbor.encode(Value.of(Map.of("a", Value.of(1), "bb", Value.of(List.of(Value.NULL))))),
        DagCbor.encode(Value.of(Cid.ofRaw(new byte[1]))),
        DagCbor.encode(Value.of(-1.5)),
        DagCbor.encode(Value.of("äöü")));
  }

  private static Block sampleBlock() {
    AuthorId author = AuthorId.of(Digest.sha256(new byte[1]).bytes());
    DocumentId document = DocumentId.of(Digest.sha256(new byte[2]).bytes());
    return Block.append(author, document, Optional.empty(), List.of(), 1, new byte[] {1, 0, 97});
  }

  private static List<byte[]> queries() {
    return List.of(
        utf8(
            "{\"n\":{\"$gt\":1,\"$in\":[1,2]},\"$or\":[{\"s\":{\"$regex\":\"a+\"}},{\"l.x\":\"y\"}]}"),
        utf8(
            "{\"$set\":{\"a.b\":[1,2.5,null]},\"$inc\":{\"n\":1},\"$push\":{\"l\":{\"$each\":[1],\"$slice\":2}}}"),
        utf8("{\"n\":1,\"s\":-1}"),
        utf8("{\"_id\":{\"$bytes\":\"AA==\"},\"x\":1e308,\"y\":-9223372036854775808}"));
  }

  private static List<byte[]> streams() {
    byte[] mixed = new byte[600];
    for (int i = 0; i < mixed.length; i++) {
      mixed[i] = (byte) (i * 37 + i / 7);
    }
    return List.of(new byte[] {1}, new byte[] {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, mixed);
  }

  private static List<byte[]> hex(String... digits) {
    return Arrays.stream(digits).map(HexFormat.of()::parseHex).toList();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
