package dev.pleach.node.internal.cli.options;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.StoreOpener;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Defines the options that select the store of a command that opens a data directory. */
public final class StoreSelection {
  @Option(
      names = "--store",
      paramLabel = "NAME[,KEY=VALUE...]",
      description =
          "The node's store, as for 'pleach start'. Default: the store in the settings file,"
              + " or else the store in the data directory.")
  private String store = NodeAdapters.STORE;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The node's settings file, of which only 'store' is used. Default:"
              + " pleach.properties in the data directory.")
  @SuppressWarnings("UnusedVariable") // SettingsFile reads the option
  private @Nullable Path config;

  public StoreOpener opener(DataDirectory directory) {
    NodeAdapters.AdapterSpec spec = NodeAdapters.AdapterSpec.parse("--store", store);
    if (spec.name().equals("memory")) {
      throw new Failures.BadInputException(
          "the store 'memory' exists only inside a running node: select another store with --store");
    }
    return new StoreOpener(directory, spec);
  }
}
