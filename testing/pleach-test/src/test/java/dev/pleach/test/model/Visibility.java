package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.test.NetworkInspector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Determines which stored edits a device must show, while a document waits for a transaction or the
 * device lacks a key. A device records the version at which a document waits, and this class checks
 * that version.
 */
final class Visibility {
  private static final int DIGEST_BYTES = 32;

  private final Run run;

  /** The edits that no wait has hidden at the last check. */
  private final Map<Copy, Set<Edit>> lastVisible = new HashMap<>();

  /** Identifies a document on a device, until the device discards data. */
  private record Copy(Peer peer, int discards, TrackedDocument document) {}

  Visibility(Run run) {
    this.run = run;
  }

  /** Returns the expectation without the edits that wait or that the device cannot decrypt. */
  Expectation expectationOf(DocumentView view) {
    Expectation stored = view.expected();
    Set<Cid> unreadable = unreadableBlocks(view);
    if (!view.isWaiting() && unreadable.isEmpty()) {
      return stored;
    }
    Set<Edit> edits =
        Exemption.WAITING.covers(view.isWaiting()) ? editsBeforeWait(view) : stored.edits;
    return new Expectation(
        edits,
        Ledger.select(edits, stored.revoked::contains),
        Ledger.select(edits, edit -> Exemption.NO_KEY.covers(unreadable.contains(edit.cid))));
  }

  Set<Cid> unreadableBlocks(DocumentView view) {
    if (!run.rights.mayLackKey(view.peer())) {
      return Set.of();
    }
    return run.ask(view.peer(), replica -> replica.history(view.document().id())).stream()
        .filter(block -> block.payloadType() == Block.TYPE_SEALED || hasSealedRecord(view, block))
        .map(Block::cid)
        .collect(Collectors.toSet());
  }

  /** Returns true for a stub whose purge record has arrived, but cannot be decrypted. */
  private boolean hasSealedRecord(DocumentView view, Block block) {
    return block.isStub()
        && !block.isOpened()
        && run.ask(view.peer(), replica -> replica.purgers(block.document()))
            .containsKey(block.cid());
  }

  /** Reads the record of a wait, which consists of a time and the digests of the visible heads. */
  Set<Edit> editsBeforeWait(DocumentView view) {
    byte[] wait = readRecord(view, StoreSchema.Records.WAITING_DOCUMENTS).orElseThrow();
    List<Cid> heads = new ArrayList<>();
    for (int at = Long.BYTES; at < wait.length; at += DIGEST_BYTES) {
      heads.add(Cid.ofBlock(Digest.of(Arrays.copyOfRange(wait, at, at + DIGEST_BYTES))));
    }
    Set<Cid> version = run.recorder.withAncestors(heads);
    return Ledger.select(view.expected().edits, edit -> version.contains(edit.cid));
  }

  /** Returns true if a subscriber has evicted a document that waits, and so shows no state. */
  static boolean isEvictedAndWaiting(DocumentView view) {
    return view.isWaiting()
        && view.shown().isEmpty()
        && view.peer().subscribed.contains(view.location().collection())
        && readRecord(view, StoreSchema.Records.HIDDEN_DOCUMENTS).isPresent();
  }

  /**
   * Returns true if a subscriber cannot continue the visible version of a waiting document, because
   * the document or the subscriber's own edits were evicted.
   */
  boolean isReleasedByWrite(DocumentView view) {
    if (!view.isWaiting() || !view.peer().subscribed.contains(view.location().collection())) {
      return false;
    }
    Set<Edit> visible = editsBeforeWait(view);
    return isEvictedAndWaiting(view)
        || view.lacksOwnEdits(run)
        || view.expected().edits.stream()
            .anyMatch(edit -> edit.author.equals(view.peer().name()) && !visible.contains(edit));
  }

  /** Returns a view of the version on which a write builds. */
  DocumentView baseOfWrite(DocumentView view) {
    if (!view.isWaiting()) {
      return view;
    }
    boolean isReleased = isReleasedByWrite(view);
    Set<Edit> edits = isReleased ? view.expected().edits : editsBeforeWait(view);
    return new DocumentView(
        view.peer(),
        view.document(),
        isReleased
            ? DocumentView.merge(
                run, view.peer(), view.document().id(), Value.of(view.location().id()))
            : view.shown(),
        new Expectation(edits, Ledger.select(edits, view.expected().revoked::contains)),
        false,
        view.isHidden());
  }

  private static Optional<byte[]> readRecord(DocumentView view, String prefix) {
    return NetworkInspector.disk(view.peer().device)
        .copy()
        .open()
        .states()
        .get(prefix + view.document().id().hex());
  }

  /**
   * Checks that a wait hides a part of a transaction. An edit that was visible must stay visible,
   * unless the edit is a hidden part or follows one.
   */
  void checkWait(DocumentView view, Set<Edit> visible) {
    Copy copy =
        new Copy(
            view.peer(), run.model.discards.getOrDefault(view.peer().name(), 0), view.document());
    Set<Edit> before = lastVisible.getOrDefault(copy, Set.of());
    lastVisible.put(copy, view.isHidden() ? Set.of() : visible);
    Set<Edit> hidden = Ledger.select(view.expected().edits, edit -> !visible.contains(edit));
    Set<Edit> parts = Ledger.select(hidden, edit -> edit.call.size() > 1);
    run.check(
        !view.isWaiting() || !parts.isEmpty(),
        Invariant.TRUTHFUL_STATUS,
        () -> view + " waits without a transaction");
    for (Edit edit : Ledger.select(hidden, before::contains)) {
      run.check(
          parts.contains(edit) || !Collections.disjoint(parts, edit.past),
          Invariant.DURABILITY,
          () -> "the wait of " + view + " hides the earlier " + edit);
    }
  }
}
