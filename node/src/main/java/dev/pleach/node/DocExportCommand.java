package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.WholeFile;
import dev.pleach.files.DocumentFiles;
import dev.pleach.files.DocumentForm;
import dev.pleach.files.ExportOptions;
import dev.pleach.files.ExportResult;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.TextDecoder;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the documents of a collection as a file that {@code doc import} takes. */
@Command(
    name = "export",
    description = {
      "Writes the documents of a collection as JSON lines, a JSON array or CSV,"
          + " depending on the name of the file; 'doc import' reads them back unchanged.",
      "Whole histories are written by 'pleach export'."
    })
final class DocExportCommand extends NodeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  private String collection = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      arity = "0..1",
      description = "The file to write, which appears once it is complete (standard output).")
  private @Nullable String file;

  @Option(names = "--filter", paramLabel = "FILTER", description = GivenJson.FILTER_HELP)
  private String filter = "{}";

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "jsonl, json or csv, if the name does not show it.")
  private @Nullable DocumentForm form;

  @Option(names = "--separator", paramLabel = "SIGN", description = DocImportCommand.SEPARATOR_HELP)
  private @Nullable String separator;

  @Option(names = "--decimal", paramLabel = "SIGN", description = "CSV: the decimal sign, . or ,")
  private String decimal = ".";

  @Option(
      names = "--bom",
      description = "Begins with a byte-order mark, so that Excel reads UTF-8.")
  private boolean hasMark;

  @Option(
      names = "--inline-attachments",
      description =
          "Writes the bytes of attachments too, as MongoDB's tools read them; otherwise documents"
              + " only name them.")
  private boolean isInline;

  @Option(
      names = "--uncounted",
      description =
          "Writes only documents with changes of this device that nobody else accepts, because it may"
              + " no longer write.")
  private boolean isUncounted;

  @Override
  public Integer call() throws IOException {
    if (file == null || file.equals("-")) {
      write(System.out);
      return 0;
    }
    long count = WholeFile.write(TextDecoder.path(file), true, this::write);
    System.out.println(Json.object("documents", count));
    return 0;
  }

  private long write(OutputStream to) {
    JsonNode wanted = GivenJson.filter(filter);
    if (isUncounted) {
      wanted = Json.node("$and", List.of(wanted, uncounted(client())));
    }
    ObjectNode call = Json.node("collection", collection, "filter", wanted);
    ExportResult result;
    try {
      result =
          DocumentFiles.exportTo(
              visitor ->
                  client().stream(
                      "doc/find", call, found -> visitor.accept(Document.parse(found.toString()))),
              new NodeTarget(client(), collection),
              to,
              options());
    } catch (IOException e) {
      throw new Failures.FailedException("cannot write the documents: " + e.getMessage());
    }
    if (result.attachmentsNamed() > 0) {
      System.err.println(
          "pleach: the bytes of "
              + result.attachmentsNamed()
              + " attachments are not written: "
              + (isInline
                  ? "each has more than 16777216 bytes, and 'doc save' writes it as a file"
                  : "--inline-attachments writes them too"));
    }
    return result.documents();
  }

  private JsonNode uncounted(NodeClient node) {
    List<JsonNode> ids = new ArrayList<>();
    node.stream(
        "database/uncounted", Json.node(), found -> found.path(collection).forEach(ids::add));
    return Json.node(Document.ID, Json.node("$in", ids));
  }

  private ExportOptions options() {
    ExportOptions options =
        ExportOptions.of(file == null ? "" : file)
            .withDecimal(DocImportCommand.decimal(decimal))
            .withBom(hasMark)
            .withInlineAttachments(isInline);
    if (separator != null) {
      options = options.withSeparator(DocImportCommand.separator(separator));
    }
    return form == null ? options : options.withFormat(form);
  }
}
