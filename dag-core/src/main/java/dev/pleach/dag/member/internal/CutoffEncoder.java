package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.Backports;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Encodes received blocks as cutoffs that each fit into one entry. */
final class CutoffEncoder {
  private static final int BLOCK_BYTES_MAX = 160_000;

  /** Further collections stay undecided until the next amendment. */
  private static final int SCOPES_MAX = 2_000;

  /** The space that the last cutoff has left for the items of each row about transactions. */
  private static final int LAST_ITEMS_MAX = 200;

  private CutoffEncoder() {}

  /**
   * Returns the cutoffs in their order. Only the last cutoff decides collections.
   *
   * @param staysWritable true for a collection whose blocks only limit the rights of an admin
   */
  static List<RevocationCutoff> encode(ReceivedBlocks received, Predicate<ScopeId> staysWritable) {
    Map<ScopeId, List<Cid>> rows = new HashMap<>();
    received
        .tips()
        .forEach(
            (scope, tips) -> rows.put(staysWritable.test(scope) ? adminKey(scope) : scope, tips));
    List<RevocationCutoff> parts = new ArrayList<>(RevocationCutoff.of(rows, BLOCK_BYTES_MAX));
    RevocationCutoff last = parts.remove(parts.size() - 1).with(CutoffMarker.CURRENT);
    List<byte[]> awaited = new ArrayList<>();
    received.awaited().forEach((chain, seq) -> awaited.add(AwaitedParts.encode(chain, seq)));
    awaited.sort(Backports::compareUnsigned);
    while (awaited.size() > LAST_ITEMS_MAX) {
      List<byte[]> items =
          awaited.subList(0, Math.min(awaited.size(), BLOCK_BYTES_MAX / Seen.PREFIX_BYTES));
      parts.add(RevocationCutoff.NONE.with(CutoffMarker.AWAITED, items));
      items.clear();
    }
    if (!awaited.isEmpty()) {
      last = last.with(CutoffMarker.AWAITED, awaited);
    }
    if (!received.searched().isEmpty()) {
      last = last.with(CutoffMarker.SEARCHED, items(received.searched(), LAST_ITEMS_MAX));
    }
    parts.replaceAll(part -> part.with(CutoffMarker.CURRENT).with(CutoffMarker.CONTINUED));
    Optional<Set<ScopeId>> undecided =
        received.undecided().filter(scopes -> scopes.size() <= SCOPES_MAX);
    Set<ScopeId> decided = new HashSet<>(received.tips().keySet());
    decided.removeAll(received.provisional());
    parts.add(
        last.with(
            undecided.isPresent() ? CutoffMarker.UNDECIDED : CutoffMarker.DECIDED,
            items(undecided.orElse(decided), SCOPES_MAX)));
    return parts;
  }

  private static List<byte[]> items(Set<ScopeId> scopes, int countMax) {
    return scopes.stream()
        .sorted()
        .limit(countMax)
        .map(scope -> Arrays.copyOf(scope.bytes(), Seen.PREFIX_BYTES))
        .toList();
  }

  /** Returns the key of a row that an earlier release must not take for a limit on writes. */
  static ScopeId adminKey(ScopeId scope) {
    return ScopeId.of(ByteBuffer.wrap(scope.bytes()).putLong(~scope.prefix64()).array());
  }
}
