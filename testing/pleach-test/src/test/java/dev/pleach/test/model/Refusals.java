package dev.pleach.test.model;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.NotAMemberException;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.PurgeIncompleteException;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.replica.NotAllowedException;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Decides whether a scenario has given Pleach a reason to refuse a call. */
final class Refusals {
  private Refusals() {}

  /** Returns true for the exceptions with which Pleach refuses a call and changes nothing. */
  static boolean isRefusal(Throwable thrown) {
    if (thrown instanceof BulkWriteException bulk) {
      return bulk.failures().values().stream().allMatch(Refusals::isRefusal);
    }
    return isAboutRights(thrown)
        || isAboutContent(thrown)
        || isAboutEviction(thrown)
        || thrown instanceof PeerTimeoutException
        || thrown instanceof PurgeIncompleteException
        || thrown instanceof UnknownCollectionException;
  }

  private static boolean isAboutEviction(Throwable thrown) {
    return thrown instanceof IllegalStateException
        && String.valueOf(thrown.getMessage()).contains("was evicted from this device");
  }

  private static boolean isAboutRights(Throwable thrown) {
    return thrown instanceof NotAllowedException || thrown instanceof NotAMemberException;
  }

  private static boolean isAboutContent(Throwable thrown) {
    return thrown instanceof InvalidQueryException
        || thrown instanceof InvalidDocumentException
        || thrown instanceof DuplicateIdException;
  }

  /**
   * Checks the refusal of an edit against the roles of the device and the documents before the
   * call.
   */
  static boolean isJustified(
      Run run, RuntimeException thrown, Set<Role> roles, Map<Intent, DocumentView> before) {
    if (thrown instanceof PeerTimeoutException) {
      // A subscriber with a full disk cannot store the document that the peer sends.
      return run.has(Feature.FRAME_LOSS)
          || run.has(Feature.CRASHES)
          || before.values().stream().anyMatch(view -> view.peer().isDiskFull)
          || (!run.staysConnected()
              && before.values().stream().anyMatch(view -> isMissingOnSubscriber(run, view)));
    }
    if (thrown instanceof UnknownCollectionException) {
      // The removal of the collection may arrive while a subscriber waits for a document.
      return before.values().stream()
          .anyMatch(
              view ->
                  view.peer().subscribed.contains(view.location().collection())
                      && run.model.dropped.contains(view.location().collection())
                      && view.peer().find(view.location().collection()).isEmpty());
    }
    if (isAboutRights(thrown)) {
      boolean isAboutRule =
          run.has(Feature.WRITE_RULES)
              && String.valueOf(thrown.getMessage()).contains("write rule");
      return !roles.stream().allMatch(isAboutRule ? Role::mayInvite : Role::mayWrite);
    }
    if ((isAboutEviction(thrown) || thrown instanceof DuplicateIdException)
        && !run.has(Feature.SEQUENTIAL)
        && before.values().stream().anyMatch(view -> view.lacksOwnEdits(run))) {
      return true;
    }
    return isAboutContent(thrown)
        && before.entrySet().stream()
            .anyMatch(
                entry ->
                    isInvalid(run, entry.getKey(), entry.getValue())
                        || isInvalidAfterFetch(run, entry.getKey(), entry.getValue().peer()));
  }

  private static boolean isMissingOnSubscriber(Run run, DocumentView view) {
    return view.peer().subscribed.contains(view.location().collection())
        && (view.shown().isEmpty() || view.lacksOwnEdits(run));
  }

  private static boolean isInvalidAfterFetch(Run run, Intent intent, Peer peer) {
    return peer.subscribed.contains(intent.location().collection())
        && DocumentView.read(run, peer, intent.location())
            .filter(view -> isInvalid(run, intent, view))
            .isPresent();
  }

  private static boolean isInvalid(Run run, Intent intent, DocumentView view) {
    Optional<PlainDocument> shown = view.latest(run).map(PlainDocument::of);
    if (intent.isRejectedBy(shown)) {
      return true;
    }
    OptionalLong maximum = view.collection().schema().int64("properties.rank.maximum");
    return maximum.isPresent()
        && (intent.target().isPresent()
            || intent
                .effect()
                .apply(shown)
                .filter(
                    after ->
                        after.fields().get("rank") instanceof BigDecimal rank
                            && rank.longValue() > maximum.getAsLong())
                .isPresent());
  }
}
