package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.MessageSamples;
import java.util.List;
import java.util.Optional;

/** A stub document that has only tips. */
record TipsOnlyDocument(List<Tip> tips) implements DocumentView {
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
    return Frontier.of(List.of(tips.get(0).cid()));
  }

  @Override
  public long blockCount() {
    return tips.size();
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
