package dev.pleach.adapter.webrtc.internal.jvm;

import dev.onvoid.webrtc.PeerConnectionFactory;
import dev.onvoid.webrtc.media.audio.HeadlessAudioDeviceModule;
import dev.pleach.port.TransportException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The native library: loaded when it is first used, once for the process. Its factory, with three
 * threads, lives as long as somebody holds it.
 */
public final class Natives {
  /**
   * The loader names the library that loads with its folder, one that is missing without. What it
   * says of it is in the system's language.
   */
  private static final Pattern LIBRARY = Pattern.compile("(?<=: )(lib[^\\s:/]+\\.so[.\\d]*): ");

  /** One for the process, as the library is. */
  private static final Natives SHARED = new Natives();

  private @Nullable Made made;
  private int holders;

  private Natives() {}

  /** Found out on first use by whoever asks first; others wait. */
  private static final class Holder {
    static final String MISSING = load();
  }

  private static String load() {
    try {
      make().end();
      return "";
    } catch (LinkageError | ClassNotFoundException | RuntimeException e) {
      return NativeJar.ofThisSystem().remedyIfAbsent().orElseGet(() -> reason(e));
    }
  }

  private record Made(PeerConnectionFactory factory, HeadlessAudioDeviceModule audio) {
    void end() {
      factory.dispose();
      audio.dispose(); // has a thread of its own
    }
  }

  private static Made make() throws ClassNotFoundException {
    // The class loads the library, which the audio module needs. Without such a module the
    // factory would look for a sound card, and end the process on a machine that has none.
    Class.forName(PeerConnectionFactory.class.getName());
    HeadlessAudioDeviceModule audio = new HeadlessAudioDeviceModule();
    return new Made(new PeerConnectionFactory(audio), audio);
  }

  public static String reason(Throwable failure) {
    StringBuilder chain = new StringBuilder();
    for (Throwable one = failure; one != null; one = one.getCause()) {
      Matcher matcher = LIBRARY.matcher(String.valueOf(one.getMessage()));
      if (matcher.find()) {
        return "the system library "
            + matcher.group(1)
            + " is missing (Debian: libpulse0 libudev1 libx11-6 libxfixes3 libxrandr2"
            + " libxcomposite1 libdbus-1-3)";
      }
      chain.append(chain.isEmpty() ? "" : ": ").append(one);
    }
    return "the native library cannot be loaded: " + chain;
  }

  /** Returns what keeps WebRTC from working on this machine. */
  public static Optional<String> missing() {
    return Optional.of(Holder.MISSING).filter(reason -> !reason.isEmpty());
  }

  /**
   * Does nothing if WebRTC works on this machine.
   *
   * @throws TransportException if not
   */
  public static void orThrow() {
    if (missing().isPresent()) {
      throw new TransportException("WebRTC is unavailable: " + Holder.MISSING);
    }
  }

  /**
   * Makes the factory unless somebody holds it, and keeps it until {@link #letGo}.
   *
   * @throws TransportException if WebRTC does not work on this machine
   */
  public static PeerConnectionFactory hold() {
    orThrow();
    return SHARED.held();
  }

  /**
   * Ends the factory if nobody else holds it. Its threads belong to the JVM as soon as they have
   * called Java code, and a program whose {@code main} returns would not end while they run. All
   * connections made with it must have been closed.
   */
  public static void letGo() {
    SHARED.release();
  }

  private synchronized PeerConnectionFactory held() {
    if (made == null) {
      try {
        made = make();
      } catch (ClassNotFoundException e) {
        throw new AssertionError("it was there before", e);
      }
    }
    holders++;
    return made.factory();
  }

  private synchronized void release() {
    holders--;
    if (holders == 0 && made != null) {
      made.end();
      made = null;
    }
  }
}
