package dev.pleach.testkit.tck;

import static dev.pleach.testkit.tck.Samples.ascii;

import dev.pleach.port.NameSystem;
import dev.pleach.port.NameSystem.Named;
import dev.pleach.port.StorageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an implementation of {@link NameSystem} against the rules in docs/spec/ports.md. */
@Timeout(300)
public abstract class NameSystemTck extends ContractSuite {
  private static final int THREADS = 4;
  private static final int WRITES = 5;

  /** The location of the storage for the current test. */
  @TempDir Path location;

  /**
   * The storage as opened by one device. The field {@code other} is the same storage as opened by a
   * second device.
   */
  private NameSystem names;

  private NameSystem other;

  /** Constructor for the subclass of an implementor. */
  protected NameSystemTck() {}

  /**
   * Opens the storage at a location. Opening the same location twice simulates two devices that
   * share one storage.
   *
   * @param location a directory that is empty on the first call. A storage that does not use files
   *     should use the name of the directory as its identifier
   */
  protected abstract NameSystem open(Path location);

  @BeforeEach
  void openStorage() {
    names = open(location);
    other = open(location);
  }

  @AfterEach
  void closeStorage() {
    names.close();
    other.close();
  }

  /** Writes a record, asserts that the write succeeds, and returns the new version. */
  private static String write(NameSystem names, String name, byte[] bytes, Optional<String> last) {
    Optional<String> written = names.write(name, bytes, last);
    ContractAssertions.assertTrue(
        written.isPresent(),
        "'" + name + "' was not written, although there is no concurrent write");
    return written.orElseThrow();
  }

  private static void assertReads(
      String subject, NameSystem names, String name, byte[] bytes, String version) {
    Optional<Named> read = names.read(name);
    ContractAssertions.assertEqual(subject, Optional.of(bytes), read.map(Named::bytes));
    ContractAssertions.assertEqual(
        "the version of " + subject, Optional.of(version), read.map(Named::version));
  }

  @Test
  @DisplayName("N1: A record is returned unchanged, from 0 bytes to the maximum size")
  void required_n1_1_recordOfAnySize_isReturnedUnchanged() {
    for (int length : new int[] {0, 1, 1_000, NameSystem.RECORD_BYTES_MAX}) {
      byte[] record = Samples.randomBytes(length, length);
      String name = "lengths/of-" + length;
      String version = write(names, name, record, Optional.empty());
      assertReads("a record of " + length + " bytes", names, name, record, version);
    }
  }

  @Test
  @DisplayName("N1: Reading an absent record returns an empty result and does not fail")
  void required_n1_2_absentRecord_returnsEmpty() {
    ContractAssertions.assertEqual(
        "read() for an absent record", Optional.empty(), names.read("no/such"));
    ContractAssertions.assertEqual("the names in an absent folder", Map.of(), names.list("no"));
  }

  @Test
  @DisplayName("N1: Another device that has the storage open finds the record")
  void required_n1_3_otherDevice_findsWrittenRecord() {
    String version = write(names, "a/b", ascii("one"), Optional.empty());
    assertReads("a record that another device has written", other, "a/b", ascii("one"), version);
    ContractAssertions.assertEqual(
        "the listing on another device", Map.of("a/b", version), other.list("a"));
    names.close();
    other.close();
    names = open(location);
    other = open(location);
    assertReads(
        "a record, after the storage was opened again,", names, "a/b", ascii("one"), version);
  }

  @Test
  @DisplayName(
      "N2: list returns the names in one folder, in order, with the versions that"
          + " read returns")
  void required_n2_1_list_returnsTheNamesOfOneFolder() {
    SortedMap<String, String> expected = new TreeMap<>();
    for (String rest : List.of("10", "2", "a", "a-b", "zz")) {
      expected.put("f/" + rest, write(names, "f/" + rest, ascii(rest), Optional.empty()));
    }
    for (String elsewhere : List.of("f-g/a", "ff/a", "e/f")) {
      write(names, elsewhere, ascii("x"), Optional.empty());
    }
    SortedMap<String, String> listed = names.list("f");
    ContractAssertions.assertEqual(
        "the names listed", List.copyOf(expected.keySet()), List.copyOf(listed.keySet()));
    ContractAssertions.assertEqual("the versions listed", expected, listed);
  }

  @Test
  @DisplayName("N2: listTogether agrees with list for each folder that it returns")
  void required_n2_2_listTogether_agreesWithList() {
    for (String name : List.of("f/a", "f/b", "f-g/a", "ff/a", "e/f")) {
      write(names, name, ascii(name), Optional.empty());
    }
    other
        .listTogether(Set.of("f", "f-g", "empty"))
        .forEach(
            (folder, listed) ->
                ContractAssertions.assertEqual(
                    "the joint listing of '" + folder + "'", other.list(folder), listed));
  }

  @Test
  @DisplayName("N3: A record is written only if the expected version is the current version")
  void required_n3_1_staleVersion_nothingIsWritten() {
    Optional<String> none = Optional.empty();
    String first = write(names, "a/b", ascii("one"), none);
    ContractAssertions.assertEqual(
        "a write that expects no record", none, other.write("a/b", ascii("x"), none));
    String second = write(other, "a/b", ascii("two"), Optional.of(first));
    ContractAssertions.assertTrue(!first.equals(second), "two records have the version " + first);
    ContractAssertions.assertEqual(
        "a write that expects the previous version",
        none,
        names.write("a/b", ascii("x"), Optional.of(first)));
    assertReads("the record, after rejected writes,", names, "a/b", ascii("two"), second);
    ContractAssertions.assertEqual(
        "a write that expects a version of an absent record",
        none,
        names.write("a/c", ascii("x"), Optional.of(first)));
    ContractAssertions.assertEqual(
        "a record that was not written", Optional.empty(), names.read("a/c"));
  }

  @Test
  @DisplayName("N3: One of several concurrent writes succeeds, and the others are rejected")
  void required_n3_2_concurrentWrites_noUpdateIsLost() {
    AtomicInteger rejected = new AtomicInteger();
    ParallelRunner.run(
        THREADS,
        number -> {
          NameSystem device = number % 2 == 0 ? names : other;
          for (int written = 0; written < WRITES; ) {
            Optional<Named> last = device.read("a/count");
            String next = last.map(Named::bytes).map(NameSystemTck::text).orElse("") + "i";
            if (device.write("a/count", ascii(next), last.map(Named::version)).isPresent()) {
              written++;
            } else {
              ContractAssertions.assertTrue(
                  rejected.incrementAndGet() < 10_000,
                  "10,000 writes were rejected because of version conflicts");
            }
          }
        });
    int counted = names.read("a/count").map(record -> record.bytes().length).orElse(0);
    ContractAssertions.assertEqual(
        "the number of writes that built on the previous write", THREADS * WRITES, counted);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  @Test
  @DisplayName("N4: Invalid names and records are rejected with IllegalArgumentException")
  void required_n4_1_invalidNameOrRecord_isRejected() {
    String longest = "f/" + "n".repeat(NameSystem.NAME_CHARS_MAX - 2);
    String version = write(names, longest, ascii("x"), Optional.empty());
    assertReads("a record under the longest name", names, longest, ascii("x"), version);
    for (String name :
        List.of(longest + "n", "f", "f/", "/n", "f/g/n", "f/N", "f/n.x", "../n", "f/..", "f/ n")) {
      ContractAssertions.assertThrows(
          "write of '" + name + "'",
          IllegalArgumentException.class,
          () -> names.write(name, ascii("x"), Optional.empty()));
    }
    byte[] tooLong = new byte[NameSystem.RECORD_BYTES_MAX + 1];
    ContractAssertions.assertThrows(
        "write of " + tooLong.length + " bytes",
        IllegalArgumentException.class,
        () -> names.write("f/n", tooLong, Optional.empty()));
    ContractAssertions.assertEqual(
        "the names after the rejected writes",
        List.of(longest),
        List.copyOf(names.list("f").keySet()));
  }

  @Test
  @DisplayName("N5: A deleted record is absent, and may be written again")
  void required_n5_1_deletedRecord_isAbsent() {
    names.delete("a/b"); // deleting an absent record is allowed
    write(names, "a/b", ascii("one"), Optional.empty());
    String retainedVersion = write(names, "a/c", ascii("two"), Optional.empty());
    names.delete("a/b");
    ContractAssertions.assertEqual("a deleted record", Optional.empty(), names.read("a/b"));
    ContractAssertions.assertEqual(
        "the names that are left", Map.of("a/c", retainedVersion), names.list("a"));
    String version = write(names, "a/b", ascii("three"), Optional.empty());
    assertReads("a record written again", names, "a/b", ascii("three"), version);
  }

  @Test
  @DisplayName("N6: After close every call throws StorageException; close may be repeated")
  void required_n6_1_afterClose_callsThrow() {
    String version = write(names, "a/b", ascii("one"), Optional.empty());
    names.close();
    names.close();
    Optional<String> last = Optional.of(version);
    ContractAssertions.assertThrows(
        "write after close", StorageException.class, () -> names.write("a/b", ascii("x"), last));
    ContractAssertions.assertThrows(
        "read after close", StorageException.class, () -> names.read("a/b"));
    ContractAssertions.assertThrows(
        "list after close", StorageException.class, () -> names.list("a"));
    ContractAssertions.assertThrows(
        "delete after close", StorageException.class, () -> names.delete("a/b"));
    assertReads(
        "a record, once another device has closed the storage,",
        other,
        "a/b",
        ascii("one"),
        version);
  }
}
