package dev.pleach.node.internal.cli;

import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WholeFile;
import dev.pleach.inspector.internal.http.NamedDatabases;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.cli.console.ProgressLine;
import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.cli.options.StoreSelection;
import dev.pleach.node.internal.runtime.StoreOpener;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code pleach export}, which writes the documents of a data directory as a CAR
 * archive.
 */
@Command(
    name = "export",
    description = {
      "Writes all documents with their complete history and signatures as a CAR"
          + " archive (version 1).",
      "Also works while a node is running. Includes the attachments that the node"
          + " has. The archive contains the addresses of its databases, so anyone who has"
          + " the archive can read and write those databases. In private databases, the"
          + " archive grants the rights of this device. The backup of an encrypted data directory is encrypted with its password.",
      "If the databases do not fit into one archive, writes several archives in sequence,"
          + " which 'pleach import' reads as one backup.",
      "In the result, 'documents' includes deleted and internal documents."
    })
public final class ExportCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory.")
  private Path data = Path.of("");

  @Mixin private StoreSelection storeSelection = new StoreSelection();
  @Mixin private PasswordOptions passwordOptions = new PasswordOptions();

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = "Exports only the database with this name or address. Default: all databases.")
  private @Nullable String address;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "PATH",
      description =
          "The file to write, or an existing folder, which gets one file for each archive. The"
              + " previous backup is replaced only when the new backup is complete. Default:"
              + " standard output.")
  private @Nullable Path output;

  @Option(
      names = "--without-attachments",
      description = "Omits photos and other attachments, which can be most of the archive.")
  private boolean isWithoutAttachments;

  @Option(
      names = "--databases-per-archive",
      paramLabel = "N",
      description =
          "Writes archives of at most N databases (at most 2,048), and a last archive with the"
              + " node's own attachments. Default: one archive if all databases fit.")
  private @Nullable Integer databasesPerArchive;

  @Override
  public Integer call() throws IOException {
    BackupOptions options = options();
    if (address != null && output != null && Files.isDirectory(output)) {
      throw new Failures.BadInputException(
          "'" + output + "' is a folder; with --database, give the name of a file");
    }
    StoreOpener.Opened opened =
        storeSelection.opener(passwordOptions.open(data)).openExistingOrSnapshot();
    try (Store store = opened.store();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, opened.keys()).build())) {
      BackupResult result = write(pleach, options);
      result.warnings().forEach(warning -> System.err.println("pleach: " + warning));
      String line = Json.object("blocks", result.blocks(), "documents", result.documents());
      (output == null ? System.err : StandardOutput.stream()).println(line);
      return 0;
    }
  }

  private BackupOptions options() {
    BackupOptions options = new BackupOptions(!isWithoutAttachments, new ProgressLine("exported"));
    return databasesPerArchive == null
        ? options
        : options.withDatabasesPerArchive(databasesPerArchive);
  }

  private BackupResult write(Pleach pleach, BackupOptions options) {
    try {
      if (address == null) {
        return output == null
            ? pleach.backup(StandardOutput.stream(), options)
            : pleach.backup(output, options);
      }
      Database database = NamedDatabases.find(pleach, address);
      return output == null
          ? database.backup(StandardOutput.stream(), options)
          : WholeFile.writePrivate(output, out -> database.backup(out, options));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
