package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlaintextsTest {
  private static final Block SEALED =
      Block.append(
          AuthorId.of(SigningKey.ofSeed(new byte[32]).publicKey()),
          DocumentId.of(new byte[32]),
          Optional.empty(),
          List.of(),
          Block.TYPE_SEALED,
          1,
          new byte[] {1, 2, 3});

  private static Block viewWith(int plaintextBytes) {
    return SEALED.opened(SEALED.fields().withPayload(Block.TYPE_OPS, new byte[plaintextBytes]));
  }

  @Test
  void retain_plaintextAtTheLimit_returnsTheView() {
    Block view = viewWith(Plaintexts.EXPANSION_MAX * SEALED.length());

    assertThat(Plaintexts.retain(view)).isSameAs(view);
  }

  @Test
  void retain_plaintextAboveTheLimit_returnsTheStoredBlock() {
    Block retained = Plaintexts.retain(viewWith(Plaintexts.EXPANSION_MAX * SEALED.length() + 1));

    assertThat(retained.isOpened()).isFalse();
    assertThat(retained.cid()).isEqualTo(SEALED.cid());
    assertThat(retained.payloadType()).isEqualTo(Block.TYPE_SEALED);
    assertThat(retained.payload()).containsExactly(1, 2, 3);
  }
}
