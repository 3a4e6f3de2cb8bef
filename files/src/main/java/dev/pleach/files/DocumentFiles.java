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
 * Imports and exports documents as CSV, JSON lines and JSON arrays; docs/FILES.md has the rules.
 * Exported files are imported again unchanged. Safe for use by many threads; all calls wait, so
 * none is for the engine's thread.
 */
public final class DocumentFiles {
  private final Pleach pleach;

  private DocumentFiles(Pleach pleach) {
    this.pleach = pleach;
  }

  /** Returns the calls for the collections of a node, which keeps their attachments. */
  public static DocumentFiles of(Pleach pleach) {
    return new DocumentFiles(pleach);
  }

  /**
   * Stores the documents of a file, durably, in several commits. The whole file is checked first;
   * then a document that cannot be stored is refused with its line, and the others are imported.
   * Those that exist with the same fields stay, so a file can be imported again.
   *
   * @throws InvalidFileException if the file as a whole is wrong or doubtful; nothing is stored
   */
  public ImportResult importFile(Path file, Collection into) throws IOException {
    return importFile(file, into, ImportOptions.builder().build());
  }

  /** As {@link #importFile(Path, Collection)}, with what is known of the file. */
  public ImportResult importFile(Path file, Collection into, ImportOptions options)
      throws IOException {
    return importTo(file, target(into), options);
  }

  /** Returns a collection of this node as a target. */
  public ImportTarget target(Collection collection) {
    return new CollectionTarget(pleach, collection);
  }

  /** As {@link #importFile(Path, Collection, ImportOptions)}, into any target. */
  public static ImportResult importTo(Path file, ImportTarget target, ImportOptions options)
      throws IOException {
    try (DocumentFile opened = DocumentFile.of(file, options.encoding)) {
      return new FileImport(target, opened, options).run();
    }
  }

  /**
   * As {@link #importTo(Path, ImportTarget, ImportOptions)}, from a stream, which is copied to a
   * temporary file and not closed.
   *
   * @param name what messages call it
   */
  public static ImportResult importTo(
      InputStream in, String name, ImportTarget target, ImportOptions options) throws IOException {
    try (DocumentFile opened = DocumentFile.of(in, name, options.encoding)) {
      return new FileImport(target, opened, options).run();
    }
  }

  /**
   * Writes what a query finds, in the form that the name of the file tells. The file gets its name,
   * in place of a former one, once it is whole and on disk.
   */
  public ExportResult exportFile(Find query, Path file) throws IOException {
    return exportFile(query, file, ExportOptions.of(file.toString()));
  }

  /** As {@link #exportFile(Find, Path)}, with choices. */
  public ExportResult exportFile(Find query, Path file, ExportOptions options) throws IOException {
    try (Stream<Document> found = query.stream()) {
      return WholeFile.write(
          file,
          true,
          out -> exportTo(found::forEachOrdered, AttachmentReader.of(pleach), out, options));
    }
  }

  /**
   * Writes documents from anywhere to a stream, in UTF-8; it is flushed and not closed.
   *
   * @param documents hands each to a visitor, such as {@code list::forEach}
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
    InlineAttachments inline = new InlineAttachments(attachments, options.inlinesAttachments());
    long[] count = {0};
    try (DocumentWriter writer = writer(out, options)) {
      documents.accept(
          document -> {
            try {
              writer.write(inline.written(document));
              count[0]++;
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new ExportResult(count[0], inline.left());
  }

  private static DocumentWriter writer(Writer out, ExportOptions options) throws IOException {
    if (options.form() != DocumentForm.CSV) {
      return new JsonWriter(out, options.form() == DocumentForm.JSON, options.inlinesAttachments());
    }
    char usual = options.decimal() == ',' ? ';' : ',';
    return new CsvWriter(out, options.separator().orElse(usual), options.decimal());
  }
}
