package dev.pleach.node.internal.cli;

import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WholeFile;
import dev.pleach.node.internal.cli.console.ProgressLine;
import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.cli.options.StoreSelection;
import dev.pleach.node.internal.runtime.NamedDatabases;
import dev.pleach.node.internal.runtime.StoreOpener;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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
          + " archive grants the rights of this device.",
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
      paramLabel = "FILE",
      description =
          "The archive to write. The file appears only when it is complete. Default:"
              + " standard output.")
  private @Nullable Path output;

  @Option(
      names = "--without-attachments",
      description = "Omits photos and other attachments, which can be most of the archive.")
  private boolean isWithoutAttachments;

  @Override
  public Integer call() throws IOException {
    StoreOpener.Opened opened =
        storeSelection.opener(passwordOptions.open(data)).openExistingOrSnapshot();
    try (Store store = opened.store();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, opened.keys()).build())) {
      BackupResult result =
          output == null
              ? write(pleach, StandardOutput.stream())
              : WholeFile.write(output, true, out -> write(pleach, out));
      result.warnings().forEach(warning -> System.err.println("pleach: " + warning));
      String line = Json.object("blocks", result.blocks(), "documents", result.documents());
      (output == null ? System.err : StandardOutput.stream()).println(line);
      return 0;
    }
  }

  private BackupResult write(Pleach pleach, OutputStream out) {
    BackupOptions options = new BackupOptions(!isWithoutAttachments, new ProgressLine("exported"));
    try {
      return address == null
          ? pleach.backup(out, options)
          : NamedDatabases.find(pleach, address).backup(out, options);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }
}
