package dev.pleach.benchmark.databases;

import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/** A database that the command {@code databases} measures. */
enum ComparedDatabase {
  PLEACH(
      "Pleach",
      "signs and encrypts each write, and forces each commit to the disk; syncs over encrypted TCP",
      "pleach|starter|(pleach-)?(adapters-)?"
          + "(dag-core|crdt|ports|replica|docdb|re2j|transport|libp2p|sqlite|file)"
          + "|sqlite-jdbc-without-natives|bcprov-.*|guava|failureaccess|jackson-.*|netty-.*"
          + "|jspecify|slf4j-api"),
  FLOOR(
      "Floor",
      "does only the work that Pleach's cryptography and rows need; its sync has no network",
      "(pleach-)?dag-core|sqlite-jdbc|bcprov-.*|guava|failureaccess|jackson-(core|dataformat-cbor)"),
  SQLITE(
      "SQLite",
      "forces each commit to the disk; returns JSON text instead of parsed documents",
      "sqlite-jdbc"),
  NITRITE(
      "Nitrite",
      "the benchmark forces the file to the disk after each commit",
      "nitrite.*|h2|jasypt|commons-codec|slf4j-api"),
  POUCHDB("PouchDB", "does not force commits to the disk; syncs over HTTP without TLS", ""),
  POUCHDB_FORCED(
      "PouchDB, forced", "the benchmark makes LevelDB force each commit to the disk", "");

  private final String title;
  private final String remarks;
  private final String libraries;

  ComparedDatabase(String title, String remarks, String libraries) {
    this.title = title;
    this.remarks = remarks;
    this.libraries = libraries;
  }

  /** Returns the name on the command line. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String title() {
    return title;
  }

  /** Describes how the work of this database differs from the work of the other databases. */
  String remarks() {
    return remarks;
  }

  boolean isPouchDb() {
    return this == POUCHDB || this == POUCHDB_FORCED;
  }

  boolean syncs() {
    return hasLiveEdits() || this == FLOOR;
  }

  boolean hasLiveEdits() {
    return this == PLEACH || isPouchDb();
  }

  boolean hasIndexes() {
    return this != FLOOR;
  }

  /**
   * Returns whether an application of this database has a class path entry. The entry is a jar, or
   * the folder {@code target/classes} of a module.
   */
  boolean uses(Path entry) {
    String name =
        entry.endsWith(Path.of("target", "classes"))
            ? entry.getName(entry.getNameCount() - 3).toString()
            : String.valueOf(entry.getFileName())
                .replaceFirst("-[0-9].*?(-without-natives|-tests)?\\.jar$", "$1");
    return Pattern.matches(libraries, name);
  }
}
