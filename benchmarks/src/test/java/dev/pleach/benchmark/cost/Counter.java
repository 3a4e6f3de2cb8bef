package dev.pleach.benchmark.cost;

/** Identifies a cost by the table, the row and the column in which the benchmarks page shows it. */
record Counter(String table, String row, String column) {
  static final String STORED = "stored bytes";
  static final String OPERATIONS = "operation";
  static final String STARTS = "start and first edit";
  static final String CHATS = "messenger";
  static final String SYNC = "sync";
  static final String IDLE = "idle hour";
  static final String CLASSES = "loaded classes";

  static final String ALLOCATED = "allocated bytes";
  static final String PACK_BYTES = "packBytes";

  /** Returns true if a measured value is close enough to the recorded value. */
  boolean accepts(long recorded, long measured) {
    return 100 * Math.abs(measured - recorded) <= tolerancePercent() * recorded;
  }

  int tolerancePercent() {
    return switch (table) {
      case STORED, OPERATIONS, STARTS, CHATS -> column.equals(ALLOCATED) ? 20 : 5;
      // Packs are compressed, and JDK builds use different implementations of zlib.
      case SYNC -> column.equals(PACK_BYTES) ? 5 : 0;
      case IDLE -> 10;
      case CLASSES -> 3;
      default -> throw new IllegalArgumentException("unknown table '" + table + "'");
    };
  }

  /** Returns true if the value depends on the Java version or the operating system. */
  boolean dependsOnPlatform() {
    return table.equals(CLASSES) || column.equals(ALLOCATED);
  }

  @Override
  public String toString() {
    return String.join(" | ", table, row, column);
  }
}
