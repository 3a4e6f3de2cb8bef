package dev.pleach.node.internal.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures the memory, processor time, files and disk space that this process uses. A method
 * returns empty if the operating system does not provide the value.
 */
public final class ProcessResources {
  private static final Path SELF = Path.of("/proc/self");
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d{1,15}) kB");
  private static final Pattern FILES_MAX = Pattern.compile("Max open files\\s+(\\d{1,18})");

  private ProcessResources() {}

  /** The free and the total space of a disk, in bytes. */
  public record Disk(long free, long total) {}

  public static long heapBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  public static long heapBytesMax() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns the heap usage after the last garbage collection, summed over all heap pools. */
  public static long heapBytesAfterGc() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .map(MemoryPoolMXBean::getCollectionUsage)
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }

  public static Optional<Long> residentBytes() {
    return number("status", RESIDENT).map(kibibytes -> kibibytes * 1_024);
  }

  public static Optional<Long> openFilesMax() {
    return number("limits", FILES_MAX);
  }

  public static Optional<Long> openFiles() {
    try (Stream<Path> files = Files.list(SELF.resolve("fd"))) {
      return Optional.of(files.count());
    } catch (IOException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  public static Optional<Double> processorSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().map(time -> time.toMillis() / 1e3);
  }

  /** Returns the space of the disk that contains a folder. May block if the disk hangs. */
  public static Optional<Disk> disk(Path folder) {
    try {
      FileStore disk = Files.getFileStore(folder);
      return Optional.of(new Disk(disk.getUsableSpace(), disk.getTotalSpace()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Optional<Long> number(String file, Pattern line) {
    try {
      Matcher found =
          line.matcher(Files.readString(SELF.resolve(file), StandardCharsets.ISO_8859_1));
      return found.find() ? Optional.of(Long.valueOf(found.group(1))) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
