package dev.pleach.test.year;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One action of a user, described by the facts that the action changes. A fact is a field of a
 * document with a string value. A word of a text or a photo is a field whose value is its number of
 * copies, and the field {@link #EXISTS} tells whether the document is shown.
 */
final class Operation {
  static final String EXISTS = "exists";
  static final String ABSENT = "0";
  static final String ONCE = "1";

  enum State {
    /** The call has returned, so the operation must take effect. */
    ACKNOWLEDGED,
    /** The operation may or may not take effect. */
    UNCERTAIN,
    /** The operation must have no effect. */
    VOID
  }

  /**
   * A new value of a field.
   *
   * @param seen the value that the user has seen and overwritten, if the ledger needs that value
   */
  record Fact(String id, String field, Optional<String> seen, String value) {}

  final String description;
  final List<Fact> facts = new ArrayList<>();
  final Map<String, Long> increments = new LinkedHashMap<>();

  /** The collection, if devices can evict the collection, or sync the collection separately. */
  Optional<String> collection = Optional.empty();

  State state = State.ACKNOWLEDGED;

  /** True if the device has shown "saved" after the operation. */
  boolean wasShownAsSaved;

  /** True if the device has had any connection after the operation. */
  boolean couldHaveLeft;

  // The ledger sets the remaining fields.
  int index;
  int day;
  int earlierLosses;
  String origin = "";
  BitSet past = new BitSet();

  Operation(String description) {
    this.description = description;
  }

  /** Adds a fact. The first fact must be one by which a screen reveals the operation. */
  Operation set(String id, String field, Object value) {
    facts.add(new Fact(id, field, Optional.empty(), value.toString()));
    return this;
  }

  /**
   * Adds a fact that overwrites the value which the user has seen, even without a recorded sync.
   */
  Operation replace(String id, String field, Object seen, Object value) {
    facts.add(new Fact(id, field, Optional.of(seen.toString()), value.toString()));
    return this;
  }

  /** Adds the fact that a document exists. An edit also overrides a concurrent delete. */
  Operation keep(String id) {
    return set(id, EXISTS, ONCE);
  }

  Operation increment(String counter, long amount) {
    increments.merge(counter, amount, Long::sum);
    return this;
  }

  Operation in(String name) {
    collection = Optional.of(name);
    return this;
  }

  @Override
  public String toString() {
    return String.format("%s by %s on day %d (%s)", description, origin, day, state);
  }
}
