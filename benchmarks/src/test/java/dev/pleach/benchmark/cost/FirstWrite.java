package dev.pleach.benchmark.cost;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import java.nio.file.Path;

/** Opens a new folder with the default adapters, writes one document, and ends without closing. */
final class FirstWrite {
  private FirstWrite() {}

  /** Runs the program in the folder that the only argument names. */
  public static void main(String[] arguments) {
    Pleach pleach = Pleach.open(Path.of(arguments[0]));
    ApiBridge.createPrivateDatabase(pleach, "owner")
        .createCollection("items")
        .insertOne(Document.of("n", 1));
    Runtime.getRuntime().halt(0);
  }
}
