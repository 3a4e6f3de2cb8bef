package dev.pleach.files;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Refuses a JSON file that is one object with two readings. An object such as {@code {"items":
 * [...]}} may be an order with items, or a wrapper around the documents.
 */
final class JsonWrapperValidator {
  private static final int DEPTH_MAX = 4;
  private static final int PATHS_MAX = 5;
  private static final int HEADER_FIELDS_MAX = 16;

  /** The paths at which the object may have documents. */
  private final List<String> paths = new ArrayList<>();

  private boolean hasId;

  private JsonWrapperValidator() {}

  /**
   * Returns true if the input starts with the header of pouchdb-replication-stream, and a batch.
   */
  static boolean isPouchDbDump(Reader in) throws IOException {
    try (JsonParser parser = JsonFault.MAPPER.getFactory().createParser(in)) {
      Set<String> header = readFieldNames(parser);
      if (!header.containsAll(Set.of("version", "db_type")) || header.contains(Document.ID)) {
        return false;
      }
      Set<String> next = readFieldNames(parser);
      return next.isEmpty() ? header.contains("db_info") : Set.of("docs", "seq").containsAll(next);
    } catch (JsonProcessingException _) {
      return false; // The import reports the invalid line.
    }
  }

  private static Set<String> readFieldNames(JsonParser parser) throws IOException {
    Set<String> names = new HashSet<>();
    boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
    while (isObject
        && names.size() < HEADER_FIELDS_MAX
        && parser.nextToken() == JsonToken.FIELD_NAME) {
      names.add(parser.currentName());
      JsonToken _ = parser.nextToken();
      parser.skipChildren();
    }
    return names;
  }

  /**
   * Returns true if the input must be parsed as one value, and false if the input is read by line.
   *
   * @throws InvalidFileException if the input is one object that has no {@code _id}, and may wrap
   *     the documents
   */
  static boolean isOneValue(String fileName, Reader in) throws IOException {
    JsonWrapperValidator found = new JsonWrapperValidator();
    long chars;
    try (JsonParser parser = JsonFault.MAPPER.getFactory().createParser(in)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      try {
        found.inspectObject(parser, "", 1);
      } catch (JsonProcessingException _) {
        // Reading a broken wrapper by line would import some of its elements.
        return !found.hasId && !found.paths.isEmpty();
      }
      chars = parser.currentLocation().getCharOffset();
      if (parser.nextToken() != null) {
        return false;
      }
    } catch (JsonProcessingException _) {
      return false; // The import reports the invalid line.
    }
    if (!found.hasId && !found.paths.isEmpty()) {
      throw new InvalidFileException(
          ("%s is one object, which may be one document or may have the documents in '%s'; select"
                  + " the documents with an option such as %s, or import one document with %s")
              .formatted(
                  fileName,
                  String.join("' or '", found.paths),
                  OptionNames.array(found.paths.get(0)),
                  OptionNames.array(JsonSelector.ROOT)));
    }
    // Reading by line rejects an oversized object without loading the object into memory.
    return chars <= Json.CHARS_MAX;
  }

  /** An object whose members are all objects may have records that are keyed by their ids. */
  private void inspectObject(JsonParser parser, String prefix, int depth) throws IOException {
    int firstPath = paths.size();
    int members = 0;
    int objects = 0;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      JsonToken value = parser.nextToken();
      members++;
      objects += value == JsonToken.START_OBJECT ? 1 : 0;
      hasId |= depth == 1 && name.equals(Document.ID);
      if (name.indexOf('.') >= 0 || depth > DEPTH_MAX) { // No path can select a name with a dot.
        parser.skipChildren();
      } else if (value == JsonToken.START_OBJECT) {
        inspectObject(parser, prefix + name + ".", depth + 1);
      } else if (value == JsonToken.START_ARRAY) {
        inspectArray(parser, prefix + name);
      }
    }
    if (objects > 0 && objects == members) {
      // Several records of a named collection are a better suggestion than the parts of one record.
      boolean isCollection = depth > 1 && members > 1;
      addPath(isCollection ? firstPath : paths.size(), prefix + JsonSelector.WILDCARD);
    }
  }

  private void inspectArray(JsonParser parser, String path) throws IOException {
    JsonToken token = parser.nextToken();
    if (token == JsonToken.START_OBJECT || token == JsonToken.END_ARRAY) {
      addPath(paths.size(), path);
    } else if (token == JsonToken.VALUE_NULL) { // Firebase writes integer keys as such an array.
      addPath(paths.size(), path + "." + JsonSelector.WILDCARD);
    }
    for (; token != JsonToken.END_ARRAY; token = parser.nextToken()) {
      parser.skipChildren();
    }
  }

  private void addPath(int index, String path) {
    paths.add(index, path);
    if (paths.size() > PATHS_MAX) {
      paths.remove(PATHS_MAX);
    }
  }
}
