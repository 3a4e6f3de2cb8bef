package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Entropy;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Collects and commits the edits of one transaction. Each edit first runs on a working copy of its
 * document. That run gives the caller the edit's result, and determines which documents the
 * transaction writes. The commit runs the edits again on the real documents. Must be used only on
 * the engine thread.
 */
public final class TransactionWorkspace {
  private static final int PREPARED_PER_STEP = 256;

  private final LocalStore local;
  private final Scopes scopes;
  private final LocalAuthor author;
  private final Committer committer;

  private final LocalCommitQueue commits;
  private final Entropy entropy;
  private final List<RecordedEdit> recordedEdits = new ArrayList<>();
  private final WorkingCopies copies;

  /**
   * An edit, the name of its document at the time of the edit, and the minimum number of blocks
   * that the edit creates.
   */
  private record RecordedEdit(DocumentEdit edit, DocumentName name, int blocks) {
    static RecordedEdit of(DocumentEdit edit, DocumentName name, List<Block> created) {
      int continued = (int) created.stream().filter(TransactionMarker::isContinued).count();
      return new RecordedEdit(edit, name, created.isEmpty() ? 0 : continued + 1);
    }

    boolean writes() {
      return blocks > 0;
    }
  }

  /**
   * Repeats an edit and its hook for the commit, and turns their exceptions into {@link
   * SteppedEdits.ConflictException}. The caller gets the original exception when it retries the
   * edit, and may handle it.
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
      } catch (RuntimeException _) {
        throw new SteppedEdits.ConflictException();
      }
    }
  }

  public TransactionWorkspace(
      DocumentCache documents,
      LocalStore local,
      Scopes scopes,
      LocalAuthor author,
      Committer committer,
      LocalCommitQueue commits,
      Entropy entropy) {
    this.copies = new WorkingCopies(documents, committer);
    this.local = local;
    this.scopes = scopes;
    this.author = author;
    this.committer = committer;

    this.commits = commits;
    this.entropy = entropy;
  }

  /**
   * Applies a list of edits to the working copies atomically, in several steps. No other method of
   * the workspace may be called until the last step has ended.
   */
  public final class EditCall {
    private final List<DocumentEdit> edits;
    private final List<RecordedEdit> created = new ArrayList<>();
    private final Listener listener;

    private EditCall(List<DocumentEdit> edits, Listener listener) {
      this.edits = edits;
      this.listener = listener;
    }

    /** Applies some edits, and returns true after the last edit. */
    public boolean step(BooleanSupplier isTimeUp) {
      try {
        committer.recoverInDoubtCommits();
        for (int i = 0;
            i < local.thresholds().editsPerStep() && created.size() < edits.size();
            i++) {
          apply(edits.get(created.size()));
          if (isTimeUp.getAsBoolean()) {
            break;
          }
        }
      } catch (RuntimeException e) {
        created.forEach(recorded -> copies.discardLast(recorded.name()));
        throw e;
      }
      if (created.size() < edits.size()) {
        return false;
      }
      recordedEdits.addAll(created);
      return true;
    }

    private void apply(DocumentEdit edit) {
      scopes.require(edit.name().scope());
      scopes.access(edit.name().scope()).requireWrite();
      scopes.access(edit.name().scope()).requireNoResignation();
      DocumentName name = local.tombstones().current(edit.name());
      WorkingCopies.Result result = copies.apply(name, edit.edit());
      created.add(RecordedEdit.of(edit, name, result.created()));
      listener.onApplied(
          new EditResult(result.document().id(), List.of(), result.document().snapshot()),
          result.created().stream().mapToLong(block -> block.payload().length).sum(),
          result.otherBytes());
    }
  }

  /**
   * Receives the result of each edit, the size of its ops, and the memory of the other working
   * copies.
   */
  public interface Listener {
    void onApplied(EditResult result, long payloadBytes, long copiesBytes);
  }

  public EditCall newEditCall(List<DocumentEdit> edits, Listener listener) {
    return new EditCall(edits, listener);
  }

  /**
   * Commits the edits, and completes with the durable blocks. Completes with empty, and writes
   * nothing, if {@code isValid} returns false or an edit behaves differently than on its working
   * copy.
   */
  public CompletionStage<Optional<List<Cid>>> commit(BooleanSupplier isValid) {
    copies.clear();
    SteppedEdits<List<Cid>> request =
        new SteppedEdits<>(
            recordedEdits.stream().map(edit -> edit.name().scope()).collect(Collectors.toSet()),
            recordedEdits.size(),
            new Preparation(isValid)::step,
            isValid);
    return commits
        .submit(request)
        .thenApply(done -> done.map(all -> all.stream().flatMap(List::stream).toList()));
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw new SteppedEdits.ConflictException();
    }
  }

  /** Computes the markers, and creates the edits of the commit. */
  private final class Preparation {
    private final BooleanSupplier isValid;
    private final Map<DocumentName, Long> storedSeqs = new HashMap<>();

    /** The minimum sequence number that each written document will reach. */
    private final Map<DocumentName, TransactionMarker.Part> parts = new LinkedHashMap<>();

    private final Set<DocumentName> written = new HashSet<>();
    private int next;

    Preparation(BooleanSupplier isValid) {
      this.isValid = isValid;
    }

    Optional<List<LocalEdit<List<Cid>>>> step() {
      require(next > 0 || isValid.getAsBoolean());
      int end = Math.min(recordedEdits.size(), next + PREPARED_PER_STEP);
      recordedEdits.subList(next, end).stream().filter(RecordedEdit::writes).forEach(this::addPart);
      next = end;
      if (next < recordedEdits.size()) {
        return Optional.empty();
      }
      Map<DocumentId, byte[]> markers =
          TransactionMarker.createMarkers(List.copyOf(parts.values()), entropy);
      Queue<RecordedEdit> unapplied = new ArrayDeque<>(recordedEdits);
      recordedEdits.clear();
      return Optional.of(
          unapplied.stream()
              .map(one -> toLocalEdit(one.edit().name(), unapplied, markers))
              .toList());
    }

    private void addPart(RecordedEdit recorded) {
      DocumentName name = recorded.name();
      long stored = storedSeqs.computeIfAbsent(name, TransactionWorkspace.this::ownSeq);
      parts.compute(
          name,
          (_, part) ->
              new TransactionMarker.Part(
                  name.scope(),
                  name.documentId(),
                  (part == null ? stored : part.seq()) + recorded.blocks()));
    }

    /**
     * Returns an edit that removes the first recorded edit from a queue, and repeats that edit. The
     * operands of each edit are thus released as soon as its blocks exist.
     */
    private LocalEdit<List<Cid>> toLocalEdit(
        DocumentName requested, Queue<RecordedEdit> unapplied, Map<DocumentId, byte[]> markers) {
      return new LocalEdit<>(
          requested,
          document -> {
            RecordedEdit recorded = unapplied.remove();
            DocumentName name = recorded.name();
            Optional<byte[]> marker = Optional.ofNullable(markers.get(document.id()));
            boolean isFirst = marker.isPresent() && recorded.writes() && written.add(name);
            // The markers would be wrong if the engine had written the document in a pause.
            require(!isFirst || ownSeq(name) == storedSeqs.getOrDefault(name, 0L));
            return replay(recorded, document, marker, isFirst);
          },
          (_, created) -> created.stream().map(Block::cid).toList());
    }
  }

  private long ownSeq(DocumentName name) {
    return local.rows().seq(name.documentId(), author.id());
  }

  private static List<Block> replay(
      RecordedEdit recorded, CachedDocument document, Optional<byte[]> marker, boolean isFirst) {
    List<Block> created = document.edit(new Replay(recorded.edit().edit()), marker, isFirst);
    require(created.isEmpty() != recorded.writes() && document.name().equals(recorded.name()));
    require(created.size() >= recorded.blocks());
    return created;
  }
}
