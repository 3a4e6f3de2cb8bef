package dev.pleach.dag.sync.internal;

import java.util.Optional;

/**
 * The body of a SCOPE_LIST, which contains the doc items of one part of a scope in ascending order.
 *
 * @param firstGroup the two-byte prefix of the first item's group if the items are grouped on the
 *     wire; otherwise empty
 * @param items (doc8, state8)*, ungrouped in either case
 */
public record ScopeItems(Optional<Integer> firstGroup, PackedItems items) {
  /** The number of documents from which a scope is listed in groups. */
  public static final int GROUPED_FROM = 65_536;
}
