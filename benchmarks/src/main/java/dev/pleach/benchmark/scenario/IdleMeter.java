package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.TextTable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Samples the Linux counters of a process and its network namespace. Not thread-safe. */
final class IdleMeter {
  private final Path process;
  private final String networkInterface;
  private final Map<Path, Long> switchesByThread = new HashMap<>();
  private final Map<String, Long> wakeUpsByName = new TreeMap<>();

  private record Traffic(long bytes, long packets, long tcpAndUdpPackets) {}

  IdleMeter(long pid, String networkInterface) {
    this.process = Path.of("/proc", String.valueOf(pid));
    this.networkInterface = networkInterface;
  }

  /** Takes one sample per second, and returns the figures scaled to an hour. */
  TextTable measure(int seconds) throws IOException, InterruptedException {
    Traffic first = nextSample();
    wakeUpsByName.clear();
    Traffic last = first;
    long packetSeconds = 0;
    long tcpAndUdpSeconds = 0;
    for (int i = 0; i < seconds; i++) {
      Traffic next = nextSample();
      packetSeconds += Long.signum(next.packets() - last.packets());
      tcpAndUdpSeconds += Long.signum(next.tcpAndUdpPackets() - last.tcpAndUdpPackets());
      last = next;
    }
    Map<String, Long> counts = new LinkedHashMap<>();
    counts.put("bytes", last.bytes() - first.bytes());
    counts.put("packets", last.packets() - first.packets());
    counts.put("seconds with any packet", packetSeconds);
    counts.put("seconds with a TCP or UDP packet", tcpAndUdpSeconds);
    putWakeUps(counts, "wake-ups of Pleach's threads", "pleach");
    putWakeUps(counts, "wake-ups of the JDK's HTTP client", "HttpClient");
    putWakeUps(counts, "wake-ups of the WebRTC library", "webrtc");
    TextTable table = new TextTable();
    table.add("idle device", "per hour");
    counts.forEach(
        (name, count) ->
            table.add(name, String.format(Locale.ROOT, "%,.0f", count * 3600.0 / seconds)));
    return table;
  }

  /** Adds the total of the threads whose names have a prefix, and then a row for each name. */
  private void putWakeUps(Map<String, Long> counts, String title, String prefix) {
    wakeUpsByName.forEach(
        (name, count) -> {
          if (name.startsWith(prefix)) {
            counts.merge(title, count, Long::sum);
            counts.put("  " + name, count);
          }
        });
  }

  private Traffic nextSample() throws IOException, InterruptedException {
    // Bursts start at whole seconds, so a sample at that time would count one burst twice.
    Thread.sleep(1000 - (System.currentTimeMillis() + 500) % 1000);
    countWakeUps();
    // Each pair of columns has the received and the sent amount.
    List<String> device = Files.readAllLines(process.resolve("net/dev"));
    List<String> protocols = Files.readAllLines(process.resolve("net/snmp"));
    long tcpAndUdp = sum(protocols, "Tcp:", 9, 10) + sum(protocols, "Udp:", 0, 3);
    if (Files.exists(process.resolve("net/snmp6"))) {
      List<String> ipv6 = Files.readAllLines(process.resolve("net/snmp6"));
      tcpAndUdp += sum(ipv6, "Udp6InDatagrams", 0) + sum(ipv6, "Udp6OutDatagrams", 0);
    }
    String label = networkInterface + ":";
    return new Traffic(sum(device, label, 0, 8), sum(device, label, 1, 9), tcpAndUdp);
  }

  /** Adds the wake-ups since the last sample, so that threads that exit later are included. */
  private void countWakeUps() throws IOException {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        List<String> status;
        try {
          status = Files.readAllLines(thread.resolve("status"));
        } catch (IOException _) {
          continue; // The thread has just exited.
        }
        String name = columns(status, "Name:")[0];
        long switches = sum(status, "voluntary_ctxt_switches:", 0);
        wakeUpsByName.merge(name, switches - switchesByThread.getOrDefault(thread, 0L), Long::sum);
        switchesByThread.put(thread, switches);
      }
    }
  }

  private static long sum(List<String> lines, String label, int... indexes) {
    String[] columns = columns(lines, label);
    long sum = 0;
    for (int index : indexes) {
      sum += Long.parseLong(columns[index]);
    }
    return sum;
  }

  /** Returns the columns of the last line with a label; an earlier line contains headings. */
  private static String[] columns(List<String> lines, String label) {
    List<String> found =
        lines.stream().map(String::strip).filter(line -> line.startsWith(label)).toList();
    return found.get(found.size() - 1).substring(label.length()).strip().split("\\s+", -1);
  }
}
