package dev.pleach.dag.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;

/** Tests the encryption and decryption of block payloads with {@link ContentKey}. */
class ContentKeyTest {
  private static final ContentKey KEY = new ContentKey(TestDevice.digest("a key"));
  private static final AuthorId ANN = AuthorId.of(TestDevice.key("ann").publicKey());
  private static final AuthorId BEN = AuthorId.of(TestDevice.key("ben").publicKey());
  private static final DocumentId NOTE = DocumentId.of(TestDevice.digest("note"));
  private static final List<Cid> AUTHORITY = List.of(Cid.ofDagCbor(new byte[1]));

  private static Block first(AuthorId author, DocumentId document, long type, byte[] payload) {
    return Block.append(author, document, Optional.empty(), List.of(), type, 3, payload);
  }

  private static Block withPayload(Block block, byte[] payload) {
    BlockFields fields = block.fields();
    return Block.of(
        new BlockFields(
            fields.author(),
            fields.back(),
            fields.authority(),
            fields.document(),
            fields.height(),
            fields.lamport(),
            fields.opCount(),
            payload,
            fields.parents(),
            fields.seq(),
            fields.payloadType()));
  }

  /** Uses a document of repeated words, up to the maximum payload size. */
  @Property(tries = 50)
  void longPayload_takesLessRoomAndOpensToWhatItWas(
      @ForAll @IntRange(min = 1_000, max = Block.PAYLOAD_BYTES_MAX) int length) {
    byte[] payload =
        "water the hedge ".repeat(length / 16 + 1).substring(0, length).getBytes(UTF_8);
    Block sealed = KEY.seal(first(ANN, NOTE, 0, payload), AUTHORITY);
    assertThat(sealed.payload().length).isLessThan(payload.length / 2);
    assertThat(KEY.open(sealed).orElseThrow().payload()).isEqualTo(payload);
  }

  @Property(tries = 200)
  void sealedBlock_opensToWhatItWas(
      @ForAll @Size(max = 300) byte[] payload, @ForAll @LongRange(min = 0) long type) {
    Block clear = first(ANN, NOTE, type, payload);
    Block sealed = KEY.seal(clear, AUTHORITY);
    assertThat(sealed.payloadType()).isEqualTo(Block.TYPE_SEALED);
    assertThat(sealed.fields().authority()).isEqualTo(AUTHORITY);
    assertThat(sealed.payload().length - payload.length)
        .isLessThanOrEqualTo(ContentKey.SEALED_BYTES_MORE);
    assertThat(ContentKey.idOf(sealed)).hasValue(KEY.id());
    assertThat(KEY.seal(clear, AUTHORITY)).isEqualTo(sealed);
    BlockFields opened = KEY.open(sealed).orElseThrow();
    assertThat(opened.payload()).isEqualTo(payload);
    assertThat(opened.payloadType()).isEqualTo(type);
    assertThat(opened.lamport() + opened.opCount()).isEqualTo(clear.nextLamport());
  }

  @Property(tries = 200)
  void changedPayload_isNotOpened(
      @ForAll @Size(min = 1, max = 40) byte[] payload, @ForAll @IntRange(max = 60) int place) {
    Block sealed = KEY.seal(first(ANN, NOTE, Block.TYPE_OPS, payload), AUTHORITY);
    byte[] changed = sealed.payload();
    changed[place % changed.length] ^= 1;
    assertThat(KEY.open(withPayload(sealed, changed))).isEmpty();
    byte[] shorter = Arrays.copyOf(sealed.payload(), place % changed.length);
    assertThat(KEY.open(withPayload(sealed, shorter))).isEmpty();
  }

  @Example
  void payloadOfAnotherBlock_isNotOpened() {
    byte[] payload = {1, 2, 3};
    Block sealed = KEY.seal(first(ANN, NOTE, Block.TYPE_OPS, payload), AUTHORITY);
    DocumentId other = DocumentId.of(TestDevice.digest("other"));
    for (Block place :
        List.of(
            KEY.seal(first(BEN, NOTE, Block.TYPE_OPS, payload), AUTHORITY),
            KEY.seal(first(ANN, other, Block.TYPE_OPS, payload), AUTHORITY),
            KEY.seal(
                Block.append(
                    ANN,
                    NOTE,
                    Optional.of(first(ANN, NOTE, Block.TYPE_OPS, payload)),
                    List.of(),
                    3,
                    payload),
                AUTHORITY))) {
      assertThat(KEY.open(place)).isPresent();
      assertThat(KEY.open(withPayload(place, sealed.payload()))).isEmpty();
    }
  }

  @Example
  void otherKeysAndClearBlocks_areNotOpened() {
    Block clear = first(ANN, NOTE, Block.TYPE_OPS, new byte[] {1});
    ContentKey other = new ContentKey(TestDevice.digest("another key"));
    assertThat(other.open(KEY.seal(clear, AUTHORITY))).isEmpty();
    assertThat(KEY.open(clear)).isEmpty();
    assertThat(ContentKey.idOf(clear)).isEmpty();
  }

  @Example
  void longestPayloadThatCannotBeDeflated_isSealed() {
    byte[] longest = new byte[Block.PAYLOAD_BYTES_MAX - ContentKey.SEALED_BYTES_MORE];
    new Random(1).nextBytes(longest);
    Block clear = first(ANN, NOTE, Long.MAX_VALUE, longest);
    assertThat(KEY.open(KEY.seal(clear, AUTHORITY))).isPresent();
    assertThat(KEY.seal(clear, AUTHORITY).payload()).hasSize(Block.PAYLOAD_BYTES_MAX);
  }
}
