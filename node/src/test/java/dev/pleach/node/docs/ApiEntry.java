package dev.pleach.node.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A route or a named type of the HTTP API. The file {@link #SOURCE} explains the syntax. */
public record ApiEntry(
    String section,
    boolean isRoute,
    String name,
    String description,
    Map<String, List<Field>> properties) {
  /** The file that describes the routes, relative to the root of the repository. */
  public static final String SOURCE = "node/src/test/resources/docs/http-api.txt";

  /** A field of an object. A field without a name stands for an included type. */
  public record Field(String name, boolean isRequired, String type) {
    private static Field parse(String text) {
      String[] parts = text.split(": ", 2);
      return parts.length == 1
          ? new Field("", false, text)
          : new Field(parts[0].replace("?", ""), !parts[0].endsWith("?"), parts[1]);
    }

    public boolean hasName() {
      return !name.isEmpty();
    }
  }

  /** Reads all entries in the order of the file. */
  public static List<ApiEntry> readAll() throws IOException {
    List<ApiEntry> entries = new ArrayList<>();
    String section = "";
    for (String block :
        Files.readString(ReferenceFile.ROOT.resolve(SOURCE)).split("\n(?=\\S)", -1)) {
      if (block.startsWith("section ")) {
        section = block.substring("section ".length()).strip();
      } else if (!block.startsWith("#")) {
        entries.add(parse(section, block));
      }
    }
    return entries;
  }

  private static ApiEntry parse(String section, String block) {
    List<String> parts =
        Stream.of(block.split("\n {2}(?=(request|response|lines|fields): )", -1))
            .map(part -> part.strip().replaceAll("\\s+", " "))
            .toList();
    if (parts.size() < 2 || !parts.get(0).matches("(route|type) \\S+ .+\\.")) {
      throw new IllegalArgumentException(
          "an entry needs a name, a description and a property: " + block);
    }
    Map<String, List<Field>> properties = new HashMap<>();
    for (String part : parts.subList(1, parts.size())) {
      String[] property = part.split(": ", 2);
      properties.put(
          property[0], Stream.of(property[1].split(", ", -1)).map(Field::parse).toList());
    }
    String[] header = parts.get(0).split(" ", 3);
    return new ApiEntry(section, header[0].equals("route"), header[1], header[2], properties);
  }

  public List<Field> request() {
    return properties.getOrDefault("request", List.of());
  }

  public List<Field> fields() {
    return properties.getOrDefault("fields", List.of());
  }

  public List<Field> response() {
    return properties.getOrDefault(hasManyLines() ? "lines" : "response", List.of());
  }

  boolean hasManyLines() {
    return properties.containsKey("lines");
  }

  String path() {
    return "/v1/" + name;
  }
}
