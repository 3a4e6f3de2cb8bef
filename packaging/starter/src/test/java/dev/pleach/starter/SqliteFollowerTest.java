package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UpdateOptions;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a process with SIGKILL while the process writes documents and copies them into SQLite. */
@Tag("integration")
@Tag("long")
@Tag("extended")
class SqliteFollowerTest {
  private static final int STEPS = 400;
  private static final int DOCUMENTS = 30;

  @TempDir private Path folder;

  @Test
  void copyPage_processIsKilledRepeatedly_appliesEachVersionOnce() throws Exception {
    try (Connection sql = SqliteFollower.open(folder.resolve("copy.db"))) {
      SqliteFollower.run(sql, "CREATE TABLE applied (json TEXT)");
      SqliteFollower.run(
          sql,
          "CREATE TRIGGER log AFTER INSERT ON orders BEGIN INSERT INTO applied VALUES (new.json); END");
      sql.commit();
    }
    int next = 0;
    for (int killAt : List.of(77, 160, 251, STEPS)) {
      next = runProcess(next, killAt);
    }

    try (Connection sql = SqliteFollower.open(folder.resolve("copy.db"))) {
      assertThat(documents(sql, "orders"))
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(STEPS - DOCUMENTS, STEPS)
                  .filter(step -> step % 11 != 0 && step % 7 != 0)
                  .mapToObj(SqliteFollowerTest::version)
                  .toList());
      assertThat(documents(sql, "applied")).hasSizeGreaterThan(DOCUMENTS).doesNotHaveDuplicates();
    }
  }

  /** Returns the first step that the process has not acknowledged. */
  private int runProcess(int first, int killAt) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dpleach.listen=/ip4/127.0.0.1/tcp/0",
                "-Dorg.sqlite.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                folder.toString(),
                String.valueOf(first))
            .redirectError(folder.resolve("errors").toFile())
            .start();
    int next = first;
    try (BufferedReader steps = process.inputReader()) {
      for (String line = steps.readLine(); line != null; line = steps.readLine()) {
        next = Integer.parseInt(line) + 1;
        if (next > killAt) {
          process.toHandle().destroyForcibly();
        }
      }
    }
    assertThat(process.waitFor() == 0)
        .as(Files.readString(folder.resolve("errors")))
        .isEqualTo(killAt == STEPS);
    return next;
  }

  public static void main(String[] args) throws SQLException {
    try (Pleach pleach = Pleach.open(Path.of(args[0], "data"));
        Connection sql = SqliteFollower.open(Path.of(args[0], "copy.db"))) {
      Collection orders = pleach.privateDatabase("shop").createCollection("orders");
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () ->
                  IntStream.range(Integer.parseInt(args[1]), STEPS)
                      .forEach(step -> write(orders, step)));
      while (!writer.isDone()) {
        SqliteFollower.copyPage(orders, sql);
      }
      writer.join();
      SqliteFollower.copyPage(orders, sql);
    }
  }

  private static void write(Collection orders, int step) {
    int id = step % DOCUMENTS;
    if (step % 11 == 0) {
      orders.eraseById(id);
    } else if (step % 7 == 0) {
      orders.findByIdAndDelete(id);
    } else {
      orders.replaceOne(Filter.eq("_id", id), version(step), UpdateOptions.upsert());
    }
    System.out.println(step);
  }

  private static Document version(int step) {
    return Document.of("_id", step % DOCUMENTS, "step", step);
  }

  private static List<Document> documents(Connection sql, String table) throws SQLException {
    List<Document> documents = new ArrayList<>();
    try (Statement query = sql.createStatement();
        ResultSet rows = query.executeQuery("SELECT json FROM " + table)) {
      while (rows.next()) {
        documents.add(Document.parse(rows.getString(1)));
      }
    }
    return documents;
  }
}
