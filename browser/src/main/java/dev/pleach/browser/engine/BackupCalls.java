package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.RestoreResult;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Handles backups, which are passed in parts because the arguments of one call are limited. */
final class BackupCalls {
  private static final int PART_BYTES = 1 << 20;

  private final Pleach pleach;
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;
  private final Map<String, ByteArrayOutputStream> uploads = new ConcurrentHashMap<>();

  BackupCalls(Pleach pleach, DatabaseCalls databases, ObservationRegistry observations) {
    this.pleach = pleach;
    this.databases = databases;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "backup",
        this::backUp,
        "beginRestore",
        this::begin,
        "writeRestore",
        this::write,
        "finishRestore",
        this::restore);
  }

  /** Sends an event with the bytes of each part, and then an event with the summary. */
  private Value backUp(Arguments in) {
    String name = ObservationRegistry.name(in);
    OutputStream events =
        new OutputStream() {
          @Override
          public void write(int oneByte) {
            write(new byte[] {(byte) oneByte}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int from, int length) {
            observations.send(
                name, Value.of(List.of(Value.of(Arrays.copyOfRange(bytes, from, from + length)))));
          }
        };
    try (OutputStream out = new BufferedOutputStream(events, PART_BYTES)) {
      BackupResult result =
          in.has("database")
              ? databases.database(in).backup(out)
              : pleach.backup(out, BackupOptions.defaults());
      out.flush();
      observations.send(
          name,
          Value.of(
              List.of(
                  Document.of("documents", result.documents(), "warnings", result.warnings())
                      .toValue())));
      return CallHandler.noResult();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private Value begin(Arguments in) {
    String name = ObservationRegistry.name(in);
    observations.begin(name, () -> uploads.remove(name));
    uploads.put(name, new ByteArrayOutputStream());
    return CallHandler.noResult();
  }

  private ByteArrayOutputStream upload(Arguments in) {
    ByteArrayOutputStream upload = uploads.get(ObservationRegistry.name(in));
    if (upload == null) {
      throw new IllegalStateException(
          "the tab that received the backup was closed: call restore again");
    }
    return upload;
  }

  private Value write(Arguments in) {
    upload(in).writeBytes(in.bytes("bytes"));
    return CallHandler.noResult();
  }

  private Value restore(Arguments in) {
    InputStream archive = new ByteArrayInputStream(upload(in).toByteArray());
    observations.end(ObservationRegistry.name(in));
    try {
      RestoreResult result = pleach.restore(archive);
      return Document.of(
              "databases",
              result.databases().stream().map(databases::onRestored).toList(),
              "documents",
              result.documents(),
              "warnings",
              result.warnings())
          .with("deleted", result.deleted())
          .with("newer", result.newer())
          .toValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
