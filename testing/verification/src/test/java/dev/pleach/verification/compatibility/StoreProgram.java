package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.StoreException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/** Opens a folder and inserts a note for each line of the input, which is the id of the note. */
final class StoreProgram {
  private StoreProgram() {}

  public static void main(String[] arguments) throws IOException {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      try (Pleach pleach = open(Path.of(arguments[0]))) {
        pleach
            .privateDatabase("diary")
            .createCollection("notes")
            .insertOne(Document.of("_id", line.strip()));
      } catch (StoreException e) {
        System.out.println(e.getMessage());
        continue;
      }
      System.out.println("inserted");
    }
  }

  static Pleach open(Path folder) {
    return Pleach.open(folder, options -> options.offline().findsPeers(false));
  }
}
