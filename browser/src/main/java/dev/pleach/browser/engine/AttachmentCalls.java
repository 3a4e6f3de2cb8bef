package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.AttachmentOutput;
import dev.pleach.docdb.Attachments;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Handles the calls that write and read attachments. The bytes are transferred in parts, so that an
 * attachment is never completely in memory and other calls can run in between.
 */
final class AttachmentCalls {
  private static final int PART_BYTES = 1 << 20;

  private final Attachments attachments;
  private final Observations observations;
  private final Map<String, AttachmentOutput> begun = new ConcurrentHashMap<>();

  AttachmentCalls(Attachments attachments, Observations observations) {
    this.attachments = attachments;
    this.observations = observations;
  }

  Map<String, Call> all() {
    return Map.of(
        "beginAttachment", this::begin,
        "writeAttachment", this::write,
        "finishAttachment", this::finish);
  }

  Map<String, Call.Late> allLate() {
    return Map.of("readAttachment", this::read);
  }

  private Value begin(Arguments in) {
    String name = Observations.name(in);
    begun.put(name, attachments.begin(in.text("type")));
    observations.begin(name, () -> begun.remove(name));
    return Call.nothing();
  }

  private AttachmentOutput output(String name) {
    AttachmentOutput output = begun.get(name);
    if (output == null) {
      throw new IllegalStateException("this attachment was not started, or is already finished");
    }
    return output;
  }

  private Value write(Arguments in) {
    try {
      output(Observations.name(in)).write(in.bytes("bytes"));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    return Call.nothing();
  }

  private Value finish(Arguments in) {
    String name = Observations.name(in);
    try {
      Attachment made = output(name).finish();
      return new Arguments(Document.of("attachment", made)).value("attachment");
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } finally {
      observations.end(name);
    }
  }

  /** Sends the bytes as events, followed by an empty event. */
  private CompletionStage<Value> read(Arguments in) {
    Attachment attachment = in.attachment("attachment");
    String name = Observations.name(in);
    observations.begin(name, () -> {});
    return attachments
        .fetchAsync(attachment)
        .thenCompose(
            here -> {
              CompletableFuture<Value> told = new CompletableFuture<>();
              observations.later(() -> tell(name, attachments.open(attachment), told));
              return told;
            })
        .whenComplete((done, failure) -> observations.end(name));
  }

  private void tell(String name, InputStream bytes, CompletableFuture<Value> told) {
    try {
      byte[] part = bytes.readNBytes(PART_BYTES);
      if (part.length > 0 && observations.isOpen(name)) {
        observations.tell(name, Value.of(List.of(Value.of(part))));
        observations.later(() -> tell(name, bytes, told));
      } else {
        observations.tell(name, Value.of(List.of()));
        told.complete(Call.nothing());
      }
    } catch (IOException | RuntimeException e) {
      told.completeExceptionally(e);
    }
  }
}
