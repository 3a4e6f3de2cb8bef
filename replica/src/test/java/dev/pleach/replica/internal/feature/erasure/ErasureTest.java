package dev.pleach.replica.internal.feature.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/**
 * Tests the encoding and the derived names of erasures, which docs/spec/erasures.md fixes
 * permanently.
 */
class ErasureTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final ScopeSecret SECRET = ScopeSecret.of(HEX.parseHex("11".repeat(32)));
  private static final DocumentName NAME =
      new DocumentName(ScopeId.of(new byte[32]), 1, Digest.parse("22".repeat(32)));
  private static final AuthorId AUTHOR = AuthorId.of(HEX.parseHex("aa".repeat(32)));

  private static Block block(Optional<Block> back, long type, byte[] payload) {
    return Block.append(AUTHOR, NAME.documentId(), back, List.of(), type, 1, payload);
  }

  private static List<Block> chain(List<Block> before, int length, int branch) {
    List<Block> chain = new ArrayList<>(before);
    while (chain.size() < length) {
      Optional<Block> back =
          chain.isEmpty() ? Optional.empty() : Optional.of(chain.get(chain.size() - 1));
      chain.add(block(back, 0, new byte[] {(byte) branch}));
    }
    return chain;
  }

  @Test
  void toBytes_knownErasures_matchesSpecifiedBytes() {
    Cid generationBlock = Cid.ofBlock(Digest.parse("33".repeat(32)));
    Tip tip = new Tip(AUTHOR, 7, generationBlock);
    List<Erasure.Entry> entries =
        List.of(
            new Erasure.Entry(NAME, SeenBlockSet.of(List.of(tip), List.of()), Optional.empty()),
            new Erasure.Entry(NAME, SeenBlockSet.NONE, Optional.of(generationBlock)));
    String name = "015820" + "22".repeat(32);
    String documents =
        "83005820"
            + "11".repeat(32)
            + "82"
            + ("84" + name + "4d" + "aaaaaaaa" + "00000007" + "01" + "33333333" + "f6")
            + ("84" + name + "40" + "5820" + "33".repeat(32));
    String encoded = "82015820" + "11".repeat(32);

    assertThat(HEX.formatHex(new Erasure(SECRET, false, entries).toBytes())).isEqualTo(documents);
    assertThat(HEX.formatHex(new Erasure(SECRET, true, List.of()).toBytes())).isEqualTo(encoded);
    for (String payload : List.of(documents, encoded)) {
      Block block = block(Optional.empty(), Block.TYPE_ERASURE, HEX.parseHex(payload));
      assertThat(HEX.formatHex(Erasure.of(block).orElseThrow().toBytes())).isEqualTo(payload);
    }
  }

  /** The expected values were computed with Python's hashlib and hmac. */
  @Test
  void derivedNames_knownDocument_matchSpecifiedHashes() {
    assertThat(ScopeMembership.erasureListName(NAME.scope()))
        .isEqualTo(
            new DocumentName(
                NAME.scope(),
                17,
                Digest.parse("497581f974c70bb59f52e8ab90eee64410898b4fc1ea4d0ce31ff3f925c5f2de")));
    assertThat(Tombstones.nextGeneration(NAME).idHash().hex())
        .isEqualTo("9764d3ee500fbf6c37f8237bdf18ad4a67134bf8568f446259826544951feb3f");
    assertThat(Tombstones.nextIncarnation(NAME).idHash().hex())
        .isEqualTo("13f053b79834673671cfec66e52faee4015aa9b7e268c8a01f668ba7ef0ce3f7");
  }

  @Property(tries = 300)
  void of_truncatedOrModifiedPayload_isDecodedOrIgnored(@ForAll Random random) {
    Erasure.Entry entry = new Erasure.Entry(NAME, new SeenBlockSet(new byte[20]), Optional.empty());
    byte[] encoded = new Erasure(SECRET, false, List.of(entry)).toBytes();
    byte[] truncated = Arrays.copyOf(encoded, random.nextInt(encoded.length));
    encoded[random.nextInt(encoded.length)] = (byte) random.nextInt();
    Block first = block(Optional.empty(), 0, new byte[0]);

    assertThat(Erasure.of(block(Optional.empty(), Block.TYPE_ERASURE, truncated))).isEmpty();
    Erasure.of(block(Optional.empty(), Block.TYPE_ERASURE, encoded)).stream()
        .flatMap(read -> read.entries().stream())
        .forEach(read -> assertThat(read.seen().contains(first.tip())).isFalse());
  }

  @Property(tries = 50)
  void unseen_restoredDeviceReusesSequenceNumbers_returnsNewBlocks(
      @ForAll @IntRange(max = 300) int backup,
      @ForAll @IntRange(max = SeenBlockSet.MAX_LISTED_PER_CHAIN) int lost,
      @ForAll @IntRange(max = 20) int written) {
    List<Block> common = chain(List.of(), backup + 1, 0);
    List<Block> seen = chain(common, common.size() + lost, 1);
    List<Block> restored = chain(common, common.size() + written, 2);

    SeenBlockSet seenBlocks = SeenBlockSet.of(List.of(seen.get(seen.size() - 1).tip()), seen);

    assertThat(seenBlocks.unseen(restored))
        .containsExactlyInAnyOrderElementsOf(
            restored.stream().skip(common.size()).map(Block::cid).toList());
  }
}
