package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Entropy;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects and commits the edits of one transaction. Each edit first runs on a working copy of its
 * document. That run gives the caller the edit's result, and determines which documents the
 * transaction writes. The commit runs the edits again on the real documents. Must be used only on
 * the engine thread.
 */
public final class Rehearsal {
  private final HotDocuments documents;
  private final LocalStore local;
  private final Scopes scopes;
  private final OwnAuthor author;
  private final TransactionStamp stamp;
  private final Committer committer;

  private final LocalCommits commits;
  private final Entropy entropy;
  private final List<Step> steps = new ArrayList<>();
  private final Map<DocumentName, HotDocument> copies = new HashMap<>();
  private final Set<DocumentName> edited = new HashSet<>();

  /**
   * An edit, the name of its document at the time of the edit, and whether the edit created a
   * block.
   */
  private record Step(DocumentEdit edit, DocumentName name, boolean writes) {}

  /** Thrown if an edit behaves differently at the commit than on the working copy. */
  private static final class Changed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Repeats an edit and its hook for the commit, and turns their exceptions into {@link Changed}.
   * The caller gets the original exception when it retries the edit, and may handle it.
   */
  private record Replay(DocumentEdit.Edit edit) implements DocumentEdit.EditWithHook {
    @Override
    public void apply(DocumentEditor editor, DocumentSnapshot current) {
      run(() -> edit.apply(editor, current));
    }

    @Override
    public void afterApply(DocumentEditor editor, DocumentSnapshot after) {
      if (edit instanceof DocumentEdit.EditWithHook hook) {
        run(() -> hook.afterApply(editor, after));
      }
    }

    private static void run(Runnable part) {
      try {
        part.run();
      } catch (RuntimeException e) {
        throw new Changed();
      }
    }
  }

  public Rehearsal(
      HotDocuments documents,
      LocalStore local,
      Scopes scopes,
      OwnAuthor author,
      TransactionStamp stamp,
      Committer committer,
      LocalCommits commits,
      Entropy entropy) {
    this.documents = documents;
    this.local = local;
    this.scopes = scopes;
    this.author = author;
    this.stamp = stamp;
    this.committer = committer;

    this.commits = commits;
    this.entropy = entropy;
  }

  /** Applies edits to the working copies atomically. */
  public List<EditResult> edit(List<DocumentEdit> edits) {
    committer.recoverInDoubtCommits();
    List<Step> made = new ArrayList<>();
    List<EditResult> results = new ArrayList<>();
    try {
      for (DocumentEdit edit : edits) {
        scopes.require(edit.name().scope());
        scopes.access(edit.name().scope()).requireWrite();
        DocumentName name = local.erased().current(edit.name());
        HotDocument copy = copy(name);
        made.add(new Step(edit, name, !copy.edit(edit.edit()).isEmpty()));
        results.add(new EditResult(copy.id(), List.of(), copy.snapshot()));
      }
    } catch (RuntimeException e) {
      edits.forEach(edit -> copies.remove(local.erased().current(edit.name())));
      throw e;
    }
    steps.addAll(made);
    made.forEach(step -> edited.add(step.name()));
    return results;
  }

  private HotDocument copy(DocumentName name) {
    HotDocument known = copies.get(name);
    if (known != null) {
      return known;
    }
    committer.prepareEdit(name.documentId());
    HotDocument copy = documents.open(name).copy();
    documents.trim();
    if (edited.contains(name)) { // A failed edit invalidated the previous copy.
      steps.stream()
          .filter(step -> step.name().equals(name))
          .forEach(step -> copy.edit(step.edit().edit()));
    }
    copies.put(name, copy);
    return copy;
  }

  /**
   * Commits the edits and returns the durable blocks. Returns empty, and writes nothing, if an edit
   * behaves differently than on the working copy.
   */
  public Optional<List<Cid>> commit() {
    copies.clear();
    Map<DocumentId, byte[]> marks = TransactionMark.of(parts(), entropy);
    List<Cid> blocks = new ArrayList<>();
    List<LocalEdit<?>> edits = new ArrayList<>();
    for (Step step : steps) {
      Optional<byte[]> mark =
          Optional.ofNullable(step.writes() ? marks.remove(step.name().documentId()) : null);
      edits.add(
          new LocalEdit<>(
              step.edit().name(),
              document -> again(step, document, mark),
              (document, made) -> blocks.addAll(made.stream().map(Block::cid).toList())));
    }
    stamp.begin();
    try {
      commits.commitNow(edits, List.of());
      return Optional.of(blocks);
    } catch (Changed e) {
      return Optional.empty();
    } finally {
      stamp.end();
    }
  }

  /**
   * Returns the minimum sequence number that each written document will reach. Every edit that
   * writes creates at least one block.
   */
  private List<TransactionMark.Part> parts() {
    Map<DocumentName, Long> seqs = new LinkedHashMap<>();
    for (Step step : steps) {
      if (step.writes()) {
        seqs.compute(step.name(), (name, seq) -> (seq == null ? ownSeq(name) : seq) + 1);
      }
    }
    List<TransactionMark.Part> parts = new ArrayList<>();
    seqs.forEach(
        (name, seq) -> parts.add(new TransactionMark.Part(name.scope(), name.documentId(), seq)));
    return parts;
  }

  private long ownSeq(DocumentName name) {
    return local.rows().seq(name.documentId(), author.id());
  }

  private static List<Block> again(Step step, HotDocument document, Optional<byte[]> mark) {
    List<Block> made = document.edit(new Replay(step.edit().edit()), mark);
    if (made.isEmpty() == step.writes() || !document.name().equals(step.name())) {
      throw new Changed();
    }
    return made;
  }
}
