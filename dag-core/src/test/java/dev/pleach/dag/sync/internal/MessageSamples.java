package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SymbolStream;
import dev.pleach.dag.sync.internal.exchange.TipAdvertiser;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.pack.PackContent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Provides one message of each type with fixed contents, for golden files and mutation tests. */
public final class MessageSamples {
  static final SigningKey KEY = TestReplica.keyOf("golden");
  static final TestReplica.TestScope SCOPE =
      new TestReplica.TestScope(TestReplica.secretOf("golden"));
  public static final DocumentName NAME = SCOPE.name("golden");
  public static final DocumentId DOC = NAME.documentId();
  public static final List<SignedBlock> CHAIN = chain(3);

  private MessageSamples() {}

  static Message.ScopeClaim masked(ScopeSecret secret, Message.ScopeClaim claim) {
    ByteBuffer mask = ByteBuffer.wrap(secret.claimMask(claim.tag().bytes()));
    Sum128 digest =
        new Sum128(claim.digest().high() ^ mask.getLong(), claim.digest().low() ^ mask.getLong());
    return new Message.ScopeClaim(
        claim.tag(), claim.documents() ^ Integer.toUnsignedLong(mask.getInt()), digest);
  }

  private static List<SignedBlock> chain(int length) {
    List<SignedBlock> chain = new ArrayList<>();
    Optional<Block> back = Optional.empty();
    for (int i = 0; i < length; i++) {
      Block block =
          Block.append(
              AuthorId.of(KEY.publicKey()), DOC, back, List.of(), 1, new byte[] {(byte) i});
      chain.add(SignedBlock.sign(block, KEY));
      back = Optional.of(block);
    }
    return chain;
  }

  static Heads heads(int count) {
    List<dev.pleach.dag.Cid> cids =
        CHAIN.stream().limit(count).map(signed -> signed.block().cid()).toList();
    return Heads.of(dev.pleach.dag.block.Frontier.of(cids));
  }

  static PackedItems tips(int count) {
    List<TipItem> tips = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      tips.add(new TipItem(0x1111_0000L + i, i, 0x2222_0000L + i));
    }
    return PackedItems.ofTips(tips);
  }

  static PackedItems names(long... names) {
    return PackedItems.ofNames(java.util.Arrays.stream(names).boxed().toList());
  }

  static PackedItems docs(int count, long step) {
    java.nio.ByteBuffer out = java.nio.ByteBuffer.allocate(count * PackedItems.DOC_BYTES);
    for (int i = 0; i < count; i++) {
      out.putLong(i * step).putLong(0x3333L + i);
    }
    return PackedItems.of(PackedItems.DOC_BYTES, out.array());
  }

  static Message.Intro intro() {
    PackedItems idHash = PackedItems.of(PackedItems.DIGEST_BYTES, NAME.idHash().bytes());
    return new Message.Intro(0x4444_0001L, 3, idHash);
  }

  /** Encodes blocks in the plain encoding, with the signature of the last block. */
  static PackBody plain(List<SignedBlock> blocks) {
    Column body = new Column();
    for (SignedBlock signed : blocks) {
      body.putNumber(signed.block().length());
      body.put(signed.block().bytes());
    }
    Column signatures = new Column();
    signatures.putNumber(blocks.size() - 1L);
    signatures.put(blocks.get(blocks.size() - 1).signature().orElseThrow().bytes());
    return new PackBody(Message.ENC_PLAIN, 0, body.toBytes(), signatures.toBytes());
  }

  /** Encodes blocks in the compact encoding, with the signature of the last block. */
  public static PackBody compact(List<SignedBlock> blocks) {
    PackContent records = new PackContent();
    boolean[] isSigned = new boolean[blocks.size()];
    isSigned[blocks.size() - 1] = true;
    blocks.forEach(block -> assertThat(records.tryAdd(block, Long.MAX_VALUE)).isTrue());
    return records.toBody(isSigned);
  }

  /** Returns the encoded symbols of a sketch of the given number of tips. */
  static byte[] symbols(int tips, int count) {
    List<TipItem> items = new ArrayList<>();
    for (int i = 0; i < tips; i++) {
      items.add(tips(tips).tip(i));
    }
    SketchKey key = SketchKey.of(new Sum128(1, 2).bytes());
    return new SymbolStream(SketchKind.TIPS, key, TipAdvertiser.items(items))
        .next(count)
        .bytes(tips);
  }

  static Map<String, Message> all() {
    PackedItems noNames = PackedItems.none(8);
    PackedItems digests = heads(2).digests();
    byte[] body = plain(CHAIN).body();
    byte[] sigs = plain(CHAIN).signatures();
    byte[] compact = compact(CHAIN).body();
    Optional<DocumentId> noDoc = Optional.empty();
    List<Message.ScopeClaim> claims =
        List.of(
            new Message.ScopeClaim(new Sum128(1, 2), 3, new Sum128(4, 5)),
            new Message.ScopeClaim(new Sum128(-1, -2), 1_000_000, new Sum128(6, 7)));
    Message.DocOpen open =
        new Message.DocOpen(5, DOC, heads(2), 300, new OpenBody.Listed(true, tips(2)));
    Message.Pack pack = new Message.Pack(5, noDoc, Optional.empty(), 0, true, 0, 0, body, sigs);
    Message.Pack introduced =
        new Message.Pack(0, Optional.of(DOC), Optional.of(intro()), 1, false, 0, 0, body, sigs);
    ScopeItems plain = new ScopeItems(Optional.empty(), docs(3, 1L << 60));
    ScopeItems grouped = new ScopeItems(Optional.of(0), docs(6, 1L << 47));
    PackedItems entries = PackedItems.of(12, new byte[] {0, 0, 0, 7, 1, 2, 3, 4, 5, 6, 7, 8});
    Map<String, Message> all = new LinkedHashMap<>();
    all.put("HELLO", new Message.Hello(0, 65_536, 1 << 20, new Sum128(8, 9), claims));
    all.put("DIGEST", new Message.ScopeDigests(0, claims.subList(0, 1)));
    all.put("CREDIT", new Message.Credit(0, 262_144));
    all.put("ERR", new Message.Err(3, 7, "not here"));
    all.put("RESET", new Message.Reset(7, 2));
    all.put("SCOPE_MORE", new Message.ScopeMore(4, 0, 0));
    all.put("SCOPE_DIFF", new Message.ScopeDiff(4, true, names(1, 2)));
    all.put("SCOPE_LIST", new Message.ScopeList(4, names(77), 0, true, plain));
    all.put("SCOPE_LIST grouped", new Message.ScopeList(4, names(77), 1, false, grouped));
    all.put("DOC_OPEN", open);
    OpenBody sketched = new OpenBody.Sketched(new Sum128(1, 2), 3, symbols(3, 32));
    all.put("DOC_OPEN sketch", new Message.DocOpen(5, DOC, heads(1), 300, sketched));

    all.put("DOC_MORE", new Message.DocMore(5, 0, 0));
    all.put("DOC_SYMBOLS", new Message.DocSymbols(5, 0, symbols(3, 16)));
    all.put("DOC_LIST", new Message.DocList(5, false, tips(3)));
    all.put("DOC_DELTA", new Message.DocDelta(5, heads(1), 12, tips(1), names(33), true, false));
    all.put("DOC_DELTA more", new Message.DocDelta(5, heads(1), 12, tips(1), noNames, false, true));
    all.put("PACK", pack);
    all.put("PACK introduced", introduced);
    all.put(
        "PACK compact", new Message.Pack(5, noDoc, Optional.empty(), 0, true, 1, 0, compact, sigs));
    addNeeds(all, digests, entries);
    all.put("ACK", new Message.Ack(5, 2, Optional.empty()));
    all.put("ACK heads", new Message.Ack(5, 2, Optional.of(digests)));
    all.put("DONE", new Message.Done(5, 1, Optional.empty(), 300));
    all.put("DONE heads", new Message.Done(5, 2, Optional.of(heads(2)), 300));
    all.put("PUSH", new Message.Push(DOC, Optional.of(intro()), 0, body, sigs, Optional.empty()));
    ScopeMessageSamples.addTo(all);
    addStubs(all, digests);
    return all;
  }

  /** Returns the chain with stubs in place of its first two blocks. */
  public static List<SignedBlock> purgedChain() {
    return List.of(stubOf(CHAIN.get(0)), stubOf(CHAIN.get(1)), CHAIN.get(2));
  }

  static SignedBlock stubOf(SignedBlock original) {
    return new SignedBlock(original.block().toStub(), original.signature());
  }

  private static void addStubs(Map<String, Message> all, PackedItems digests) {

    all.put("PACK stubs", packOf(plain(purgedChain())));
    all.put("PACK compact stubs", packOf(compact(purgedChain())));
    all.put("NEED_ORIGINALS", new Message.NeedOriginals(DOC, digests));
    all.put(
        "SUBSCRIBE",
        new Message.Subscribe(
            new Message.ScopeClaim(new Sum128(0, 1), 2, new Sum128(0, 3)),
            (Value.ByteString) Value.of(new byte[] {4})));
  }

  private static Message packOf(PackBody body) {
    return new Message.Pack(
        0,
        Optional.of(DOC),
        Optional.empty(),
        0,
        true,
        body.enc(),
        0,
        body.body(),
        body.signatures());
  }

  private static void addNeeds(Map<String, Message> all, PackedItems digests, PackedItems entries) {

    all.put(
        "NEED", new Message.Need(5, digests, tips(1), List.of(new Message.Forked(33, entries))));
    all.put(
        "NEED sketch",
        new Message.Need(
            5,
            PackedItems.none(PackedItems.DIGEST_BYTES),
            PackedItems.none(PackedItems.TIP_BYTES),
            List.of(
                new Message.Forked(
                    33,
                    PackedItems.none(PackedItems.ENTRY_BYTES),
                    Optional.of(new OpenBody.Sketched(new Sum128(1, 2), 3, symbols(3, 2)))))));
  }
}
