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
final class AttachmentInliner {
  /**
   * The size of the largest attachment that is inlined. This is MongoDB's limit for an entire
   * document.
   */
  private static final int BYTES_MAX = 16 << 20;

  private final AttachmentReader reader;
  private final boolean isEnabled;
  private long notInlinedCount;

  AttachmentInliner(AttachmentReader reader, boolean isEnabled) {
    this.reader = reader;
    this.isEnabled = isEnabled;
  }

  Document inline(Document document) throws IOException {
    Document result = document;
    for (Map.Entry<String, Value> field : document.fields().entrySet()) {
      Value inlined = inline(field.getValue());
      if (!inlined.equals(field.getValue())) {
        result = result.with(field.getKey(), inlined);
      }
    }
    return result;
  }

  private Value inline(Value value) throws IOException {
    Optional<Attachment> attachment = Attachment.of(value);
    if (attachment.isPresent()) {
      return inline(value, attachment.get());
    }
    if (value instanceof Value.ListValue list) {
      List<Value> items = new ArrayList<>();
      for (Value item : list.values()) {
        items.add(inline(item));
      }
      return Value.of(items);
    }
    if (value instanceof Value.MapValue map) {
      Map<String, Value> fields = new LinkedHashMap<>();
      for (Map.Entry<String, Value> field : map.entries().entrySet()) {
        fields.put(field.getKey(), inline(field.getValue()));
      }
      return Value.of(fields);
    }
    return value;
  }

  private Value inline(Value value, Attachment attachment) throws IOException {
    if (!isEnabled || attachment.length() > BYTES_MAX) {
      notInlinedCount++;
      return value;
    }
    byte[] bytes = reader.read(attachment);
    return attachment.mediaType().equals(LargeValueExtractor.TEXT_MEDIA_TYPE)
        ? Value.of(new String(bytes, StandardCharsets.UTF_8))
        : Value.of(bytes);
  }

  /** Returns the number of attachments whose contents were not written. */
  long notInlinedCount() {
    return notInlinedCount;
  }
}
