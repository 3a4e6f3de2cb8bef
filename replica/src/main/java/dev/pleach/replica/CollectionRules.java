package dev.pleach.replica;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rules that restrict writes in one collection of a private database. Rules never restrict
 * reads. Immutable. See docs/how-to/rules.md.
 *
 * <p>The <em>creator</em> of a document is the member whose id, followed by a colon, begins the
 * document's {@code _id}.
 *
 * @param isCreatorOnly whether only the creator and admins may insert, change and delete a document
 * @param isInsertOnly whether only the creator and admins may insert a document, and only admins
 *     may change and delete a document
 * @param fields the lowest role that may write each top-level field; deleting a document requires
 *     all these roles
 */
public record CollectionRules(
    boolean isCreatorOnly, boolean isInsertOnly, Map<String, Role> fields) {
  /** The maximum number of fields with a role. */
  public static final int FIELDS_MAX = 64;

  /** The maximum length of a field's name. */
  public static final int FIELD_CHARS_MAX = 256;

  /** The rules that restrict nothing. */
  public static final CollectionRules NONE = new CollectionRules(false, false, Map.of());

  private static final String CREATOR_ONLY = "creatorOnly";
  private static final String INSERT_ONLY = "insertOnly";
  private static final String FIELDS = "fields";

  /**
   * Validates and copies the fields.
   *
   * @throws IllegalArgumentException if a name is no top-level field, a role is below admin, or a
   *     limit is exceeded
   */
  public CollectionRules {
    fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    if (fields.size() > FIELDS_MAX) {
      throw new IllegalArgumentException(
          "rules name at most " + FIELDS_MAX + " fields, got " + fields.size());
    }
    fields.forEach(CollectionRules::validateField);
  }

  private static void validateField(String field, Role role) {
    if (field.isEmpty()
        || field.length() > FIELD_CHARS_MAX
        || field.contains(".")
        || field.equals("_id")) {
      throw new IllegalArgumentException(
          "a rule needs a top-level field other than _id, with 1 to "
              + FIELD_CHARS_MAX
              + " characters, got '"
              + field
              + "'");
    }
    if (!role.mayInvite()) {
      throw invalidRole(field);
    }
  }

  private static IllegalArgumentException invalidRole(String field) {
    return new IllegalArgumentException(
        "the role for the field '" + field + "' must be 'admin' or 'owner'");
  }

  /** Returns a copy in which only the creator and admins may write a document. */
  @CheckReturnValue
  public CollectionRules withCreatorOnly() {
    return new CollectionRules(true, isInsertOnly, fields);
  }

  /** Returns a copy in which only admins may change and delete documents. */
  @CheckReturnValue
  public CollectionRules withInsertOnly() {
    return new CollectionRules(isCreatorOnly, true, fields);
  }

  /** Returns a copy in which writing a top-level field requires at least a role. */
  @CheckReturnValue
  public CollectionRules withField(String field, Role role) {
    Map<String, Role> all = new TreeMap<>(fields);
    all.put(field, role);
    return new CollectionRules(isCreatorOnly, isInsertOnly, all);
  }

  /** Returns a map with the keys {@code creatorOnly}, {@code insertOnly} and {@code fields}. */
  public Value toValue() {
    Map<String, Value> roles = new TreeMap<>();
    fields.forEach((field, role) -> roles.put(field, Value.of(role.word())));
    return Value.of(
        Map.of(
            CREATOR_ONLY,
            Value.of(isCreatorOnly),
            INSERT_ONLY,
            Value.of(isInsertOnly),
            FIELDS,
            Value.of(roles)));
  }

  /**
   * Parses the form of {@link #toValue}, in which every key is optional.
   *
   * @throws IllegalArgumentException if a key is unknown or a value is invalid, so that a
   *     misspelled rule never allows more
   */
  public static CollectionRules fromValue(Value value) {
    Map<String, Value> entries = requireMap("rules", value);
    for (String key : entries.keySet()) {
      if (!List.of(CREATOR_ONLY, INSERT_ONLY, FIELDS).contains(key)) {
        throw new IllegalArgumentException(
            "'" + key + "' is not a rule; the rules are creatorOnly, insertOnly and fields");
      }
    }
    Map<String, Role> roles = new TreeMap<>();
    Value named = entries.get(FIELDS);
    if (named != null) {
      requireMap(FIELDS, named).forEach((field, word) -> roles.put(field, parseRole(field, word)));
    }
    return new CollectionRules(
        parseFlag(entries, CREATOR_ONLY), parseFlag(entries, INSERT_ONLY), roles);
  }

  private static Map<String, Value> requireMap(String name, Value value) {
    if (value instanceof Value.MapValue map) {
      return map.entries();
    }
    throw new IllegalArgumentException("'" + name + "' must be an object");
  }

  private static Role parseRole(String field, Value word) {
    return Stream.of(Role.values())
        .filter(role -> Value.of(role.word()).equals(word))
        .findFirst()
        .orElseThrow(() -> invalidRole(field));
  }

  private static boolean parseFlag(Map<String, Value> entries, String key) {
    Value flag = entries.getOrDefault(key, Value.of(false));
    if (!flag.equals(Value.of(true)) && !flag.equals(Value.of(false))) {
      throw new IllegalArgumentException("'" + key + "' must be true or false");
    }
    return flag.equals(Value.of(true));
  }
}
