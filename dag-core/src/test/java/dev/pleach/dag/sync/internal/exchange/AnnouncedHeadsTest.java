package dev.pleach.dag.sync.internal.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.MessageSamples;
import java.util.List;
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
    announced.recordInitialState(new StubDocument(10, 1));
    announced.recordReceived(2);
    announced.recordDone(doneWithoutHeads(12));
    StubDocument now = new StubDocument(12, 2);
    announced.resolveUnion(now.heads(), now);
    assertThat(announced.matchesPeer(now.heads())).isTrue();
  }

  @Test
  void union_duplicateOffsetByOutsideBlock_isRejected() {
    announced.recordInitialState(new StubDocument(10, 1));
    announced.recordReceived(2);
    // One of the two blocks was already present, and another peer has sent a third block.
    announced.recordOutsideBlocks();
    announced.recordDone(doneWithoutHeads(12));
    StubDocument now = new StubDocument(12, 2);
    assertThat(announced.isUnion(now)).isFalse();
    announced.resolveUnion(now.heads(), now);
    assertThat(announced.matchesPeer(now.heads())).isFalse();
  }

  @Test
  void done_blockCountOfAnnouncement_identifiesItsHeads() {
    StubDocument before = new StubDocument(10, 1);
    announced.announce(before);
    announced.recordDone(doneWithoutHeads(10));
    assertThat(announced.matchesPeer(before.heads())).isTrue();
  }

  /** A stub document with the given block count and one head that is derived from a number. */
  private record StubDocument(long blockCount, int head) implements DocumentView {
    @Override
    public DocumentId id() {
      return MessageSamples.DOC;
    }

    @Override
    public DocumentName name() {
      return MessageSamples.NAME;
    }

    @Override
    public Frontier heads() {
      return Frontier.of(List.of(Cid.ofBlock(Digest.sha256(new byte[] {(byte) head}))));
    }

    @Override
    public List<Tip> tips() {
      return List.of();
    }

    @Override
    public boolean known(Cid cid) {
      return false;
    }

    @Override
    public List<Cid> at(AuthorId author, long seq) {
      return List.of();
    }

    @Override
    public Optional<SignedBlock> block(Cid cid) {
      return Optional.empty();
    }
  }
}
