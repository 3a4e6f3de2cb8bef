package dev.pleach.adapter.webrtc.internal.jvm;

import dev.onvoid.webrtc.PeerConnectionFactory;
import dev.onvoid.webrtc.media.audio.HeadlessAudioDeviceModule;
import dev.pleach.port.TransportException;
import dev.pleach.port.support.internal.NativeLibraryFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads the native WebRTC library once per process, on first use, and manages its shared factory.
 * The factory has three threads and is reference-counted.
 */
public final class NativeLibrary {
  /**
   * Matches the name of a missing library in a loader error. The loader prints the library that is
   * being loaded with its directory, and the missing library without one. The rest of the error
   * message is in the language of the system.
   */
  private static final Pattern LIBRARY = Pattern.compile("(?<=: )(lib[^\\s:/]+\\.so[.\\d]*): ");

  /** The only instance, because the library is loaded once per process. */
  private static final NativeLibrary SHARED = new NativeLibrary();

  private @Nullable NativeFactory nativeFactory;
  private int referenceCount;

  private NativeLibrary() {}

  /** Loads the library on first use. Other threads wait until loading has finished. */
  private static final class Holder {
    static final String MISSING = load();
  }

  /**
   * Loads the library, and returns the reason for a failure or an empty string. A transport has no
   * data folder, so the working directory replaces a temporary folder that is not usable. The
   * service and the container image run in their data directory.
   */
  private static String load() {
    NativeJar jar = NativeJar.ofThisSystem();
    boolean isTemporaryUsable =
        NativeLibraryFolder.isUsable(Path.of(System.getProperty("java.io.tmpdir")));
    try {
      if (!isTemporaryUsable) {
        jar.loadFrom(Path.of(""));
      }
      createFactory().dispose();
      return "";
    } catch (LinkageError | ReflectiveOperationException | IOException | RuntimeException e) {
      String remedy =
          isTemporaryUsable
              ? ""
              : "; specify a folder from which programs may run with -Djava.io.tmpdir";
      return jar.remedyIfAbsent().orElseGet(() -> reason(e) + remedy);
    }
  }

  private record NativeFactory(PeerConnectionFactory factory, HeadlessAudioDeviceModule audio) {
    void dispose() {
      factory.dispose();
      audio.dispose(); // The audio module has its own thread.
    }
  }

  private static NativeFactory createFactory() throws ClassNotFoundException {
    // Initializing the class loads the library, which the audio module needs. Without a headless
    // audio module, the factory would look for a sound card and abort the process on a machine that
    // has none.
    Class.forName(PeerConnectionFactory.class.getName());
    HeadlessAudioDeviceModule audio = new HeadlessAudioDeviceModule();
    return new NativeFactory(new PeerConnectionFactory(audio), audio);
  }

  public static String reason(Throwable failure) {
    StringBuilder chain = new StringBuilder();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      Matcher matcher = LIBRARY.matcher(String.valueOf(cause.getMessage()));
      if (matcher.find()) {
        return "the system library "
            + matcher.group(1)
            + " is missing (Debian: libpulse0 libudev1 libx11-6 libxfixes3 libxrandr2"
            + " libxcomposite1 libdbus-1-3)";
      }
      chain.append(chain.isEmpty() ? "" : ": ").append(cause);
    }
    return "the native library cannot be loaded: " + chain;
  }

  /**
   * Returns the reason why WebRTC is unavailable on this system, or empty if WebRTC is available.
   */
  public static Optional<String> missing() {
    return Optional.of(Holder.MISSING).filter(reason -> !reason.isEmpty());
  }

  /**
   * Checks that WebRTC is available on this system.
   *
   * @throws TransportException if WebRTC is unavailable
   */
  public static void requireAvailable() {
    if (missing().isPresent()) {
      throw new TransportException("WebRTC is unavailable: " + Holder.MISSING);
    }
  }

  /**
   * Returns the shared factory, and creates it if it is not in use. The factory stays alive until
   * the matching call of {@link #releaseFactory}.
   *
   * @throws TransportException if WebRTC is unavailable on this system
   */
  public static PeerConnectionFactory acquireFactory() {
    requireAvailable();
    return SHARED.acquire();
  }

  /**
   * Releases one reference, and disposes of the factory if that reference was the last. The threads
   * of the factory are attached to the JVM once they have called Java code, and would keep a
   * program alive after {@code main} returns. All connections that were created with the factory
   * must be closed first.
   */
  public static void releaseFactory() {
    SHARED.release();
  }

  private synchronized PeerConnectionFactory acquire() {
    if (nativeFactory == null) {
      try {
        nativeFactory = createFactory();
      } catch (ClassNotFoundException e) {
        throw new AssertionError("the class was loaded before", e);
      }
    }
    referenceCount++;
    return nativeFactory.factory();
  }

  private synchronized void release() {
    referenceCount--;
    if (referenceCount == 0 && nativeFactory != null) {
      nativeFactory.dispose();
      nativeFactory = null;
    }
  }
}
