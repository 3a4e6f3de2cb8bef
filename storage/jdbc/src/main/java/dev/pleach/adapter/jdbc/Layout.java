package dev.pleach.adapter.jdbc;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Defines the names and the SQL of the tables in a schema. All keys are {@code bytea}, which
 * PostgreSQL orders as unsigned bytes.
 *
 * <table> <caption>Tables</caption>
 * <tr><th>table</th><th>key</th><th>value</th></tr>
 * <tr><td>{@code store}</td><td>none: the table has a single row</td><td>{@code format}: 1; {@code
 * last_commit}: the random id of the last transaction</td></tr>
 * <tr><td>{@code blocks}</td><td>SHA-256 digest of the block</td><td>{@code signature}, null if
 * there is none; {@code value}: the block</td></tr>
 * <tr><td>{@code heads}</td><td>document id</td><td>digests of the heads, ascending, 32 bytes each,
 * at least one</td></tr>
 * <tr><td>{@code indexes}</td><td>name of the index ++ {@code 00} ++ key of the row</td>
 * <td>value</td></tr>
 * <tr><td>{@code states}</td><td>name, UTF-8</td><td>value</td></tr>
 * </table>
 */
final class Layout {
  static final int FORMAT = 1;

  static final String BLOCKS = "blocks";
  static final String HEADS = "heads";
  static final String INDEXES = "indexes";
  static final String STATES = "states";

  private static final int DIGEST_BYTES = 32;
  private static final Pattern NAME = Pattern.compile("[a-z_][a-z0-9_]{0,62}");

  /**
   * An upper bound that is greater than every key: ids have 32 bytes, and no name begins with FF.
   */
  private static final byte[] END = new byte[DIGEST_BYTES + 1];

  static {
    Arrays.fill(END, (byte) 0xFF);
  }

  private final String name;

  Layout(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the schema '"
              + name
              + "' must have 1 to 63 lower-case letters, digits and underscores, and must not"
              + " start with a digit");
    }
    this.name = name;
  }

  /** Returns the name of the schema. */
  String name() {
    return name;
  }

  /** Returns the schema-qualified SQL name of a table. */
  String table(String table) {
    return '"' + name + "\"." + table;
  }

  /**
   * Returns a query that reports whether fsync is on and whether the schema and the table {@code
   * store} exist.
   */
  String inspectionQuery() {
    return ("SELECT current_setting('fsync') = 'on' AS is_durable, to_regnamespace('\"%s\"') IS NOT"
            + " NULL AS has_schema, to_regclass('%s') IS NOT NULL AS has_store")
        .formatted(name, table("store"));
  }

  /** Returns the schema-qualified SQL names of all tables. */
  List<String> tables() {
    return Stream.of(BLOCKS, HEADS, INDEXES, STATES, "store").map(this::table).toList();
  }

  /**
   * Returns the statements that create the tables, and also the schema if the schema does not
   * exist.
   */
  String createStatements(boolean hasSchema) {
    StringBuilder sql = new StringBuilder("BEGIN;");
    if (!hasSchema) {
      sql.append("CREATE SCHEMA \"").append(name).append("\";");
    }
    sql.append("CREATE TABLE ")
        .append(table(BLOCKS))
        .append(" (key bytea PRIMARY KEY, signature bytea, value bytea NOT NULL);");
    for (String table : List.of(HEADS, INDEXES, STATES)) {
      sql.append("CREATE TABLE ")
          .append(table(table))
          .append(" (key bytea PRIMARY KEY, value bytea NOT NULL);");
    }
    return sql.append("CREATE TABLE ")
        .append(table("store"))
        .append(" (format int NOT NULL, last_commit uuid NOT NULL);INSERT INTO ")
        .append(table("store"))
        .append(" VALUES (")
        .append(FORMAT)
        .append(", '00000000-0000-0000-0000-000000000000');COMMIT")
        .toString();
  }

  /** Returns the smallest key that is greater than every key with the given prefix. */
  static byte[] prefixUpperBound(byte[] prefix) {
    int length = prefix.length;
    while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
      length--;
    }
    if (length == 0) {
      return END.clone();
    }
    byte[] next = Arrays.copyOf(prefix, length);
    next[length - 1]++;
    return next;
  }
}
