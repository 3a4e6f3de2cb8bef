package dev.pleach.docdb;

import dev.pleach.dag.member.Role;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Says which writes count in the collections of closed databases, beyond what roles say: a price
 * that admins alone set, a field that its member alone writes. {@link PleachOptions.Builder#rule}
 * brings it in.
 *
 * <p>A pure function of its argument, and the same in all programs that open the database, for
 * ever: whoever has another one sees other documents. A program that breaks the rule itself is told
 * so by a {@link dev.pleach.replica.NotAllowedException}; what others write against it shows
 * nowhere.
 */
@FunctionalInterface
public interface WriteRule {
  /** Returns true if the write counts. Called on the engine's thread; must return soon. */
  boolean allows(Write write);

  /**
   * Returns the version of this rule, or empty if the rule has none, which is the default.
   *
   * <p>The views and indexes of a closed database depend on the rule. Without a version, a node
   * rebuilds them at every start. With a version, a node rebuilds them only if the version differs
   * from the version of the previous start. The version stays on this device.
   */
  default OptionalInt version() {
    return OptionalInt.empty();
  }

  /**
   * Returns this rule with a {@linkplain #version version}. Change the version whenever the rule
   * changes, or queries keep returning the documents that the previous rule produced.
   *
   * @param version any number that no different rule has had
   */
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
   * One change of a document.
   *
   * @param member who made it, {@link Member#id}
   * @param role what that member was then
   * @param collection where
   * @param fields the fields of the document that it touches, themselves or within
   * @param isDelete whether it deletes the document
   */
  record Write(String member, Role role, String collection, Set<String> fields, boolean isDelete) {
    /** Copies the set. */
    public Write {
      fields = Set.copyOf(fields);
    }
  }
}
