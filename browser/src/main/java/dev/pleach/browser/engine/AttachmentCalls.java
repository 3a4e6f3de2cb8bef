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
  private final ObservationRegistry observations;
  private final Map<String, AttachmentOutput> openOutputs = new ConcurrentHashMap<>();

  AttachmentCalls(Attachments attachments, ObservationRegistry observations) {
    this.attachments = attachments;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "beginAttachment", this::begin,
        "writeAttachment", this::write,
        "finishAttachment", this::finish);
  }

  Map<String, CallHandler.Async> asyncHandlers() {
    return Map.of("readAttachment", this::read);
  }

  private Value begin(Arguments in) {
    String name = ObservationRegistry.name(in);
    AttachmentOutput output = attachments.begin(in.string("type"));
    openOutputs.put(name, output);
    observations.begin(
        name,
        () -> {
          openOutputs.remove(name);
          output.abort();
        });
    return CallHandler.noResult();
  }

  private AttachmentOutput output(String name) {
    AttachmentOutput output = openOutputs.get(name);
    if (output == null) {
      throw new IllegalStateException("this attachment was not started, or is already finished");
    }
    return output;
  }

  private Value write(Arguments in) {
    try {
      output(ObservationRegistry.name(in)).write(in.bytes("bytes"));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    return CallHandler.noResult();
  }

  private Value finish(Arguments in) {
    String name = ObservationRegistry.name(in);
    try {
      Attachment finished = output(name).finish();
      return new Arguments(Document.of("attachment", finished)).value("attachment");
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } finally {
      observations.end(name);
    }
  }

  /** Sends the bytes as events, followed by an empty event. */
  private CompletionStage<Value> read(Arguments in) {
    Attachment attachment = in.attachment("attachment");
    String name = ObservationRegistry.name(in);
    observations.begin(name, () -> {});
    return attachments
        .fetchAsync(attachment)
        .thenCompose(
            _ -> {
              CompletableFuture<Value> completion = new CompletableFuture<>();
              observations.runLater(
                  () -> sendNextPart(name, attachments.open(attachment), completion));
              return completion;
            })
        .whenComplete((_, _) -> observations.end(name));
  }

  private void sendNextPart(String name, InputStream bytes, CompletableFuture<Value> completion) {
    try {
      byte[] part = bytes.readNBytes(PART_BYTES);
      if (part.length > 0 && observations.isOpen(name)) {
        observations.send(name, Value.of(List.of(Value.of(part))));
        observations.runLater(() -> sendNextPart(name, bytes, completion));
      } else {
        observations.send(name, Value.of(List.of()));
        completion.complete(CallHandler.noResult());
      }
    } catch (IOException | RuntimeException e) {
      completion.completeExceptionally(e);
    }
  }
}
