package dev.pleach.files;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.WholeFile;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Imports and exports documents as CSV, JSON lines and JSON arrays;
 * docs/reference/import-formats.md has the rules. Importing a file that was exported with the
 * default options restores the documents unchanged. Thread-safe. All methods block, so they must
 * not be called on the engine thread.
 */
public final class DocumentFiles {
  private final Pleach pleach;

  private DocumentFiles(Pleach pleach) {
    this.pleach = pleach;
  }

  /**
   * Returns an importer and exporter for the collections of a node. The node stores the
   * attachments.
   */
  public static DocumentFiles of(Pleach pleach) {
    return new DocumentFiles(pleach);
  }

  /**
   * Imports the documents of a file durably, in several commits. The entire file is checked first.
   * After that, a document that cannot be stored is reported with its line number, and the other
   * documents are imported. Documents that already exist with the same fields are left unchanged,
   * so a file can be imported again. If the import throws after the check, {@link
   * ImportListener#stopped} receives the counts so far.
   *
   * @throws InvalidFileException if the file as a whole is invalid or ambiguous; nothing is stored
   *     in that case
   */
  public ImportResult importFile(Path file, Collection into) throws IOException {
    return importFile(file, into, ImportOptions.builder().build());
  }

  /** Imports a file like {@link #importFile(Path, Collection)}, with the given options. */
  public ImportResult importFile(Path file, Collection into, ImportOptions options)
      throws IOException {
    return importTo(file, target(into), options);
  }

  /** Returns an import target for a collection of this node. */
  public ImportTarget target(Collection collection) {
    return new CollectionTarget(pleach, collection);
  }

  /** Imports a file like {@link #importFile(Path, Collection, ImportOptions)}, into any target. */
  public static ImportResult importTo(Path file, ImportTarget target, ImportOptions options)
      throws IOException {
    try (InputFile opened = InputFile.of(file, options.encoding)) {
      return FileImport.run(target, opened, options);
    }
  }

  /**
   * Imports from a stream like {@link #importTo(Path, ImportTarget, ImportOptions)}. The stream is
   * copied to a temporary file and is not closed.
   *
   * @param name the name of the stream in messages
   */
  public static ImportResult importTo(
      InputStream in, String name, ImportTarget target, ImportOptions options) throws IOException {
    try (InputFile opened = InputFile.of(in, name, options.encoding)) {
      return FileImport.run(target, opened, options);
    }
  }

  /**
   * Exports the results of a query in the format that the file extension indicates. The file
   * appears under its name, replacing any existing file, only after it is complete and on disk.
   */
  public ExportResult exportFile(Find query, Path file) throws IOException {
    return exportFile(query, file, ExportOptions.of(file.toString()));
  }

  /**
   * Exports the results of a query like {@link #exportFile(Find, Path)}, with the given options.
   */
  public ExportResult exportFile(Find query, Path file, ExportOptions options) throws IOException {
    try (Stream<Document> found = query.stream()) {
      return WholeFile.write(
          file,
          true,
          out -> exportTo(found::forEachOrdered, AttachmentReader.of(pleach), out, options));
    }
  }

  /**
   * Writes documents from any source to a stream in UTF-8. The stream is flushed but not closed.
   *
   * @param documents passes each document to a visitor, for example {@code list::forEach}
   */
  public static ExportResult exportTo(
      Consumer<Consumer<Document>> documents,
      AttachmentReader attachments,
      OutputStream to,
      ExportOptions options)
      throws IOException {
    Writer out = new BufferedWriter(new OutputStreamWriter(to, StandardCharsets.UTF_8));
    if (options.hasBom()) {
      out.write('\ufeff');
    }
    AttachmentInliner inline = new AttachmentInliner(attachments, options.inlinesAttachments());
    long[] count = {0};
    try (DocumentWriter writer = writer(out, options)) {
      documents.accept(
          document -> {
            try {
              writer.write(inline.inline(document));
              count[0]++;
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new ExportResult(count[0], inline.notInlinedCount());
  }

  private static DocumentWriter writer(Writer out, ExportOptions options) throws IOException {
    if (options.form() != DocumentForm.CSV) {
      return new JsonWriter(out, options.form() == DocumentForm.JSON, options.inlinesAttachments());
    }
    char defaultSeparator = options.decimal() == ',' ? ';' : ',';
    return new CsvWriter(
        out,
        options.separator().orElse(defaultSeparator),
        options.decimal(),
        options.hasPlainDecimals(),
        options.inlinesAttachments());
  }
}
