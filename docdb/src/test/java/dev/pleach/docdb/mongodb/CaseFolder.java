package dev.pleach.docdb.mongodb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads a folder of test cases. The file {@code data.json} maps collection names to documents. A
 * collection named {@code posts} gets a text index on {@code title} and {@code body}.
 *
 * <p>Each line of {@code cases.jsonl} has a {@code name}, a {@code collection}, and one of {@code
 * aggregate}, {@code find}, {@code distinct} and {@code update}, with MongoDB's options. The
 * optional fields {@code ordered} and {@code sets} are the arguments of {@link Answer#normalize}.
 * The optional field {@code differs} quotes the text in {@code docs/reference/aggregation.md} that
 * documents why the answers differ.
 */
record CaseFolder(Path path) {
  static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));
  static final Path RESOURCES = ROOT.resolve("docdb/src/test/resources/dev/pleach/docdb/mongodb");

  String name() {
    return path.getFileName().toString();
  }

  JsonFields readData() throws IOException {
    return JsonFields.parse(Files.readString(path.resolve("data.json")));
  }

  List<JsonFields> readLines(String file) throws IOException {
    return Files.readAllLines(path.resolve(file)).stream()
        .filter(line -> !line.isBlank())
        .map(JsonFields::parse)
        .toList();
  }
}
