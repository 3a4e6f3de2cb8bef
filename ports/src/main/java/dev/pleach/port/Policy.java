package dev.pleach.port;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.List;
import java.util.Map;

/**
 * Identifies who may write in a scope. Thread-safe.
 *
 * <p><b>Implementing this interface is deprecated.</b> A replica refuses to join a scope with any
 * policy other than {@link #open} and those of private databases. To restrict writes, use a private
 * database with roles, and a write rule for further conditions: see {@code
 * dev.pleach.docdb.WriteRule} and the guide "Rules for writes". The interface has no deprecation
 * annotation, because the predefined policies remain supported.
 */
public interface Policy {
  /**
   * Returns the canonical DAG-CBOR encoding of a static policy, which is hashed into the id of the
   * scope.
   */
  byte[] canonicalBytes();

  /**
   * Returns true if the author may write a block at the given frontier of the authority log. The
   * frontier is empty for a static policy. A replica never calls this method.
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
