package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Encodes received blocks as cutoffs that each fit into one entry. */
final class CutoffEncoder {
  private static final int BLOCK_BYTES_MAX = 160_000;

  /** Further collections stay undecided until the next amendment. */
  private static final int SCOPES_MAX = 2_000;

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
    parts.replaceAll(part -> part.with(CutoffMarker.CURRENT).with(CutoffMarker.CONTINUED));
    parts.add(
        received
            .undecided()
            .filter(scopes -> scopes.size() <= SCOPES_MAX)
            .map(scopes -> last.with(CutoffMarker.UNDECIDED, items(scopes)))
            .orElseGet(() -> last.with(CutoffMarker.DECIDED, items(received.tips().keySet()))));
    return parts;
  }

  private static List<byte[]> items(Set<ScopeId> scopes) {
    return scopes.stream()
        .sorted()
        .limit(SCOPES_MAX)
        .map(scope -> Arrays.copyOf(scope.bytes(), Seen.PREFIX_BYTES))
        .toList();
  }

  /** Returns the key of a row that an earlier release must not take for a limit on writes. */
  static ScopeId adminKey(ScopeId scope) {
    return ScopeId.of(ByteBuffer.wrap(scope.bytes()).putLong(~scope.prefix64()).array());
  }
}
