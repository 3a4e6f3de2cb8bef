package dev.pleach.node.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Prints the resource usage of the nodes, so that the output of a long run shows leaks. */
final class UsageReport {
  private static final List<String> METRICS =
      List.of(
          "process_open_fds",
          "process_resident",
          "process_cpu",
          "pleach_heap",
          "pleach_store_bytes");

  private UsageReport() {}

  /** Collects the garbage of each node, so that the heap figures can be compared. */
  static void collectGarbage(Cluster cluster) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    for (ClusterNode node : cluster.nodes()) {
      new ProcessBuilder(jcmd, String.valueOf(node.process().pid()), "GC.run")
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    }
  }

  static void print(Cluster cluster) throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      List<String> metrics =
          node.monitor("/metrics")
              .lines()
              .filter(line -> METRICS.stream().anyMatch(line::startsWith))
              .toList();
      long problems =
          Files.readAllLines(node.log()).stream()
              .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
              .count();
      int threads = new File("/proc/" + node.process().pid() + "/task").list().length;
      System.out.printf(
          "%s: %s, %d threads, %d logged warnings and errors%n", node, metrics, threads, problems);
    }
  }
}
