package dev.pleach.adapter.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;

/**
 * Opens connections from a user-supplied JDBC URL and an optional user name. Parameters in the URL
 * take precedence.
 */
final class UrlConnectionSource implements ConnectionPool.Attempt<Connection> {
  private static final String SCHEME = "jdbc:postgresql:";

  private final String url;
  private final Properties properties = new Properties();

  /**
   * Creates a connection source that takes the password from the environment variable {@code
   * PGPASSWORD}. If the variable is not set, the driver reads {@code ~/.pgpass}.
   */
  UrlConnectionSource(String url, Optional<String> user) {
    if (!url.startsWith(SCHEME)) {
      throw new IllegalArgumentException(
          "the database url must begin with "
              + SCHEME
              + ", as in jdbc:postgresql://localhost/pleach");
    }
    this.url = url;
    user.ifPresent(name -> properties.setProperty("user", name));
    Optional.ofNullable(System.getenv("PGPASSWORD"))
        .ifPresent(password -> properties.setProperty("password", password));
    properties.setProperty("ApplicationName", "pleach");
    properties.setProperty("connectTimeout", "10");
    properties.setProperty("socketTimeout", "60"); // in case the network drops all packets
    properties.setProperty("targetServerType", "primary"); // a standby server returns stale data
  }

  @Override
  public Connection run() throws SQLException {
    loadDriver();
    return DriverManager.getConnection(url, properties);
  }

  /**
   * Registers the driver of this class loader. {@link DriverManager} looks for drivers only once
   * per process, so it misses the driver of a plugin or of a web application.
   */
  private static void loadDriver() {
    try {
      Class.forName("org.postgresql.Driver");
    } catch (ClassNotFoundException _) {
      // Another driver may accept the URL. Otherwise DriverManager reports the missing driver.
    }
  }
}
