package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sync.internal.DocumentView;
import java.util.List;
import java.util.Optional;

/** Forwards all calls to another document, so that a test can override single methods. */
class ForwardingDocument implements DocumentView {
  private final DocumentView target;

  ForwardingDocument(DocumentView target) {
    this.target = target;
  }

  @Override
  public DocumentId id() {
    return target.id();
  }

  @Override
  public DocumentName name() {
    return target.name();
  }

  @Override
  public Frontier heads() {
    return target.heads();
  }

  @Override
  public List<Tip> tips() {
    return target.tips();
  }

  @Override
  public long blockCount() {
    return target.blockCount();
  }

  @Override
  public boolean known(Cid cid) {
    return target.known(cid);
  }

  @Override
  public List<Cid> at(AuthorId author, long seq) {
    return target.at(author, seq);
  }

  @Override
  public Optional<SignedBlock> block(Cid cid) {
    return target.block(cid);
  }
}
