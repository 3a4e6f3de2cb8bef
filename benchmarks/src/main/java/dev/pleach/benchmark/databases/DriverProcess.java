package dev.pleach.benchmark.databases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of {@link RoundRunner} with a Java database. {@code pouchdb/peer.mjs} implements
 * the same protocol. Each input line is a step with its arguments, and each output line is {@code
 * {"result": NUMBER}}. The class path contains only the jars of one database.
 *
 * <p>The measured start consists of the steps {@code open}, {@code keys} and {@code read}. These
 * steps use neither lambdas nor the operator + for strings, whose first use loads many classes.
 */
public final class DriverProcess {
  private final String database;
  private @Nullable Driver driver;
  private Driver.@Nullable Copy copy;

  /** The numbers of the documents, or the ages, that the next step uses. */
  private int[] keys = {};

  private DriverProcess(String database) {
    this.database = database;
  }

  /** Runs steps until the input ends. The argument names the database. */
  public static void main(String[] arguments) throws Exception {
    DriverProcess process = new DriverProcess(arguments[0]);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        long result = process.run(line.split(" ", -1));
        System.out.println("{\"result\":".concat(Long.toString(result)).concat("}"));
      }
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      // The threads of an open database could keep the process alive.
      System.exit(1);
    }
    System.exit(0);
  }

  private long run(String[] words) throws Exception {
    switch (words[0]) {
      case "open" -> driver = open(Files.createDirectories(Path.of(words[1])));
      case "prepare" -> prepare(Path.of(words[1]));
      case "keys" -> setKeys(words);
      case "insert" -> insert(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
      case "createIndex" -> driver().createIndex();
      case "openCopy" -> copy = driver().openCopy(Path.of(words[1]));
      case "watch" -> copy().watch();
      case "export", "exportCopy" -> export(words[0].equals("exportCopy"), Path.of(words[1]));
      case "closeCopy" -> copy().close();
      case "close" -> driver().close();
      case "sync" -> {
        return copy().sync();
      }
      default -> {
        return runForEachKey(words);
      }
    }
    return 0;
  }

  private long runForEachKey(String[] words) throws Exception {
    long sum = 0;
    for (int key : keys) {
      switch (words[0]) {
        case "read" -> sum += driver().read(Person.id(key));
        case "update" -> driver().update(Person.id(key));
        case "edit" -> sum += copy().edit(Person.id(key));
        case "page" -> sum += driver().page(key, Integer.parseInt(words[1]));
        default -> throw new IllegalArgumentException("unknown step: " + Arrays.toString(words));
      }
    }
    return sum;
  }

  private Driver open(Path folder) throws Exception {
    return switch (database) {
      case "pleach" -> new PleachDriver(folder);
      case "floor" -> new FloorDriver(folder);
      case "sqlite" -> new SqliteDriver(folder);
      case "nitrite" -> new NitriteDriver(folder);
      default -> throw new IllegalArgumentException("unknown database: " + database);
    };
  }

  private void prepare(Path file) throws Exception {
    try (Stream<String> lines = Files.lines(file)) {
      driver().prepare(lines.map(Person::parse).toList());
    }
  }

  private void setKeys(String[] words) {
    keys = new int[words.length - 1];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = Integer.parseInt(words[i + 1]);
    }
  }

  private void insert(int count, int batchSize) throws Exception {
    for (int from = 0; from < count; from += batchSize) {
      driver().insert(from, Math.min(count, from + batchSize));
    }
  }

  private void export(boolean isCopy, Path file) throws Exception {
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file))) {
      if (isCopy) {
        copy().export(out::println);
      } else {
        driver().export(out::println);
      }
    }
  }

  private Driver driver() {
    return requireNonNull(driver, "no database is open");
  }

  private Driver.Copy copy() {
    return requireNonNull(copy, "no copy is open");
  }
}
