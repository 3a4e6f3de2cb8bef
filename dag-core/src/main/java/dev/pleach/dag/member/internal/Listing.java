package dev.pleach.dag.member.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * The blocks that one entry keeps in effect.
 *
 * @param isByAdmin true if the author of the entry was an admin, and did not lose that role
 *     concurrently
 */
record Listing(EntryNode node, RevocationCutoff cutoff, boolean isByAdmin) {
  /**
   * Returns true if an admin has written the entry, and that admin is not the given member or
   * device.
   */
  boolean isByOtherAdmin(Digest subject) {
    Authorization author = node.authorization().orElseThrow();
    return isByAdmin
        && !author.member().digest().equals(subject)
        && !Revocations.subjectOf(author.device()).equals(subject);
  }

  boolean decides(ScopeId scope) {
    if (!cutoff.has(CutoffMarker.CURRENT)) {
      return cutoff.prefixesIn(scope).isPresent();
    }
    byte[] item = Arrays.copyOf(scope.bytes(), Seen.PREFIX_BYTES);
    return cutoff
            .items(CutoffMarker.DECIDED)
            .filter(items -> Seen.containsPrefix(items, item))
            .isPresent()
        || cutoff
            .items(CutoffMarker.UNDECIDED)
            .filter(items -> !Seen.containsPrefix(items, item))
            .isPresent();
  }

  /** Returns this listing without the blocks that a later listing withdraws. */
  Listing after(Listing later) {
    return later
        .cutoff
        .items(CutoffMarker.WITHDRAWN)
        .filter(items -> Seen.containsPrefix(items, Seen.digestPrefix(node.cid())))
        .map(items -> new Listing(node, cutoff.without(items), isByAdmin))
        .orElse(this);
  }

  /** Returns the blocks whose author keeps the former role for them. */
  Stream<byte[]> adminRows(ScopeId scope) {
    return Stream.of(scope, CutoffEncoder.adminKey(scope))
        .flatMap(key -> cutoff.prefixesIn(key).stream());
  }
}
