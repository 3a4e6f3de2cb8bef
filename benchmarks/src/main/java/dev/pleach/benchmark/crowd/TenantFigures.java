package dev.pleach.benchmark.crowd;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Measures a host with one private database for each user, beside CouchDB. */
public final class TenantFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named(
              "TenantFigures",
              "Measures a host with a private database for each user, and CouchDB.")
          .option(
              "--databases N,...", "1000", "the numbers of databases at which Pleach is measured")
          .option("--devices N", "1000", "the number of connected devices, each of another user")
          .option(
              "--couchdb PROGRAM", "", "the path of couchdb, which is measured at the first size")
          .option("--idle X", "60", "the seconds for which the idle host is measured")
          .option(
              "--folder PATH", "", "a folder that retains the logs, and the data for later runs")
          .forwarded("OPTION", "options of pleach start")
          .details(
              """
              Each user signs up with a device and ten documents of 200 bytes. The times are CPU
              times of the server's process, and most are medians of three rounds. Each run adds
              the users of its devices to a retained folder. PLEACH_OPTS sets JVM options for the
              node, such as -Xmx1g.
              """)
          .build(TenantFigures::execute);

  private final Arguments arguments;
  private final Path folder;
  private final int devices;
  private final Map<String, Map<String, Double>> columns = new LinkedHashMap<>();

  private TenantFigures(Arguments arguments, Path folder) {
    this.arguments = arguments;
    this.folder = folder;
    this.devices = arguments.count("--devices", 5);
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException {
    // The devices need not verify their own signatures. The node verifies every signature.
    System.getProperties().putIfAbsent("pleach.signatures.remembered", "10000");
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "error");
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      new TenantFigures(
              arguments, arguments.optional("--folder").map(Path::of).orElse(scratch.path()))
          .run();
    }
  }

  private void run() throws IOException {
    List<Integer> sizes =
        arguments.commaSeparated("--databases").stream()
            .map(size -> arguments.parseCount("--databases", size, devices))
            .toList();
    if (arguments.has("--couchdb")) {
      Path program = Path.of(arguments.text("--couchdb"));
      if (!Files.isExecutable(program)) {
        throw arguments.error("--couchdb " + program + " is not the path of a program");
      }
      Path home = Files.createDirectories(folder.resolve("couchdb-" + sizes.get(0)));
      measure("CouchDB", new CouchTenantHost(home, program), home, sizes.get(0));
    }
    for (int size : sizes) {
      Path home = Files.createDirectories(folder.resolve("pleach-" + size));
      measure("Pleach", new PleachTenantHost(home, arguments.texts("OPTION")), home, size);
    }
    printTable();
  }

  private void measure(String product, TenantHost host, Path home, int size) throws IOException {
    try (host) {
      TenantRun run =
          new TenantRun(
              host,
              home.resolve("users.txt"),
              Duration.ofMillis(Math.max(1, (long) (1_000 * arguments.decimal("--idle")))),
              line -> System.err.println(product + ": " + line));
      Map<String, Double> figures = run.measure(size, devices);
      columns.put(String.format(Locale.ROOT, "%s, %,d", product, run.users()), figures);
    }
  }

  /** Prints a Markdown table, in which each cell has its ratio to the cell on its left. */
  private void printTable() {
    List<String> header = new ArrayList<>(List.of("databases"));
    header.addAll(columns.keySet());
    TextTable table = new TextTable();
    table.add(header);
    for (String row : columns.values().iterator().next().keySet()) {
      List<String> cells = new ArrayList<>(List.of(row));
      double left = 0;
      for (Map<String, Double> column : columns.values()) {
        double value = column.getOrDefault(row, Double.NaN);
        cells.add(format(value) + (left > 0 ? " (" + format(value / left) + " x)" : ""));
        left = value;
      }
      table.add(cells);
    }
    System.out.print(table.toMarkdown());
  }

  static String format(double value) {
    return String.format(Locale.ROOT, value >= 100 ? "%.0f" : value >= 3 ? "%.1f" : "%.2f", value);
  }
}
