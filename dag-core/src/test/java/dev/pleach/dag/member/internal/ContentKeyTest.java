package dev.pleach.dag.member.internal;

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
  void seal_longPayload_isCompressedAndRoundTrips(
      @ForAll @IntRange(min = 1_000, max = Block.PAYLOAD_BYTES_MAX) int length) {
    byte[] payload =
        "water the hedge ".repeat(length / 16 + 1).substring(0, length).getBytes(UTF_8);
    Block encrypted = KEY.seal(first(ANN, NOTE, 0, payload), AUTHORITY);
    assertThat(encrypted.payload().length).isLessThan(payload.length / 2);
    assertThat(KEY.open(encrypted).orElseThrow().payload()).isEqualTo(payload);
  }

  @Property(tries = 200)
  void sealAndOpen_anyPayload_roundTrips(
      @ForAll @Size(max = 300) byte[] payload, @ForAll @LongRange(min = 0) long type) {
    Block plain = first(ANN, NOTE, type, payload);
    Block encrypted = KEY.seal(plain, AUTHORITY);
    assertThat(encrypted.payloadType()).isEqualTo(Block.TYPE_SEALED);
    assertThat(encrypted.fields().authority()).isEqualTo(AUTHORITY);
    assertThat(encrypted.payload().length - payload.length)
        .isLessThanOrEqualTo(ContentKey.SEALED_BYTES_MORE);
    assertThat(ContentKey.idOf(encrypted)).hasValue(KEY.id());
    assertThat(KEY.seal(plain, AUTHORITY)).isEqualTo(encrypted);
    BlockFields decrypted = KEY.open(encrypted).orElseThrow();
    assertThat(decrypted.payload()).isEqualTo(payload);
    assertThat(decrypted.payloadType()).isEqualTo(type);
    assertThat(decrypted.lamport() + decrypted.opCount()).isEqualTo(plain.nextLamport());
  }

  @Property(tries = 200)
  void open_modifiedPayload_returnsEmpty(
      @ForAll @Size(min = 1, max = 40) byte[] payload, @ForAll @IntRange(max = 60) int target) {
    Block encrypted = KEY.seal(first(ANN, NOTE, Block.TYPE_OPS, payload), AUTHORITY);
    byte[] changed = encrypted.payload();
    changed[target % changed.length] ^= 1;
    assertThat(KEY.open(withPayload(encrypted, changed))).isEmpty();
    byte[] shorter = Arrays.copyOf(encrypted.payload(), target % changed.length);
    assertThat(KEY.open(withPayload(encrypted, shorter))).isEmpty();
  }

  @Example
  void open_payloadOfAnotherBlock_returnsEmpty() {
    byte[] payload = {1, 2, 3};
    Block encrypted = KEY.seal(first(ANN, NOTE, Block.TYPE_OPS, payload), AUTHORITY);
    DocumentId other = DocumentId.of(TestDevice.digest("other"));
    for (Block target :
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
      assertThat(KEY.open(target)).isPresent();
      assertThat(KEY.open(withPayload(target, encrypted.payload()))).isEmpty();
    }
  }

  @Example
  void open_otherKeyOrUnencryptedBlock_returnsEmpty() {
    Block plain = first(ANN, NOTE, Block.TYPE_OPS, new byte[] {1});
    ContentKey other = new ContentKey(TestDevice.digest("another key"));
    assertThat(other.open(KEY.seal(plain, AUTHORITY))).isEmpty();
    assertThat(KEY.open(plain)).isEmpty();
    assertThat(ContentKey.idOf(plain)).isEmpty();
  }

  @Example
  void seal_longestIncompressiblePayload_fitsInABlock() {
    byte[] longest = new byte[Block.PAYLOAD_BYTES_MAX - ContentKey.SEALED_BYTES_MORE];
    new Random(1).nextBytes(longest);
    Block plain = first(ANN, NOTE, Long.MAX_VALUE, longest);
    assertThat(KEY.open(KEY.seal(plain, AUTHORITY))).isPresent();
    assertThat(KEY.seal(plain, AUTHORITY).payload()).hasSize(Block.PAYLOAD_BYTES_MAX);
  }
}
