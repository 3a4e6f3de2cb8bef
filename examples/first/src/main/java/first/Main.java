package first;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.nio.file.Path;

/** Adds a todo to a local database on each run, and prints the number of todos. */
public final class Main {
  public static void main(String[] args) {
    try (Pleach pleach = Pleach.open(Path.of("data"))) {
      DatabaseOptions options =
          DatabaseOptions.defaults()
              .withRecoveryLink(link -> System.out.println("Recovery link, for paper: " + link));
      Collection todos = pleach.privateDatabase("garden", options).createCollection("todos");
      todos.insertOne(Document.of("title", "water the hedge"));
      System.out.println("todos: " + todos.countDocuments()); // one more at each run
    }
  }
}
