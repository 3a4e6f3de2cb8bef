package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import java.util.function.UnaryOperator;

/** Converts stored blocks, including stubs, to readable views. */
public interface BlockViews {
  /** Returns a conversion for use until the store changes. */
  UnaryOperator<Block> opener(ScopeId scope, ScopeAccess access);
}
