package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteJDBCLoader;

/** Detects an outdated sqlite-jdbc that precedes the adapter's own driver on the class path. */
final class DriverVersionCheck {
  private DriverVersionCheck() {}

  /**
   * Calls the newest driver method that the adapter uses. The version number is not compared,
   * because a repackaged application may lack the resource that contains the number.
   *
   * @throws StoreException if the driver is too old; the message names the remedy
   */
  static void requireSupported() {
    try {
      new SQLiteConfig().setGetGeneratedKeys(false);
    } catch (NoSuchMethodError e) {
      throw new StoreException(
          "org.xerial:sqlite-jdbc "
              + SQLiteJDBCLoader.getVersion()
              + " is too old for Pleach: upgrade the application's dependency to 3.46.1.3 or later;"
              + " with Spring Boot, set the property sqlite-jdbc.version",
          e);
    }
  }
}
