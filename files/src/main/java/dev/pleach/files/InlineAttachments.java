package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces attachment references in exported documents with the attachments' contents if requested,
 * and counts the references that remain.
 */
final class InlineAttachments {
  /**
   * The size of the largest attachment that is inlined. This is MongoDB's limit for an entire
   * document.
   */
  private static final int BYTES_MAX = 16 << 20;

  private final AttachmentReader reader;
  private final boolean isWanted;
  private long left;

  InlineAttachments(AttachmentReader reader, boolean isWanted) {
    this.reader = reader;
    this.isWanted = isWanted;
  }

  Document written(Document document) throws IOException {
    Document result = document;
    for (Map.Entry<String, Value> field : document.fields().entrySet()) {
      Value written = written(field.getValue());
      if (!written.equals(field.getValue())) {
        result = result.with(field.getKey(), written);
      }
    }
    return result;
  }

  private Value written(Value value) throws IOException {
    Optional<Attachment> attachment = Attachment.of(value);
    if (attachment.isPresent()) {
      return written(value, attachment.get());
    }
    if (value instanceof Value.ListValue list) {
      List<Value> items = new ArrayList<>();
      for (Value item : list.values()) {
        items.add(written(item));
      }
      return Value.of(items);
    }
    if (value instanceof Value.MapValue map) {
      Map<String, Value> fields = new LinkedHashMap<>();
      for (Map.Entry<String, Value> field : map.entries().entrySet()) {
        fields.put(field.getKey(), written(field.getValue()));
      }
      return Value.of(fields);
    }
    return value;
  }

  private Value written(Value value, Attachment attachment) throws IOException {
    if (!isWanted || attachment.length() > BYTES_MAX) {
      left++;
      return value;
    }
    byte[] bytes = reader.read(attachment);
    return attachment.mediaType().equals(LongValues.TEXT)
        ? Value.of(new String(bytes, StandardCharsets.UTF_8))
        : Value.of(bytes);
  }

  /** Returns the number of attachments whose contents were not written. */
  long left() {
    return left;
  }
}
