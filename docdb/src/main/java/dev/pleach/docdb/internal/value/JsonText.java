package dev.pleach.docdb.internal.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import dev.pleach.dag.JsonForm;
import dev.pleach.dag.Value;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Base64;
import java.util.Map;

/** Formats values as JSON, in the form that {@link ExtendedJson} reads. */
public final class JsonText {
  /**
   * Writes each float with the fewest digits that identify it, so the output is the same on every
   * JDK.
   */
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .build();

  private static final int ABBREVIATED_CHARS_MAX = 80;

  private JsonText() {}

  /**
   * Returns the JSON of a value on one line, with {@code _id} first and the other keys in canonical
   * order.
   */
  public static String of(Value value) {
    StringWriter text = new StringWriter();
    try {
      write(value, text);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return text.toString();
  }

  /** Writes the JSON of {@link #of} without building a string, and leaves the writer open. */
  public static void write(Value value, Writer out) throws IOException {
    try (JsonGenerator generator = FACTORY.createGenerator(out)) {
      write(generator, value);
    }
  }

  /** Returns the JSON of a value for use in a message, truncated if the JSON is long. */
  public static String abbreviated(Value value) {
    PrefixWriter prefix = new PrefixWriter();
    try {
      write(value, prefix);
    } catch (IOException _) {
      // The prefix is complete. The rest of a computed value may not fit into memory.
    }
    String json = prefix.text.toString();
    return json.length() <= ABBREVIATED_CHARS_MAX
        ? json
        : json.substring(0, ABBREVIATED_CHARS_MAX - 3) + "...";
  }

  private static void write(JsonGenerator generator, Value value) throws IOException {
    switch (value.kind()) {
      case NULL -> generator.writeNull();
      case BOOL -> generator.writeBoolean(((Value.Bool) value).value());
      case INT -> generator.writeNumber(((Value.Int) value).big());
      case FLOAT -> generator.writeNumber(((Value.Float64) value).value());
      case TEXT -> generator.writeString(((Value.Text) value).value());
      case BYTES -> {
        byte[] bytes = ((Value.ByteString) value).bytes();
        writeSpecial(generator, "$bytes", Base64.getEncoder().encodeToString(bytes));
      }
      case LINK -> writeSpecial(generator, "$link", ((Value.Link) value).cid().toString());
      case LIST -> {
        generator.writeStartArray();
        for (Value item : ((Value.ListValue) value).values()) {
          write(generator, item);
        }
        generator.writeEndArray();
      }
      case MAP -> writeMap(generator, (Value.MapValue) value);
    }
  }

  private static void writeMap(JsonGenerator generator, Value.MapValue map) throws IOException {
    Map<String, Value> entries = JsonForm.fields(map);
    Value id = entries.get(FieldPath.ID);
    generator.writeStartObject();
    if (id != null) {
      generator.writeFieldName(FieldPath.ID);
      write(generator, id);
    }
    for (Map.Entry<String, Value> entry : entries.entrySet()) {
      if (!entry.getKey().equals(FieldPath.ID)) {
        generator.writeFieldName(entry.getKey());
        write(generator, entry.getValue());
      }
    }
    generator.writeEndObject();
  }

  private static void writeSpecial(JsonGenerator generator, String key, String text)
      throws IOException {
    generator.writeStartObject();
    generator.writeStringField(key, text);
    generator.writeEndObject();
  }

  /** Fails once the text is longer than an abbreviation. */
  private static final class PrefixWriter extends Writer {
    private final StringBuilder text = new StringBuilder();

    @Override
    public void write(char[] characters, int offset, int length) throws IOException {
      if (text.length() > ABBREVIATED_CHARS_MAX) {
        throw new IOException("the text is too long");
      }
      text.append(characters, offset, length);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
