package dev.pleach.adapter.sqlite;

/** A table of keys and values, and the statements for it. */
enum Table {
  HEADS("heads"),
  INDEXES("indexes"),
  STATES("states");

  final String get;
  final String scan;
  final String scanDown;
  final String put;
  final String delete;

  Table(String name) {
    get = "SELECT value FROM " + name + " WHERE key = ?";
    String range = "SELECT key, value FROM " + name + " WHERE key >= ? AND key < ? ORDER BY key";
    scan = range;
    scanDown = range + " DESC";
    put =
        "INSERT INTO "
            + name
            + " (key, value) VALUES (?, ?)"
            + " ON CONFLICT (key) DO UPDATE SET value = excluded.value";
    delete = "DELETE FROM " + name + " WHERE key = ?";
  }
}
