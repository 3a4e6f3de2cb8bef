package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Batch;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A child program for tests that need a separate process. The commands are {@code open}, {@code
 * fill}, which commits until a write fails, {@code lift}, which sets and lifts a file size limit,
 * and {@code forget}, which exits without closing the store.
 */
final class ChildProcess {
  private ChildProcess() {}

  public static void main(String[] arguments) throws IOException {
    if (arguments[0].equals("forget")) {
      UpdateSequence.commitUpdates(
          SqliteStore.open(Path.of(arguments[1]), UpdateSequence.NO_BACKGROUND_WORK), 3);
      return;
    }
    try (Store store = SqliteStore.open(Path.of(arguments[1]))) {
      if (arguments[0].equals("fill")) {
        fill(store);
      } else if (arguments[0].equals("lift")) {
        setAndLiftLimit(store, Path.of(arguments[1]));
      }
      System.out.println(UpdateSequence.verifiedCount(store));
    } catch (StoreInUseException e) {
      System.out.println("in use");
    }
  }

  private static void setAndLiftLimit(Store store, Path file) throws IOException {
    UpdateSequence.commitUpdates(store, 3);
    limitFileSize("4096");
    assertThatThrownBy(() -> store.commit(Batch.ofStates(List.of())))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> UpdateSequence.commitUpdates(store, 1))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(store::compact).isInstanceOf(StoreException.class);
    boolean hasReserve = new SpaceReserve(file).fill(0);
    limitFileSize("unlimited");
    UpdateSequence.commitUpdates(store, 2);
    assertThat(hasReserve).as("the reserve was reported as complete despite the limit").isFalse();
  }

  /** Sets the soft limit of this process, which any user may raise again. */
  private static void limitFileSize(String bytes) throws IOException {
    String pid = Long.toString(ProcessHandle.current().pid());
    Process prlimit = new ProcessBuilder("prlimit", "--pid", pid, "--fsize=" + bytes + ":").start();
    assertThat(prlimit.onExit().join().exitValue()).isZero();
  }

  private static void fill(Store store) {
    int acknowledged = 0;
    try {
      for (; acknowledged < 10_000; acknowledged++) {
        UpdateSequence.commitUpdates(store, 1);
      }
    } catch (StoreException e) {
      System.out.println(e.getMessage());
    }
    try {
      UpdateSequence.commitUpdates(store, 1);
    } catch (StoreException e) {
      System.out.println(e.getMessage());
    }
    System.out.println(acknowledged);
  }

  /**
   * Runs a command in a child process and returns the printed lines. {@code launcher} is an
   * optional command prefix that starts the JVM.
   */
  static List<String> run(String action, Path file, String... launcher) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
            ChildProcess.class.getName(),
            action,
            file.toString()));
    Path errors = file.resolveSibling("errors");
    Process child = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    try (var out = child.inputReader()) {
      List<String> lines = out.lines().toList();
      assertThat(child.onExit().join().exitValue()).as(Files.readString(errors)).isZero();
      return lines;
    }
  }
}
