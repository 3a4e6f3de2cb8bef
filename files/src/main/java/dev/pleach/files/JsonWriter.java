package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.Writer;
import java.util.regex.Pattern;

/** Writes a document a line, alone or as elements of one array. */
final class JsonWriter implements DocumentWriter {
  /** Bytes as documents write them; within a text the quotes would have a backslash. */
  private static final Pattern BYTES = Pattern.compile("\\{\"\\$bytes\":\"([\\w+/=]*+)\"}");

  private static final String BINARY = "{\"\\$binary\":{\"base64\":\"$1\",\"subType\":\"00\"}}";

  private final Writer out;
  private final boolean isArray;
  private final boolean isForMongo;
  private boolean isBegun;

  /**
   * Writes nothing yet.
   *
   * @param isForMongo whether bytes are written as {@code $binary}, which MongoDB's tools read;
   *     otherwise in the short form of our own. Both are read here.
   */
  public JsonWriter(Writer out, boolean isArray, boolean isForMongo) {
    this.out = out;
    this.isArray = isArray;
    this.isForMongo = isForMongo;
  }

  @Override
  public void write(Document document) throws IOException {
    out.write(isArray ? isBegun ? ",\n" : "[\n" : "");
    String json = document.toJson();
    out.write(isForMongo ? BYTES.matcher(json).replaceAll(BINARY) : json);
    out.write(isArray ? "" : "\n");
    isBegun = true;
  }

  @Override
  public void close() throws IOException {
    out.write(isArray ? isBegun ? "\n]\n" : "[]\n" : "");
    out.flush();
  }
}
