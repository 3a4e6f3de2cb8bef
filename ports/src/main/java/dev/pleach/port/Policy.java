package dev.pleach.port;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.List;
import java.util.Map;

/**
 * Decides which authors may write in a scope. A policy must be a pure function, so that every
 * replica reaches the same result. Thread-safe.
 */
public interface Policy {
  /**
   * Returns the canonical DAG-CBOR encoding of a static policy, which is hashed into the id of the
   * scope.
   */
  byte[] canonicalBytes();

  /**
   * Returns true if the author may write a block at the given frontier of the authority log. The
   * frontier is empty for a static policy.
   */
  boolean mayWrite(AuthorId author, List<Cid> authority);

  /**
   * Returns the policy {@code {"policy": "open"}}, which lets anyone who has the address read and
   * write.
   */
  static Policy open() {
    byte[] canonical = DagCbor.encode(Value.of(Map.of("policy", Value.of("open"))));
    return new Policy() {
      @Override
      public byte[] canonicalBytes() {
        return canonical.clone();
      }

      @Override
      public boolean mayWrite(AuthorId author, List<Cid> authority) {
        return true;
      }
    };
  }
}
