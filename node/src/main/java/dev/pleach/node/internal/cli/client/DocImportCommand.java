package dev.pleach.node.internal.cli.client;

import dev.pleach.files.DocumentFiles;
import dev.pleach.files.DocumentForm;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportOptions;
import dev.pleach.files.ImportResult;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.text.CommandInput;
import dev.pleach.node.internal.text.StandardOutput;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code client doc import}, which inserts the documents of a file into a collection.
 */
@Command(
    name = "import",
    description = {
      "Inserts the documents of a file: JSON lines, a JSON array or CSV.",
      "If the file itself is invalid or ambiguous, nothing is stored. If a single"
          + " document cannot be stored, the command reports its line, imports the other"
          + " documents and exits with code 4. Existing documents with identical fields"
          + " stay unchanged, so a file can be imported again."
    })
final class DocImportCommand extends NodeCommand implements Callable<Integer> {
  /** The exit code if some documents were rejected and the others were imported. */
  private static final int PARTIAL_IMPORT_EXIT_CODE = 4;

  static final String SEPARATOR_HELP =
      "CSV: the separator between cells: ',', ';', tab or another character.";

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  private String collection = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "The file, or - for standard input.")
  private String file = "";

  @Option(names = "--replace", description = "Replaces an existing document whose fields differ.")
  private boolean isReplacing;

  @Option(
      names = "--skip",
      description =
          "Keeps an existing document whose fields differ, instead of rejecting the line.")
  private boolean isSkipping;

  @Option(
      names = "--id",
      paramLabel = "FIELD",
      description = "The field whose value becomes the _id, such as email.")
  private @Nullable String id;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "The encoding of the file, such as windows-1252 or UTF-16. Default: UTF-8.")
  private @Nullable String encoding;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "jsonl, json or csv. Default: detected from the file name or the content.")
  private @Nullable DocumentForm form;

  @Option(names = "--separator", paramLabel = "SIGN", description = SEPARATOR_HELP)
  private @Nullable String separator;

  @Option(
      names = "--decimal",
      paramLabel = "SIGN",
      description = "CSV: the decimal separator, . or , (default: inferred for each column).")
  private @Nullable String decimal;

  @Option(
      names = "--header",
      paramLabel = "LINE",
      description =
          "CSV: the number of the line with the column names. Default: the first line"
              + " below any titles.")
  private @Nullable Long header;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "CSV: the column names, if the file has no header line.")
  private @Nullable List<String> columns;

  @Option(
      names = "--text",
      paramLabel = "COLUMN[,COLUMN...]",
      description = "CSV: columns that are imported as strings even if they look like numbers.")
  private @Nullable Set<String> stringColumns;

  @Option(
      names = "--as-decimal",
      paramLabel = "FIELD[,FIELD...]",
      description =
          "Columns or JSON fields whose numbers are imported as exact decimals, such as prices.")
  private @Nullable Set<String> decimalFields;

  @Option(
      names = "--date",
      paramLabel = "COLUMN=FORM",
      description = "CSV: a date column and its format, such as due=dd.MM.yyyy.")
  private @Nullable Map<String, String> dateColumns;

  @Option(
      names = "--skip-lines",
      paramLabel = "LINE",
      split = ",",
      description = "CSV: the line numbers of rows that are not imported.")
  private long[] skippedLines = {};

  @Option(
      names = "--all-rows",
      description = "CSV: also imports rows that look like totals, units or a repeated header.")
  private boolean keepsAllRows;

  @Option(
      names = "--array",
      paramLabel = "PATH",
      description =
          "JSON: the path of the documents, such as data.items, or 'users.*' for records that are keyed by their ids, or . to import the outer object.")
  private @Nullable String array;

  @Override
  public Integer call() throws IOException {
    if (isReplacing && isSkipping) {
      throw new Failures.BadInputException("--replace and --skip cannot be combined: choose one");
    }
    NodeImportTarget target = new NodeImportTarget(client(), collection);
    ImportOptions options = options().listener(target).build();
    ImportResult result;
    try {
      result =
          file.equals("-")
              ? DocumentFiles.importTo(System.in, "standard input", target, options)
              : DocumentFiles.importTo(CommandInput.readable(file), target, options);
    } catch (RuntimeException | IOException e) {
      target.reportFailure();
      throw e;
    }
    StandardOutput.printLine(target.reportCompletion(result));
    return result.refused().isEmpty() ? 0 : PARTIAL_IMPORT_EXIT_CODE;
  }

  private ImportOptions.Builder options() {
    ImportOptions.Builder options = ImportOptions.builder().encoding(charset());
    options.existing(isReplacing ? Existing.REPLACE : isSkipping ? Existing.SKIP : Existing.REFUSE);
    Optional.ofNullable(form).ifPresent(options::format);
    Optional.ofNullable(id).ifPresent(options::id);
    Optional.ofNullable(separator).map(DocImportCommand::separator).ifPresent(options::separator);
    Optional.ofNullable(decimal).map(DocImportCommand::decimal).ifPresent(options::decimal);
    Optional.ofNullable(header).ifPresent(options::header);
    Optional.ofNullable(columns).ifPresent(options::columns);
    Optional.ofNullable(stringColumns).ifPresent(all -> all.forEach(options::text));
    Optional.ofNullable(decimalFields).ifPresent(all -> all.forEach(options::asDecimal));
    Optional.ofNullable(dateColumns).ifPresent(all -> all.forEach(options::date));
    Optional.ofNullable(array).ifPresent(options::array);
    options.skipLines(skippedLines);
    return keepsAllRows ? options.allRows() : options;
  }

  private Charset charset() {
    try {
      return encoding == null ? StandardCharsets.UTF_8 : Charset.forName(encoding);
    } catch (IllegalArgumentException _) {
      throw new Failures.BadInputException(
          "--encoding '" + encoding + "' is unknown to Java; an example is windows-1252");
    }
  }

  static char separator(String given) {
    String sign = given.equals("tab") || given.equals("\\t") ? "\t" : given;
    if (sign.length() != 1) {
      throw new Failures.BadInputException(
          "--separator takes one character, such as ; or tab, got '" + given + "'");
    }
    return sign.charAt(0);
  }

  static char decimal(String given) {
    if (given.length() != 1) {
      throw new Failures.BadInputException("--decimal must be '.' or ',', got '" + given + "'");
    }
    return given.charAt(0);
  }
}
