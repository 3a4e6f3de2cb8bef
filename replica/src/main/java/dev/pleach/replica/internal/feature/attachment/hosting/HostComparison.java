package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingMessage.MessageType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the attachments that a host lacks, and the attachments that the host no longer needs. Must
 * be used only on the engine thread.
 */
public final class HostComparison {
  /**
   * Up to this many attachments are looked up one by one, at a cost that does not depend on the
   * other attachments of the host.
   */
  private static final int LOOKUPS_MAX = 12;

  private static final int LOOKUP_DIGITS = 8;

  private final Function<HostingMessage, CompletableFuture<HostingMessage>> host;
  private final Optional<Predicate<Digest>> isReleasable;
  private final ListedRanges listed;

  /** All referenced ids, in the form in which a host with all attachments lists them. */
  private final NavigableMap<String, Boolean> referenced = new TreeMap<>();

  /** The ids for which the caller needs a result. */
  private final NavigableMap<String, Digest> wanted = new TreeMap<>();

  private final Set<Digest> missing = new HashSet<>();
  private final List<Digest> unreferenced = new ArrayList<>();

  /**
   * Creates a comparison.
   *
   * @param isReleasable tests an id that only the host has; empty if the caller releases nothing
   */
  public HostComparison(
      Function<HostingMessage, CompletableFuture<HostingMessage>> host,
      Optional<Predicate<Digest>> isReleasable,
      ListedRanges listed) {
    this.listed = listed;
    this.host = host;
    this.isReleasable = isReleasable;
  }

  /** Adds an attachment of the database. Only a wanted attachment gets a result. */
  public void add(Digest id, boolean isWanted) {
    referenced.put(id.hex(), true);
    if (isWanted) {
      wanted.put(id.hex(), id);
    }
  }

  /** Returns true if the host has not listed a wanted attachment as complete. */
  public boolean isMissing(Digest id) {
    return missing.contains(id);
  }

  /** Returns at most as many ids as one request can release. */
  public List<Digest> unreferenced() {
    return List.copyOf(unreferenced);
  }

  /** Completes with {@code DONE}, or with the response that has ended the comparison. */
  public CompletableFuture<MessageType> run() {
    if (isReleasable.isPresent() || wanted.size() > LOOKUPS_MAX) {
      return compare("");
    }
    return compareInOrder(
        wanted.keySet().stream().map(id -> id.substring(0, LOOKUP_DIGITS)).toList());
  }

  private boolean wantsUnreferenced() {
    return isReleasable.isPresent() && unreferenced.size() < HostingMessage.ITEMS_MAX;
  }

  private CompletableFuture<MessageType> compare(String prefix) {
    if (!wantsUnreferenced() && IdRanges.withPrefix(wanted, prefix).isEmpty()) {
      return CompletableFuture.completedFuture(MessageType.DONE);
    }
    return host.apply(HostingMessage.list(prefix))
        .thenCompose(
            response -> {
              if (response.type() == MessageType.RANGES
                  && response.hashes().size() == IdRanges.FAN_OUT
                  && prefix.length() < IdRanges.PREFIX_MAX) {
                return compareSubranges(prefix, response.hashes());
              }
              if (response.type() == MessageType.IDS) {
                compareIds(prefix, response);
                return CompletableFuture.completedFuture(MessageType.DONE);
              }
              return CompletableFuture.completedFuture(
                  response.type() == MessageType.RETRY ? MessageType.RETRY : MessageType.FAILED);
            });
  }

  private CompletableFuture<MessageType> compareSubranges(String prefix, List<Digest> hashes) {
    List<String> differing = new ArrayList<>();
    for (int i = 0; i < IdRanges.FAN_OUT; i++) {
      String subrange = IdRanges.subrange(prefix, i);
      if (!IdRanges.hash(IdRanges.withPrefix(referenced, subrange)).equals(hashes.get(i))
          && (wantsUnreferenced()
              || !listed.containsAll(
                  hashes.get(i), IdRanges.withPrefix(wanted, subrange).values()))) {
        differing.add(subrange);
      }
    }
    return compareInOrder(differing);
  }

  private CompletableFuture<MessageType> compareInOrder(List<String> prefixes) {
    CompletableFuture<MessageType> all = CompletableFuture.completedFuture(MessageType.DONE);
    for (String prefix : prefixes) {
      all =
          all.thenCompose(
              previous ->
                  previous == MessageType.DONE
                      ? compare(prefix)
                      : CompletableFuture.completedFuture(previous));
    }
    return all;
  }

  private void compareIds(String prefix, HostingMessage response) {
    List<Digest> complete =
        response.hashes().stream().limit(Math.max(0, response.amount())).toList();
    IdRanges.withPrefix(wanted, prefix).values().stream()
        .filter(id -> !complete.contains(id))
        .forEach(missing::add);
    // The range of a lookup is too narrow to appear among the hashes of a later comparison.
    if (prefix.length() < LOOKUP_DIGITS) {
      cacheRange(response.hashes(), complete);
    }
    for (Digest id : response.hashes()) {
      if (wantsUnreferenced()
          && !referenced.containsKey(id.hex())
          && isReleasable.orElseThrow().test(id)) {
        unreferenced.add(id);
      }
    }
  }

  /** Computes the hash from the list, because the range may have changed since the host's hash. */
  private void cacheRange(List<Digest> ids, List<Digest> complete) {
    NavigableMap<String, Boolean> range = new TreeMap<>();
    ids.forEach(id -> range.put(id.hex(), complete.contains(id)));
    Digest hash = IdRanges.hash(range);
    complete.stream()
        .filter(id -> wanted.containsKey(id.hex()))
        .forEach(id -> listed.put(id, hash));
  }
}
