package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The documents, notes and refusals that a {@link DocumentSource} yields for a text. */
record ParsedFile(List<Document> documents, List<String> notes, List<String> refused)
    implements DocumentSource.Receiver {

  static ParsedFile of(String text) {
    return of(text, ImportOptions.builder());
  }

  static ParsedFile of(String text, ImportOptions.Builder options) {
    var parsed = new ParsedFile(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    var bytes = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    try (InputFile file = InputFile.of(bytes, "the file", StandardCharsets.UTF_8)) {
      DocumentSource source = DocumentSource.of(file, options.build());
      parsed.notes.addAll(source.check());
      source.read(parsed);
      return parsed;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String allNotes() {
    return String.join("\n", notes);
  }

  @Override
  public void onDocument(long line, Document document) {
    documents.add(document);
  }

  @Override
  public void onRejected(long line, String reason) {
    refused.add(line + ": " + reason);
  }
}
