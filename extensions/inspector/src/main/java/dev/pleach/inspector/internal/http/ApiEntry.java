package dev.pleach.inspector.internal.http;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A route or a named type of the HTTP API. The file {@link ApiDescription#SOURCE} explains the
 * syntax.
 */
public record ApiEntry(
    String section,
    boolean isRoute,
    String name,
    String description,
    Map<String, List<Field>> properties) {
  /** Says how many values a handler sends. Each constant is a property in the description. */
  public enum ResponseKind {
    /** The handler sends exactly one value. */
    RESPONSE,
    /** The handler sends the elements of a list. */
    LINES,
    /** The handler sends progress reports, and then the result. */
    PROGRESS,
    /** The handler sends values until the client disconnects. */
    STREAM;

    private String property() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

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

  static ApiEntry parse(String section, String block) {
    List<String> parts =
        Stream.of(block.split("\n {2}(?=(request|response|lines|progress|stream|fields): )", -1))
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
    return new ApiEntry(
        section, header[0].equals("route"), header[1], header[2], Map.copyOf(properties));
  }

  public List<Field> request() {
    return properties.getOrDefault("request", List.of());
  }

  public List<Field> fields() {
    return properties.getOrDefault("fields", List.of());
  }

  public List<Field> response() {
    return properties.getOrDefault(responseKind().property(), List.of());
  }

  public ResponseKind responseKind() {
    return Stream.of(ResponseKind.values())
        .filter(kind -> properties.containsKey(kind.property()))
        .findFirst()
        .orElse(ResponseKind.RESPONSE);
  }

  /**
   * Returns true for the routes of {@code /v2/}: all except endless streams and the node's page.
   */
  public boolean isJsonRoute() {
    return isRoute
        && responseKind() != ResponseKind.STREAM
        && !name.startsWith(AdminServer.PAGE)
        && !name.startsWith(AdminServer.PAGE_USERS)
        && !name.equals(AdminServer.PAGE_INVITE);
  }

  /** Returns the type of a property that consists of one type and no fields. */
  public static Optional<String> soleType(List<Field> fields) {
    return fields.size() == 1 && !fields.get(0).hasName()
        ? Optional.of(fields.get(0).type())
        : Optional.empty();
  }

  /** Returns the type of the values in an array type or a map type. */
  public static String elementType(String type) {
    return type.substring(0, type.length() - "[]".length());
  }
}
