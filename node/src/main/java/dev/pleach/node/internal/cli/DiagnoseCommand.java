package dev.pleach.node.internal.cli;

import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.cli.options.ReportFormat;
import dev.pleach.node.internal.cli.options.StoreSelection;
import dev.pleach.node.internal.runtime.StoreOpener;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.port.Store;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code pleach diagnose}, which prints the diagnostic report of a data directory.
 *
 * <p>The command always opens a snapshot. Opening the store itself would run purges and evictions,
 * and would rebuild the indexes of an application that has a write rule.
 */
@Command(
    name = "diagnose",
    description = {
      "Explains why documents are missing, from the data directory of a stopped application or"
          + " node. Lists the unsent, waiting and hidden writes with their remedies.",
      "Reads a temporary copy of the store, changes no data, and connects to no peer. For a"
          + " running node, 'pleach client diagnose' also lists refused writes and problems.",
      ReportFormat.HELP
    })
public final class DiagnoseCommand implements Runnable {
  private static final String LIMITS =
      "pleach: a report from a data directory lacks connections, refused writes, current problems"
          + " and the application's write rule; if the directory is in use, run 'pleach client"
          + " diagnose', or call pleach.diagnose() in the application";

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "The data directory, or the folder that an application passes to Pleach.open.")
  private Path data = Path.of("");

  @Mixin private ReportFormat format = new ReportFormat();
  @Mixin private StoreSelection storeSelection = new StoreSelection();
  @Mixin private PasswordOptions passwordOptions = new PasswordOptions();

  @Override
  public void run() {
    StoreOpener.Opened opened = storeSelection.opener(passwordOptions.open(data)).openSnapshot();
    try (Store store = opened.store();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, opened.keys()).build())) {
      Diagnosis diagnosis = pleach.diagnose();
      StandardOutput.printLine(
          format.printsText() ? diagnosis.toText().stripTrailing() : diagnosis.toJson());
      System.err.println(LIMITS);
    }
  }
}
