package dev.pleach.dag.sync.internal.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Message;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how {@link AnnouncedHeads} infers the peer's heads from block counts. */
class AnnouncedHeadsTest {
  private final AnnouncedHeads announced = new AnnouncedHeads();

  private static Message.Done doneWithoutHeads(long blocks) {
    return new Message.Done(2, 1, Optional.empty(), blocks);
  }

  @Test
  void union_allBlocksArrivedInPacks_isAccepted() {
    announced.recordInitialState(document(10, 1));
    announced.recordReceived(2);
    announced.recordDone(doneWithoutHeads(12));
    DocumentView now = document(12, 2);
    announced.resolveUnion(now.heads(), now);
    assertThat(announced.matchesPeer(now.heads())).isTrue();
  }

  @Test
  void union_duplicateOffsetByOutsideBlock_isRejected() {
    announced.recordInitialState(document(10, 1));
    announced.recordReceived(2);
    // One of the two blocks was already present, and another peer has sent a third block.
    announced.recordOutsideBlocks();
    announced.recordDone(doneWithoutHeads(12));
    DocumentView now = document(12, 2);
    assertThat(announced.isUnion(now)).isFalse();
    announced.resolveUnion(now.heads(), now);
    assertThat(announced.matchesPeer(now.heads())).isFalse();
  }

  @Test
  void done_blockCountOfAnnouncement_identifiesItsHeads() {
    DocumentView before = document(10, 1);
    announced.announce(before);
    announced.recordDone(doneWithoutHeads(10));
    assertThat(announced.matchesPeer(before.heads())).isTrue();
  }

  /** Returns a document with the given block count, and one head that is derived from a number. */
  private static DocumentView document(int blockCount, int head) {
    Cid cid = Cid.ofBlock(Digest.sha256(new byte[] {(byte) head}));
    return new TipsOnlyDocument(
        Collections.nCopies(blockCount, new Tip(ExchangeFixture.author(1), 1, cid)));
  }
}
