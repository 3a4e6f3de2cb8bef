package dev.pleach.node.internal.process;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Syncs a private database with a host while the build records the classes that the host loads. The
 * class archive then also covers the classes of connections and of sync.
 */
public final class TrainingDevice {
  private TrainingDevice() {}

  /**
   * Signs up, and then reconnects. The arguments are a new data directory, the JSON line that the
   * host has printed at its start, and the host's secret.
   */
  public static void main(String[] arguments) {
    String host = Document.parse(arguments[1]).text("listen.0").orElseThrow();
    for (int run = 0; run < 2; run++) {
      try (NodeRuntime device =
          NodeRuntime.open(
              DataDirectory.of(Path.of(arguments[0])),
              NodeAdapters.defaults(List.of()),
              List.of(),
              List.of(),
              options -> options.findsPeers(false))) {
        Database database = device.pleach().privateDatabase("training");
        database.createCollection("notes").insertOne(Document.of("run", run));
        if (run == 0) {
          database.hostAt(host, arguments[2]);
        }
        var unused = database.sync(Duration.ofSeconds(20));
      }
    }
  }
}
