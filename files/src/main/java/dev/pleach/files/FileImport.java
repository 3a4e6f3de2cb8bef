package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Runs one import: sends the documents of a file to a target in batches, and collects the rejected
 * documents.
 */
final class FileImport implements DocumentSource.Taker {
  private static final int DOCUMENTS_MAX = 1_000;
  private static final int CHARS_MAX = 1 << 20;

  private final ImportTarget target;
  private final DocumentFile file;
  private final ImportOptions options;
  private final LongValues longValues;
  private final List<Long> lines = new ArrayList<>();
  private final List<Document> documents = new ArrayList<>();
  private final List<ImportResult.Refusal> refused = new ArrayList<>();
  private Optional<String> idField = Optional.empty();
  private int chars;
  private long inserted;
  private long unchanged;
  private long replaced;
  private long skipped;
  private long withoutId;

  FileImport(ImportTarget target, DocumentFile file, ImportOptions options) {
    this.target = target;
    this.file = file;
    this.options = options;
    this.longValues = new LongValues(target);
  }

  ImportResult run() throws IOException {
    DocumentSource source = DocumentSource.of(file, options.form, options.csv);
    send(); // an empty batch detects a missing target before a long file is read
    List<String> notes = source.check().stream().map(note -> file.name() + ": " + note).toList();
    notes.forEach(options.listener::note);
    idField = options.id.map(source::field);
    try {
      source.read(this);
      send();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    refused.sort(Comparator.comparingLong(ImportResult.Refusal::line));
    return new ImportResult(
        inserted, unchanged, replaced, skipped, withoutId, longValues.count(), refused, notes);
  }

  @Override
  public void document(long line, Document document) {
    Optional<Document> named = named(document);
    if (named.isEmpty()) {
      refused(line, "the document has no '" + idField.orElse("") + "' to take its _id from");
      return;
    }
    withoutId += named.get().id().isEmpty() ? 1 : 0;
    int length = named.get().toJson().length();
    documents.add(longValues.shortened(named.get(), length));
    lines.add(line);
    chars += length;
    if (lines.size() >= DOCUMENTS_MAX || chars >= CHARS_MAX) {
      send();
    }
  }

  private Optional<Document> named(Document document) {
    return idField.isEmpty()
        ? Optional.of(document)
        : document.get(idField.get()).map(id -> document.with(Document.ID, id));
  }

  @Override
  public void refused(long line, String why) {
    ImportResult.Refusal refusal = new ImportResult.Refusal(line, why);
    refused.add(refusal);
    options.listener.refused(refusal);
  }

  private void send() {
    ImportResult taken = target.take(List.copyOf(documents), options.existing);
    inserted += taken.inserted();
    unchanged += taken.unchanged();
    replaced += taken.replaced();
    skipped += taken.skipped();
    taken.refused().forEach(one -> refused(lines.get((int) one.line()), one.why()));
    if (!documents.isEmpty()) {
      options.listener.progress(percent());
    }
    documents.clear();
    lines.clear();
    chars = 0;
  }

  private long percent() {
    try {
      return file.percentRead();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
