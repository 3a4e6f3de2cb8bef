package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Decides which writes take effect in the collections of private databases, in addition to the
 * roles. For example, a rule can let only admins set a price, or let only one member write a
 * certain field. Install a rule with {@link PleachOptions.Builder#rule(WriteRule)}.
 *
 * <p>A rule must be a pure function of its argument. It must be identical in all applications that
 * ever open the database, because a node with a different rule sees different documents. Web pages
 * and the command line cannot have such a rule, so prefer {@linkplain Database#setRules stored
 * rules}.
 *
 * <p><b>A rule also applies to all earlier writes.</b> A stricter rule therefore voids the stored
 * writes that it forbids, and the device reports {@link
 * dev.pleach.replica.Problem.Kind#WRITES_VOIDED_BY_RULE}. Stored rules restrict only later writes.
 *
 * <p>A local write that violates the rule throws {@link dev.pleach.replica.NotAllowedException}. A
 * write from another peer that violates the rule has no effect.
 */
@FunctionalInterface
public interface WriteRule {
  /**
   * Returns true if the write is allowed. This method is called on the engine thread, and must
   * return quickly.
   */
  boolean allows(Write write);

  /**
   * Returns the version of this rule, or empty if the rule has none, which is the default.
   *
   * <p>The views and indexes of a private database depend on the rule. Without a version, a node
   * rebuilds them at every start. With a version, a node rebuilds them only if the version differs
   * from the version of the previous start. The same applies to a subscriber's {@linkplain
   * Pleach#setScansHosts scan of a host}, which downloads the whole collection. An admin's device
   * {@linkplain Database#recordWriteRule records} the highest version in the database.
   */
  default OptionalInt version() {
    return OptionalInt.empty();
  }

  /**
   * Returns this rule with a {@linkplain #version version}. Change the version whenever the rule
   * changes, or queries keep returning the documents that the previous rule produced.
   *
   * @param version a number that is higher than the versions of all earlier rules
   */
  @CheckReturnValue
  default WriteRule withVersion(int version) {
    WriteRule rule = this;
    return new WriteRule() {
      @Override
      public boolean allows(Write write) {
        return rule.allows(write);
      }

      @Override
      public OptionalInt version() {
        return OptionalInt.of(version);
      }
    };
  }

  /**
   * A description of one change to a document, which a rule allows or rejects.
   *
   * @param member the {@linkplain Member#id id} of the member who made the change
   * @param role the role that the member had at the time of the change
   * @param collection the name of the collection
   * @param fields the top-level fields that the change modifies, directly or in a nested value
   * @param isDelete whether the change deletes the document, or drops the collection
   * @param id the {@code _id} of the document; empty for a drop, for a schema version, for a commit
   *     that changes nothing, and until the {@code _id} has arrived
   */
  record Write(
      String member,
      Role role,
      String collection,
      Set<String> fields,
      boolean isDelete,
      Optional<Value> id) {
    /** Creates a description without an {@code _id}. */
    public Write(
        String member, Role role, String collection, Set<String> fields, boolean isDelete) {
      this(member, role, collection, fields, isDelete, Optional.empty());
    }

    /** Creates a description with an immutable copy of the set. */
    public Write {
      fields = Set.copyOf(fields);
    }
  }
}
