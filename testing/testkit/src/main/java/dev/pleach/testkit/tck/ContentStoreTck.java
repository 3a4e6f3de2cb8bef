package dev.pleach.testkit.tck;

import dev.pleach.dag.Digest;
import dev.pleach.port.ContentStore;
import dev.pleach.port.StorageException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an implementation of {@link ContentStore} against the rules in docs/spec/ports.md. */
@Timeout(300)
public abstract class ContentStoreTck extends ContractSuite {
  private static final int THREADS = 4;

  /** The location of the storage for the current test. */
  @TempDir Path location;

  /**
   * The storage as opened by one device. The field {@code other} is the same storage as opened by a
   * second device.
   */
  private ContentStore store;

  private ContentStore other;

  /** Constructor for the subclass of an implementor. */
  protected ContentStoreTck() {}

  /**
   * Opens the storage at a location. Opening the same location twice simulates two devices that
   * share one storage.
   *
   * @param location a directory that is empty on the first call. A storage that does not use files
   *     should use the name of the directory as its identifier
   */
  protected abstract ContentStore open(Path location);

  @BeforeEach
  void openStorage() {
    store = open(location);
    other = open(location);
  }

  @AfterEach
  void closeStorage() {
    store.close();
    other.close();
  }

  private static void assertContains(String subject, byte[] content, ContentStore store) {
    Digest name = Digest.sha256(content);
    ContractAssertions.assertEqual(subject, Optional.of(content), store.get(name));
    ContractAssertions.assertEqual("has() for " + subject, true, store.has(name, content.length));
  }

  @Test
  @DisplayName("H1: Content is returned unchanged, from 0 bytes to the maximum size")
  void required_h1_1_contentOfAnySize_isReturnedUnchanged() {
    for (int length : new int[] {0, 1, 1_000, ContentStore.BYTES_MAX}) {
      byte[] content = Samples.randomBytes(length, length);
      ContractAssertions.assertEqual(
          "the digest that put returned", Digest.sha256(content), store.put(content));
      assertContains("content of " + length + " bytes", content, store);
    }
  }

  @Test
  @DisplayName("H1: Oversized content is rejected with IllegalArgumentException")
  void required_h1_2_oversizedContent_isRejected() {
    byte[] content = new byte[ContentStore.BYTES_MAX + 1];
    ContractAssertions.assertThrows(
        "put of " + content.length + " bytes",
        IllegalArgumentException.class,
        () -> store.put(content));
    ContractAssertions.assertEqual(
        "has() for rejected content", false, store.has(Digest.sha256(content), content.length));
  }

  @Test
  @DisplayName("H2: Reading absent content returns an empty result and does not fail")
  void required_h2_1_absentContent_returnsEmpty() {
    Digest name = Digest.sha256(Samples.ascii("nobody has put this"));
    ContractAssertions.assertEqual("get() for absent content", Optional.empty(), store.get(name));
    ContractAssertions.assertEqual("has() for absent content", false, store.has(name, 1));
  }

  @Test
  @DisplayName("H3: Another device that has the storage open finds the content")
  void required_h3_1_otherDevice_findsStoredContent() {
    byte[] content = Samples.randomBytes(1, 1_000);
    store.put(content);
    assertContains("content that another device has put", content, other);
    store.close();
    other.close();
    store = open(location);
    other = open(location);
    assertContains("content, after the storage was opened again,", content, store);
  }

  @Test
  @DisplayName("H3: The same content may be put repeatedly and concurrently")
  void required_h3_2_concurrentPutsOfSameContent_contentIsStored() {
    byte[] shared = Samples.randomBytes(2, 10_000);
    ParallelRunner.run(
        THREADS,
        number -> {
          ContentStore device = number % 2 == 0 ? store : other;
          for (int i = 0; i < 5; i++) {
            device.put(shared);
            assertContains("content that several threads put concurrently", shared, device);
            byte[] own = Samples.randomBytes(100L * number + i, 100);
            device.put(own);
            assertContains("content that was put concurrently with other content", own, device);
          }
        });
  }

  @Test
  @DisplayName("H4: Dropped content is either intact or absent, and may be put again")
  void required_h4_1_droppedContent_isIntactOrAbsent() {
    byte[] content = Samples.randomBytes(3, 1_000);
    byte[] retained = Samples.randomBytes(4, 1_000);
    Digest name = Digest.sha256(content);
    store.drop(name); // dropping absent content is allowed
    store.put(content);
    store.put(retained);
    store.drop(name);
    store
        .get(name)
        .ifPresent(
            remaining -> ContractAssertions.assertEqual("dropped content", content, remaining));
    assertContains("content that was not dropped", retained, store);
    store.put(content);
    assertContains("content put again after it was dropped", content, store);
  }

  @Test
  @DisplayName("H6: After close every call throws StorageException; close may be repeated")
  void required_h6_1_afterClose_callsThrow() {
    byte[] content = Samples.ascii("content");
    Digest name = store.put(content);
    store.close();
    store.close();
    ContractAssertions.assertThrows(
        "put after close", StorageException.class, () -> store.put(content));
    ContractAssertions.assertThrows(
        "get after close", StorageException.class, () -> store.get(name));
    ContractAssertions.assertThrows(
        "has after close", StorageException.class, () -> store.has(name, content.length));
    ContractAssertions.assertThrows(
        "drop after close", StorageException.class, () -> store.drop(name));
    assertContains("content, once another device has closed the storage,", content, other);
  }
}
