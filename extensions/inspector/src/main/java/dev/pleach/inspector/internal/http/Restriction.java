package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import dev.pleach.inspector.internal.text.Failures;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * An optional request field that limits access. Ignoring a misspelling of such a field would grant
 * more than the caller intended. Other unknown fields must be ignored, because existing clients may
 * send them.
 */
enum Restriction {
  PRIVATE("private", "priv(?!ileg).*|.*private.*|(is)?(encrypt.*|secret)"),
  CLOSED("closed", "isclosed?"),
  RECOVERABLE("recoverable", ".*recover.*"),
  KEY_PER_COLLECTION("keyPerCollection", ".*(key.*coll|coll.*key).*"),
  COLLECTIONS("collections", ".*collection.*|coll?s?|scopes?|only|(reads|writes)only"),
  EXPIRES("expires", ".*expir.*|exp|(ttl|validfor|validuntil|lifetime|maxage).*"),
  READ_ONLY("role", "(is)?readonly"),
  PULL_ONLY("pullOnly", "pull|ispullonly|onlypull"),
  PUSH_ONLY("pushOnly", "push|ispushonly|onlypush");

  private final String field;

  /** Matches other names for the field, in lower case and without separators. */
  private final Pattern synonyms;

  Restriction(String field, String synonyms) {
    this.field = field;
    this.synonyms = Pattern.compile(synonyms);
  }

  /**
   * Rejects a request with a field that resembles this restriction. Call this method only if the
   * request does not set the restriction, because the field is harmless otherwise.
   */
  void rejectMisspelling(JsonNode request) {
    for (Map.Entry<String, JsonNode> entry : request.properties()) {
      if (!entry.getKey().equals(field) && isRequestedBy(entry)) {
        throw new Failures.BadInputException(
            "the unknown field '"
                + entry.getKey()
                + "' would not limit access: use '"
                + field
                + "', or remove the field");
      }
    }
  }

  /** Rejects a request that asks for one of the restrictions in any spelling. */
  static void rejectUnsupported(JsonNode request, String reason, Restriction... restrictions) {
    for (Map.Entry<String, JsonNode> entry : request.properties()) {
      if (Arrays.stream(restrictions).anyMatch(one -> one.isRequestedBy(entry))) {
        throw new Failures.BadInputException(reason + ": omit '" + entry.getKey() + "'");
      }
    }
  }

  private boolean isRequestedBy(Map.Entry<String, JsonNode> entry) {
    String name = normalize(entry.getKey());
    JsonNode value = entry.getValue();
    String text = normalize(value.asText());
    if (this == PRIVATE && name.matches("(is)?public|visibility|privacy|access")) {
      return text.matches("false|private|closed");
    }
    if (value.isNull()
        || value.equals(BooleanNode.FALSE)
        || (value.isArray() && value.isEmpty())
        || (this == EXPIRES && text.equals("never"))) {
      return false;
    }
    boolean isSimilar = isWithinEdits(name, normalize(field), field.length() > 8 ? 2 : 1);
    return synonyms.matcher(name).matches()
        || (isSimilar && (this != READ_ONLY || text.equals("read")));
  }

  static String normalize(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }

  /**
   * Returns true if at most the given number of insertions, deletions, substitutions and
   * transpositions makes the strings equal.
   */
  static boolean isWithinEdits(String a, String b, int edits) {
    if (Math.abs(a.length() - b.length()) > edits) {
      return false;
    }
    if (a.isEmpty() || b.isEmpty()) {
      return true;
    }
    boolean isTransposed = a.indexOf(b.charAt(0)) == 1 && b.indexOf(a.charAt(0)) == 1;
    return isWithinEdits(
            a.substring(1), b.substring(1), a.charAt(0) == b.charAt(0) ? edits : edits - 1)
        || isWithinEdits(a.substring(1), b, edits - 1)
        || isWithinEdits(a, b.substring(1), edits - 1)
        || (isTransposed && isWithinEdits(a.substring(2), b.substring(2), edits - 1));
  }
}
