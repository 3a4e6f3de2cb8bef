package dev.pleach.node;

import dev.pleach.files.DocumentFiles;
import dev.pleach.files.DocumentForm;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportOptions;
import dev.pleach.files.ImportResult;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.TextDecoder;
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

/** Takes the documents of a file into a collection. */
@Command(
    name = "import",
    description = {
      "Inserts the documents of a file: JSON lines, a JSON array or CSV.",
      "If the file as a whole is wrong or doubtful, nothing is stored. If a"
          + " document cannot be stored, its line is named and the others are imported:"
          + " exit code 4. Documents that exist with the same fields stay, so a file can"
          + " be imported again."
    })
final class DocImportCommand extends NodeCommand implements Callable<Integer> {
  /** The exit code when some documents were refused and the others are in. */
  private static final int PARTLY = 4;

  static final String SEPARATOR_HELP = "CSV: the sign between cells, ',', ';', tab or another.";

  @Parameters(index = "0", paramLabel = "COLLECTION", description = "The collection.")
  private String collection = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "The file, or - for standard input.")
  private String file = "";

  @Option(names = "--replace", description = "Replaces documents that exist with other fields.")
  private boolean isReplacing;

  @Option(names = "--skip", description = "Keeps them as they are, instead of refusing the line.")
  private boolean isSkipping;

  @Option(
      names = "--id",
      paramLabel = "FIELD",
      description = "The field whose value becomes the _id, such as email.")
  private @Nullable String id;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "Encoding of a file without byte-order mark, if not UTF-8, such as windows-1252.")
  private @Nullable String encoding;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "jsonl, json or csv, if neither name nor content show it.")
  private @Nullable DocumentForm form;

  @Option(names = "--separator", paramLabel = "SIGN", description = SEPARATOR_HELP)
  private @Nullable String separator;

  @Option(
      names = "--decimal",
      paramLabel = "SIGN",
      description = "CSV: the decimal sign, . or , (found out from the numbers).")
  private @Nullable String decimal;

  @Option(
      names = "--header",
      paramLabel = "LINE",
      description = "CSV: the line that names the columns (the first below titles).")
  private @Nullable Long header;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "CSV: names for the columns, if the file has none.")
  private @Nullable List<String> columns;

  @Option(
      names = "--text",
      paramLabel = "COLUMN[,COLUMN...]",
      description = "CSV: columns that are text even if they look like numbers.")
  private @Nullable Set<String> texts;

  @Option(
      names = "--date",
      paramLabel = "COLUMN=FORM",
      description = "CSV: a column of dates and how they are written, such as due=dd.MM.yyyy.")
  private @Nullable Map<String, String> dates;

  @Override
  public Integer call() throws IOException {
    if (isReplacing && isSkipping) {
      throw new Failures.BadInputException("--replace and --skip exclude each other: give one");
    }
    NodeTarget target = new NodeTarget(client(), collection);
    ImportOptions options = options().listener(target).build();
    ImportResult result;
    try {
      result =
          file.equals("-")
              ? DocumentFiles.importTo(System.in, "standard input", target, options)
              : DocumentFiles.importTo(TextDecoder.readable(file), target, options);
    } catch (RuntimeException | IOException e) {
      target.stopped();
      throw e;
    }
    Json.print(target.ended(result));
    return result.refused().isEmpty() ? 0 : PARTLY;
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
    Optional.ofNullable(texts).ifPresent(all -> all.forEach(options::text));
    Optional.ofNullable(dates).ifPresent(all -> all.forEach(options::date));
    return options;
  }

  private Charset charset() {
    try {
      return encoding == null ? StandardCharsets.UTF_8 : Charset.forName(encoding);
    } catch (IllegalArgumentException e) {
      throw new Failures.BadInputException(
          "--encoding '" + encoding + "' is unknown to Java; an example is windows-1252");
    }
  }

  static char separator(String given) {
    String sign = given.equals("tab") || given.equals("\\t") ? "\t" : given;
    if (sign.length() != 1) {
      throw new Failures.BadInputException(
          "--separator takes one sign, such as ; or tab, got '" + given + "'");
    }
    return sign.charAt(0);
  }

  static char decimal(String given) {
    if (given.length() != 1) {
      throw new Failures.BadInputException("--decimal takes . or , and got '" + given + "'");
    }
    return given.charAt(0);
  }
}
