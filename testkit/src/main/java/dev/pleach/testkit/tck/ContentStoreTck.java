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
public abstract class ContentStoreTck extends Suite {
  private static final int THREADS = 4;

  /** The location of the storage for the current test. */
  @TempDir Path place;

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
   * @param place a directory that is empty on the first call. A storage that does not use files
   *     should use the name of the directory as its identifier
   */
  protected abstract ContentStore open(Path place);

  @BeforeEach
  void openStorage() {
    store = open(place);
    other = open(place);
  }

  @AfterEach
  void closeStorage() {
    store.close();
    other.close();
  }

  private static void assertHolds(String what, byte[] content, ContentStore store) {
    Digest name = Digest.sha256(content);
    Check.equal(what, Optional.of(content), store.get(name));
    Check.equal("has() for " + what, true, store.has(name, content.length));
  }

  @Test
  @DisplayName("H1: Content is returned unchanged, from 0 bytes to the maximum size")
  void required_h1_1_content_comesBackAsItWas() {
    for (int length : new int[] {0, 1, 1_000, ContentStore.BYTES_MAX}) {
      byte[] content = Samples.randomBytes(length, length);
      Check.equal("the digest that put returned", Digest.sha256(content), store.put(content));
      assertHolds("content of " + length + " bytes", content, store);
    }
  }

  @Test
  @DisplayName("H1: Oversized content is rejected with IllegalArgumentException")
  void required_h1_2_contentIsTooLong_isRefused() {
    byte[] content = new byte[ContentStore.BYTES_MAX + 1];
    Check.refuses(
        "put of " + content.length + " bytes",
        IllegalArgumentException.class,
        () -> store.put(content));
    Check.equal(
        "has() for rejected content", false, store.has(Digest.sha256(content), content.length));
  }

  @Test
  @DisplayName("H2: Reading absent content returns an empty result and does not fail")
  void required_h2_1_contentIsNotThere_isEmpty() {
    Digest name = Digest.sha256(Samples.ascii("nobody has put this"));
    Check.equal("get() for absent content", Optional.empty(), store.get(name));
    Check.equal("has() for absent content", false, store.has(name, 1));
  }

  @Test
  @DisplayName("H3: Another device that has the storage open finds the content")
  void required_h3_1_otherDevice_findsWhatWasPut() {
    byte[] content = Samples.randomBytes(1, 1_000);
    store.put(content);
    assertHolds("content that another device has put", content, other);
    store.close();
    other.close();
    store = open(place);
    other = open(place);
    assertHolds("content, after the storage was opened again,", content, store);
  }

  @Test
  @DisplayName("H3: The same content may be put repeatedly and concurrently")
  void required_h3_2_severalPutTheSame_itIsThere() {
    byte[] shared = Samples.randomBytes(2, 10_000);
    InParallel.run(
        THREADS,
        number -> {
          ContentStore device = number % 2 == 0 ? store : other;
          for (int i = 0; i < 5; i++) {
            device.put(shared);
            assertHolds("content that several threads put concurrently", shared, device);
            byte[] own = Samples.randomBytes(100L * number + i, 100);
            device.put(own);
            assertHolds("content that was put concurrently with other content", own, device);
          }
        });
  }

  @Test
  @DisplayName("H4: Dropped content is either intact or absent, and may be put again")
  void required_h4_1_contentIsDropped_isWholeOrNotThere() {
    byte[] content = Samples.randomBytes(3, 1_000);
    byte[] beside = Samples.randomBytes(4, 1_000);
    Digest name = Digest.sha256(content);
    store.drop(name); // dropping absent content is allowed
    store.put(content);
    store.put(beside);
    store.drop(name);
    store.get(name).ifPresent(left -> Check.equal("dropped content", content, left));
    assertHolds("content that was not dropped", beside, store);
    store.put(content);
    assertHolds("content put again after it was dropped", content, store);
  }

  @Test
  @DisplayName("H6: After close every call throws StorageException; close may be repeated")
  void required_h6_1_afterClose_callsThrow() {
    byte[] content = Samples.ascii("content");
    Digest name = store.put(content);
    store.close();
    store.close();
    Check.refuses("put after close", StorageException.class, () -> store.put(content));
    Check.refuses("get after close", StorageException.class, () -> store.get(name));
    Check.refuses("has after close", StorageException.class, () -> store.has(name, content.length));
    Check.refuses("drop after close", StorageException.class, () -> store.drop(name));
    assertHolds("content, once another device has closed the storage,", content, other);
  }
}
