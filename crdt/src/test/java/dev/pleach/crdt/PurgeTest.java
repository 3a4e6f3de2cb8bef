package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.internal.graph.NameTokens;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.MalformedException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows what a purge by Alice blanks, and how the result merges with concurrent edits by Bob. */
class PurgeTest {
  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);
  private final Map<Cid, Payload> purged = new HashMap<>();

  private static Path at(String path) {
    return Path.parse(path);
  }

  private static Value object(String key, Value value) {
    return Value.of(Map.of(key, value));
  }

  @BeforeEach
  void createDocument() {
    alice.clock = 1;
    bob.clock = 2;
    alice.edit(e -> e.set(at("_id"), Value.of("card")));
  }

  private void purge() {
    DeadContent dead = new DeadContent(ContainerType.MAP, alice.graph);
    dead.retain(alice.crdt.replay(alice.graph));
    for (int event = 0; event < alice.graph.size(); event++) {
      Payload payload = alice.graph.op(event);
      PurgeMask mask = dead.of(event, payload);
      if (!mask.isEmpty()) {
        purged.put(alice.graph.id(event), payload.blank(Replica.DOCUMENT, mask));
      }
    }
  }

  /** Merges the blocks of both authors one by one, and skips the given blocks. */
  private DocumentState merge(Block... skipped) {
    alice.pull(bob);
    return advance(alice.crdt.empty(), alice.blocks.size(), skipped);
  }

  private DocumentState advance(DocumentState state, int blockCount, Block... skipped) {
    EventGraph<Payload> graph = new EventGraph<>();
    for (Block block : List.copyOf(alice.blocks.values()).subList(0, blockCount)) {
      Payload payload = purged.getOrDefault(block.cid(), Payload.of(block));
      graph.append(block, payload, !List.of(skipped).contains(block));
      alice.crdt.advance(state, graph, state.eventCount()).snapshot();
    }
    return state;
  }

  private String storedBytes(Block block) {
    byte[] bytes = purged.getOrDefault(block.cid(), Payload.of(block)).bytes();
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  @Test
  void purge_ofIncrementedNumber_keepsTheBaseAndTheStep() {
    alice.edit(e -> e.set(at("stock"), Value.of(100)));
    bob.pull(alice).edit(e -> e.increment(at("stock"), Value.of(-1)));
    alice.edit(e -> e.increment(at("stock"), Value.of(5)));
    purge();
    assertThat(purged).isEmpty();
    assertThat(merge().get(at("stock"))).contains(Value.of(104));
  }

  @Test
  void purge_ofDecimalIncrements_blanksOnlyTheRemovedIncrement() {
    Value step = Decimals.toValue(new BigDecimal("0.25"));
    Block removed = alice.edit(e -> e.increment(at("sum"), step));
    bob.pull(alice).edit(e -> e.increment(at("sum"), step));
    alice.edit(e -> e.set(at("sum"), Value.of(7)).increment(at("sum"), step));
    purge();
    assertThat(purged).containsOnlyKeys(removed.cid());
    assertThat(storedBytes(removed)).doesNotContain("$decimal");
    assertThat(merge().get(at("sum"))).contains(Decimals.toValue(new BigDecimal("7.50")));
  }

  @Test
  void purge_ofOverwrittenPin_removesThePinAndTheNonce() {
    byte[] nonce = "12random".getBytes(StandardCharsets.US_ASCII);
    Block first =
        alice.commit(alice.<Payload>query(e -> e.set(at("pin"), Value.of("4711")).finish(nonce)));
    alice.edit(e -> e.set(at("pin"), Value.of("0815")));
    assertThat(storedBytes(first)).contains("4711", "12random");
    purge();
    assertThat(storedBytes(first)).doesNotContain("4711", "12random");
    assertThat(merge().get(at("pin"))).contains(Value.of("0815"));
    assertThat(merge().lacksPurgedContent()).isFalse();
  }

  @Test
  void purge_ofOverwrittenIdAndValueUnderBound_keepsBoth() {
    alice.edit(e -> e.set(at("_id"), Value.of("other")).set(at("score"), Value.of(3)));
    alice.edit(e -> e.setAtLeast(at("score"), Value.of(7)));
    purge();
    assertThat(purged).isEmpty();
  }

  @Test
  void concurrentEdit_ofPurgedString_isKeptAsConflict() {
    editWhileAliceOverwrites(Value.of("new"));
  }

  @Test
  void concurrentEdit_ofPurgedString_ranksAfterValueOfAnotherType() {
    editWhileAliceOverwrites(Value.of(5));
  }

  private void editWhileAliceOverwrites(Value replacement) {
    alice.edit(e -> e.set(at("note"), Value.of("old")));
    bob.pull(alice).edit(e -> e.insertText(at("note"), 1, "!"));
    alice.edit(e -> e.set(at("note"), replacement));
    purge();
    DocumentState merged = merge();
    assertThat(alice.snapshot().conflicts(at("note")))
        .containsExactly(Value.of("o!ld"), replacement);
    assertThat(merged.snapshot().conflicts(at("note")))
        .containsExactly(replacement, Value.of("\ufffd!\ufffd\ufffd"));
    assertThat(merged.lacksPurgedContent()).isTrue();
  }

  @Test
  void concurrentEdit_ofPurgedString_doesNotHideBound() {
    alice.edit(e -> e.set(at("note"), Value.of("a")));
    bob.pull(alice).edit(e -> e.insertText(at("note"), 1, "!"));
    bob.edit(e -> e.setAtLeast(at("note"), Value.of("m")));
    alice.edit(e -> e.unset(at("note")));
    purge();
    assertThat(merge().snapshot().conflicts(at("note")))
        .containsExactly(Value.of("m"), Value.of("\ufffd!"));
  }

  @Test
  void revokedRemoval_ofPurgedSetMember_leavesTheMemberAbsent() {
    Block added =
        alice.edit(
            e -> e.addToSet(at("tags"), Value.of("kept")).addToSet(at("tags"), Value.of("secret")));
    Block removed = alice.edit(e -> e.removeFromSet(at("tags"), Value.of("secret")));
    purge();
    assertThat(storedBytes(added) + storedBytes(removed)).doesNotContain("secret");
    assertThat(merge().lacksPurgedContent()).isFalse();
    assertThat(merge(removed).snapshot().members(at("tags"))).contains(List.of(Value.of("kept")));
    assertThat(merge(removed).lacksPurgedContent()).isTrue();
  }

  @Test
  void revokedRemoval_ofPurgedMark_leavesTheMarkAbsent() {
    alice.edit(
        e -> e.insertText(at("t"), 0, "hi").markText(at("t"), 0, 2, "link", Value.of("url")));
    Block removed = alice.edit(e -> e.markText(at("t"), 0, 2, "link", Value.NULL));
    purge();
    assertThat(merge().lacksPurgedContent()).isFalse();
    assertThat(merge(removed).snapshot().spans(at("t")))
        .contains(List.of(object("insert", Value.of("hi"))));
    assertThat(merge(removed).lacksPurgedContent()).isTrue();
  }

  @Test
  void laterWrite_overPurgedStep_lacksNothing() {
    alice.edit(e -> e.increment(at("n"), Value.of(5)));
    Block removed = alice.edit(e -> e.unset(at("n")));
    purge();
    assertThat(merge(removed).lacksPurgedContent()).isTrue();
    alice.edit(e -> e.set(at("n"), Value.of(7)));
    assertThat(merge(removed).get(at("n"))).contains(Value.of(7));
    assertThat(merge(removed).lacksPurgedContent()).isFalse();
  }

  @Test
  void concurrentObject_beatsObjectWithPurgedKey_reportsMissingContent() {
    bob.pull(alice).edit(e -> e.set(at("o"), object("b", Value.of(1))));
    alice.edit(e -> e.set(at("o"), object("secret", Value.NULL)));
    alice.edit(e -> e.unset(at("o.secret")));
    purge();
    assertThat(merge().snapshot().conflicts(at("o")))
        .containsExactly(object("b", Value.of(1)), Value.of(Map.of()));
    assertThat(merge().lacksPurgedContent()).isTrue();
  }

  @Test
  void skippedEdit_namesPurgedKeyOfTreeNode_updatesTheSnapshot() {
    Value.MapValue fields = (Value.MapValue) object("flag", Value.NULL);
    alice.edit(e -> e.addNode(at("tree"), "n", fields, TreePlace.top()));
    Block named = bob.pull(alice).edit(e -> e.set(at("tree.n.flag"), Value.of(true)));
    Block removed = alice.edit(e -> e.unset(at("tree.n.flag")));
    purge();
    assertThat(merge(removed, named).get(at("tree.n.flag"))).contains(Value.NULL);
  }

  @Test
  void markingPurgedValues_atEarlierVersion_showsMarkers() {
    alice.edit(
        e ->
            e.set(at("pin"), Value.of("4711"))
                .set(at("age"), Value.of(30))
                .set(at("gone"), Value.of(true))
                .addToSet(at("tags"), Value.of("secret"))
                .insertText(at("text"), 0, "abc"));
    alice.edit(
        e ->
            e.set(at("pin"), Value.of("0815"))
                .set(at("age"), Value.of(31))
                .unset(at("gone"))
                .removeFromSet(at("tags"), Value.of("secret"))
                .addToSet(at("tags"), Value.of("public"))
                .deleteText(at("text"), 1, 1));
    purge();
    Value marker = DocumentState.PURGED_VALUE;
    Map<String, Value> expected =
        Map.of(
            "_id",
            Value.of("card"),
            "pin",
            marker,
            "age",
            marker,
            "tags",
            Value.of(List.of(marker)),
            "text",
            Value.of("a\ufffdc"),
            "$purged-" + tokenOf("gone"),
            marker);
    DocumentState earlier = advance(DocumentState.markingPurgedValues(ContainerType.MAP), 2);
    assertThat(earlier.snapshot().toValue()).isEqualTo(Value.of(expected));
    DocumentState latest = advance(DocumentState.markingPurgedValues(ContainerType.MAP), 3);
    assertThat(latest.snapshot().toValue()).isEqualTo(alice.value());
  }

  private static String tokenOf(String name) {
    Value token = new NameTokens(Replica.DOCUMENT).tokenOf(Value.of(name));
    return Hex.format(((Value.ByteString) token).bytes());
  }

  @Test
  void token_ofKey_hasGoldenBytes() {
    assertThat(tokenOf("pin")).isEqualTo("2ae0a13a2b2c6ec93f382ce246a35722");
  }

  @Test
  void maskAndPayload_afterPurge_haveGoldenBytes() {
    Block block =
        alice.commit(
            alice.<Payload>query(
                e ->
                    e.set(at("pin"), Value.of("4711"))
                        .set(at("s"), Value.of("abc"))
                        .addToSet(at("tags"), Value.of("x"))
                        .finish(new byte[8])));
    alice.edit(
        e ->
            e.unset(at("pin"))
                .deleteText(at("s"), 1, 1)
                .removeFromSet(at("tags"), Value.of("x"))
                .addToSet(at("tags"), Value.of("y")));
    purge();
    Payload payload = purged.get(block.cid());
    assertThat(Hex.format(payload.mask().toBytes()))
        .isEqualTo("0a008080400101feff3f01fffffffeff0101ffffffffff0101");
    assertThat(Hex.format(payload.bytes()))
        .isEqualTo(
            "0004050810101112050801020300000000170463611a6350b1f1e88fa5862545456d92a11ec5888c"
                + "40001e00502ae0a13a2b2c6ec93f382ce246a35722040061730400647461677307");
  }

  @Test
  void readMask_ofMalformedBytes_throws() {
    // The inputs are empty, truncated, without the end of a range, and with an empty range.
    for (String bytes : List.of("", "0200", "0100", "020100")) {
      assertThatThrownBy(() -> PurgeMask.read(ByteBuffer.wrap(Hex.parse(bytes))))
          .isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void blank_ofInvalidPayload_keepsThePayloadInvalid() {
    Block block = alice.commit(Op.plain(OpKind.MAKE, ContainerRef.ROOT));
    Payload invalid =
        Payload.of(Block.of(block.fields().withPayload(Block.TYPE_OPS, new byte[] {9})));
    assertThat(invalid.blank(Replica.DOCUMENT, PurgeMask.NONE)).isEqualTo(invalid);
  }
}
