package dev.pleach.benchmark.databases;

/** A row of the comparison. Times are CPU times of the process, unless the row says otherwise. */
enum Row {
  START("start to the first read", "ms"),
  START_ELAPSED("start, elapsed", "ms"),
  MEMORY("resident memory after the start", "MB"),
  INSERT("bulk insert, per document", "us"),
  INSERT_ELAPSED("bulk insert, elapsed", "us"),
  UPDATE("single update", "us"),
  UPDATE_ELAPSED("single update, elapsed", "us"),
  READ("read by id", "us"),
  PAGE("indexed page of 20", "us"),
  SYNC("first sync, per document", "us"),
  EDIT("live edit", "ms"),
  EDIT_ELAPSED("live edit, elapsed", "ms");

  private final String title;
  private final String unit;

  Row(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  /** Returns the title and the unit. */
  String label() {
    return title + ", " + unit;
  }

  /** Converts nanoseconds, or the bytes of {@link #MEMORY}, to the unit of this row. */
  double toUnit(double amount) {
    return amount / (unit.equals("us") ? 1e3 : 1e6);
  }
}
