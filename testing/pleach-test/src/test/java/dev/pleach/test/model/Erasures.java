package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.test.TestDevice;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Records the erasures of a scenario, and finds the devices that may have applied them. */
final class Erasures {
  private final Run run;
  private final List<Erasure> erasures = new ArrayList<>();

  /**
   * Describes a call that erases documents or a collection.
   *
   * @param entries the blocks that the call has added to the erasure list
   */
  private record Erasure(String author, Predicate<TrackedDocument> targets, List<Cid> entries) {}

  Erasures(Run run) {
    this.run = run;
  }

  /** Records a call that has started when the recorder had {@code earlierBlocks} blocks. */
  void add(Peer author, Predicate<TrackedDocument> targets, int earlierBlocks) {
    List<Cid> entries =
        run.recorder.blocksSince(earlierBlocks).stream()
            .filter(block -> block.payloadType() == Block.TYPE_ERASURE)
            .map(Block::cid)
            .filter(cid -> run.recorder.firstDeviceOf(cid).equals(author.name()))
            .toList();
    erasures.add(new Erasure(author.name(), targets, entries));
  }

  private Stream<Erasure> of(TrackedDocument document) {
    return erasures.stream().filter(erasure -> erasure.targets.test(document));
  }

  /** Returns true if any device has erased a document, even if the erasure is revoked. */
  boolean wasErased(TrackedDocument document) {
    return of(document).findAny().isPresent();
  }

  /** Returns true if a member has erased a document, and has lost the right to erase. */
  boolean wasErasedByFormerAdmin(TrackedDocument document) {
    return of(document).anyMatch(erasure -> run.rights.hasLostAdminRole(erasure.author));
  }

  /** Returns true if a device has ever stored an erasure of a document. */
  boolean hasReached(TestDevice device, TrackedDocument document) {
    return mayApply(device, document, Set.of());
  }

  /**
   * Returns true if a device has ever stored an erasure of a document, and no decision among some
   * known blocks revokes the erasure.
   */
  boolean mayApply(TestDevice device, TrackedDocument document, Set<Cid> known) {
    return of(document)
        .anyMatch(
            erasure ->
                erasure.entries.stream()
                    .anyMatch(
                        entry ->
                            run.recorder.devicesOf(entry).contains(device.name())
                                && !run.rights.revokesErasure(known, erasure.author, entry)));
  }
}
