package dev.pleach.benchmark.databases;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;

/** Stores JSON texts in SQLite. Each commit is forced to the disk, as in Pleach. */
final class SqliteDriver implements Driver {
  private static final String AGE_PREFIX = "\"age\":";

  private final Connection connection;
  private final PreparedStatement read;
  private final PreparedStatement update;
  private final PreparedStatement page;
  private List<String> ids = List.of();
  private List<String> texts = List.of();

  SqliteDriver(Path folder) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("jdbc.get_generated_keys", "false");
    String url = "jdbc:sqlite:".concat(folder.resolve("people.db").toString());
    connection = DriverManager.getConnection(url, properties);
    execute(
        """
        PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON;
        PRAGMA cache_size = -16384;
        CREATE TABLE IF NOT EXISTS people (id TEXT PRIMARY KEY, body TEXT) WITHOUT ROWID
        """);
    read = connection.prepareStatement("SELECT body FROM people WHERE id = ?");
    update =
        connection.prepareStatement(
            "UPDATE people SET body = json_set(body, '$.age', body ->> '$.age' + 1) WHERE id = ?");
    page =
        connection.prepareStatement("SELECT body FROM people WHERE body ->> '$.age' = ? LIMIT ?");
  }

  @Override
  public void prepare(List<Person> people) {
    ids = people.stream().map(person -> person.id()).toList();
    texts = people.stream().map(Person::toJson).toList();
  }

  @Override
  public void insert(int from, int to) throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO people VALUES (?, ?)")) {
      for (int i = from; i < to; i++) {
        insert.setString(1, ids.get(i));
        insert.setString(2, texts.get(i));
        insert.executeUpdate();
      }
    }
    connection.commit();
    connection.setAutoCommit(true);
  }

  @Override
  public int read(String id) throws SQLException {
    read.setString(1, id);
    return sumAges(read);
  }

  @Override
  public void update(String id) throws SQLException {
    update.setString(1, id);
    update.executeUpdate();
  }

  @Override
  public void createIndex() throws SQLException {
    execute("CREATE INDEX by_age ON people (body ->> '$.age')");
  }

  @Override
  public int page(int age, int limit) throws SQLException {
    page.setInt(1, age);
    page.setInt(2, limit);
    return sumAges(page);
  }

  @Override
  public void export(Consumer<String> lines) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT body FROM people")) {
      while (rows.next()) {
        lines.accept(rows.getString(1));
      }
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(sql);
    }
  }

  private static int sumAges(PreparedStatement query) throws SQLException {
    int sum = 0;
    try (ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        String json = rows.getString(1);
        int start = json.indexOf(AGE_PREFIX) + AGE_PREFIX.length();
        sum += Integer.parseInt(json, start, json.indexOf(',', start), 10);
      }
    }
    return sum;
  }
}
