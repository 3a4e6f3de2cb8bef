package first;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.inspector.Inspector;
import java.nio.file.Path;
import java.util.Scanner;

/** Adds a todo for each line of standard input, while the inspector shows the data. */
public final class Inspect {
  public static void main(String[] args) {
    try (Pleach pleach = Pleach.open(Path.of("data"))) {
      Inspector.start(pleach); // prints the address of the page
      DatabaseOptions options =
          DatabaseOptions.defaults()
              .withRecoveryLink(link -> System.out.println("Recovery link, for paper: " + link));
      Collection todos = pleach.privateDatabase("garden", options).createCollection("todos");
      Scanner lines = new Scanner(System.in);
      while (lines.hasNextLine()) {
        todos.insertOne(Document.of("title", lines.nextLine()));
      }
    }
  }
}
