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
public final class TransactionWorkspace {
  private final DocumentCache documents;
  private final LocalStore local;
  private final Scopes scopes;
  private final LocalAuthor author;
  private final TransactionSequenceLock sequenceLock;
  private final Committer committer;

  private final LocalCommitQueue commits;
  private final Entropy entropy;
  private final List<RecordedEdit> recordedEdits = new ArrayList<>();
  private final Map<DocumentName, CachedDocument> copies = new HashMap<>();
  private final Set<DocumentName> edited = new HashSet<>();

  /**
   * An edit, the name of its document at the time of the edit, and whether the edit created a
   * block.
   */
  private record RecordedEdit(DocumentEdit edit, DocumentName name, boolean writes) {}

  /** Thrown if an edit behaves differently at the commit than on the working copy. */
  private static final class EditDivergedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Repeats an edit and its hook for the commit, and turns their exceptions into {@link
   * EditDivergedException}. The caller gets the original exception when it retries the edit, and
   * may handle it.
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
        throw new EditDivergedException();
      }
    }
  }

  public TransactionWorkspace(
      DocumentCache documents,
      LocalStore local,
      Scopes scopes,
      LocalAuthor author,
      TransactionSequenceLock sequenceLock,
      Committer committer,
      LocalCommitQueue commits,
      Entropy entropy) {
    this.documents = documents;
    this.local = local;
    this.scopes = scopes;
    this.author = author;
    this.sequenceLock = sequenceLock;
    this.committer = committer;

    this.commits = commits;
    this.entropy = entropy;
  }

  /** Applies edits to the working copies atomically. */
  public List<EditResult> edit(List<DocumentEdit> edits) {
    committer.recoverInDoubtCommits();
    List<RecordedEdit> created = new ArrayList<>();
    List<EditResult> results = new ArrayList<>();
    try {
      for (DocumentEdit edit : edits) {
        scopes.require(edit.name().scope());
        scopes.access(edit.name().scope()).requireWrite();
        DocumentName name = local.tombstones().current(edit.name());
        CachedDocument copy = workingCopy(name);
        created.add(new RecordedEdit(edit, name, !copy.edit(edit.edit()).isEmpty()));
        results.add(new EditResult(copy.id(), List.of(), copy.snapshot()));
      }
    } catch (RuntimeException e) {
      edits.forEach(edit -> copies.remove(local.tombstones().current(edit.name())));
      throw e;
    }
    recordedEdits.addAll(created);
    created.forEach(recorded -> edited.add(recorded.name()));
    return results;
  }

  private CachedDocument workingCopy(DocumentName name) {
    CachedDocument existing = copies.get(name);
    if (existing != null) {
      return existing;
    }
    committer.prepareEdit(name.documentId());
    CachedDocument copy = documents.open(name).copy();
    documents.trim();
    if (edited.contains(name)) { // A failed edit invalidated the previous copy.
      recordedEdits.stream()
          .filter(recorded -> recorded.name().equals(name))
          .forEach(recorded -> copy.edit(recorded.edit().edit()));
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
    Map<DocumentId, byte[]> markers = TransactionMarker.createMarkers(parts(), entropy);
    List<Cid> blocks = new ArrayList<>();
    List<LocalEdit<?>> edits = new ArrayList<>();
    for (RecordedEdit recorded : recordedEdits) {
      Optional<byte[]> marker =
          Optional.ofNullable(
              recorded.writes() ? markers.remove(recorded.name().documentId()) : null);
      edits.add(
          new LocalEdit<>(
              recorded.edit().name(),
              document -> replay(recorded, document, marker),
              (document, created) -> blocks.addAll(created.stream().map(Block::cid).toList())));
    }
    sequenceLock.begin();
    try {
      commits.commitNow(edits, List.of());
      return Optional.of(blocks);
    } catch (EditDivergedException e) {
      return Optional.empty();
    } finally {
      sequenceLock.end();
    }
  }

  /**
   * Returns the minimum sequence number that each written document will reach. Every edit that
   * writes creates at least one block.
   */
  private List<TransactionMarker.Part> parts() {
    Map<DocumentName, Long> seqs = new LinkedHashMap<>();
    for (RecordedEdit recorded : recordedEdits) {
      if (recorded.writes()) {
        seqs.compute(recorded.name(), (name, seq) -> (seq == null ? ownSeq(name) : seq) + 1);
      }
    }
    List<TransactionMarker.Part> parts = new ArrayList<>();
    seqs.forEach(
        (name, seq) -> parts.add(new TransactionMarker.Part(name.scope(), name.documentId(), seq)));
    return parts;
  }

  private long ownSeq(DocumentName name) {
    return local.rows().seq(name.documentId(), author.id());
  }

  private static List<Block> replay(
      RecordedEdit recorded, CachedDocument document, Optional<byte[]> marker) {
    List<Block> created = document.edit(new Replay(recorded.edit().edit()), marker);
    if (created.isEmpty() == recorded.writes() || !document.name().equals(recorded.name())) {
      throw new EditDivergedException();
    }
    return created;
  }
}
