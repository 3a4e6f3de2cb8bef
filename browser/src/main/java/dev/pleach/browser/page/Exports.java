package dev.pleach.browser.page;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.browser.check.RandomCalls;
import dev.pleach.browser.check.RandomDocuments;
import dev.pleach.browser.engine.CallLeases;
import dev.pleach.browser.engine.PageEngine;
import dev.pleach.browser.store.DiskFile;
import dev.pleach.browser.store.PageKeyStore;
import dev.pleach.browser.store.PageStore;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StoreKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.teavm.jso.JSExport;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import org.teavm.jso.core.JSArray;

/** Exports the functions that JavaScript calls. All strings except names are JSON. */
public final class Exports {
  private static Optional<PageEngine> engine = Optional.empty();

  private Exports() {}

  /** Receives the events of observations. */
  @JSFunctor
  public interface Events extends JSObject {
    void tell(String name, String event);
  }

  /** Receives the result of a call, or the kind of failure and its message. */
  @JSFunctor
  public interface Answer extends JSObject {
    void give(String answer, String failure, String message);
  }

  /** Does nothing, because a worker only responds to calls. */
  public static void main(String[] arguments) {}

  /**
   * Opens the peer of this worker.
   *
   * @param signals the addresses of the signalling servers at which pages discover each other, as a
   *     JSON array
   * @param keys the open key file
   * @param data the open files of {@link PageStore#FILES}
   * @param encryptionKey the key of the files in hexadecimal, or an empty string for no encryption
   * @param network creates the sockets for libp2p
   * @param window creates WebRTC connections
   */
  @JSExport
  public static void open(
      String signals,
      JSObject keys,
      JSArray<JSObject> data,
      String encryptionKey,
      Network network,
      WindowConnections.Window window,
      Events events,
      Answer answer) {
    runAndReport(
        answer,
        () -> {
          List<DiskFile> files = new ArrayList<>();
          for (int i = 0; i < data.getLength(); i++) {
            files.add(new OpfsFile(data.get(i)));
          }
          Optional<StoreKey> key =
              encryptionKey.isEmpty() ? Optional.empty() : Optional.of(new StoreKey(encryptionKey));
          PageStore store = PageStore.open(files, key);
          KeyStore seeds = PageKeyStore.open(new OpfsFile(keys), Entropy.system(), key);
          PleachOptions.Builder options = PleachOptions.builder(Outbox.register(store), seeds);
          PageTransports.create(seeds.peerKey(), signals, network, window)
              .forEach(options::transport);
          engine = Optional.of(createEngine(options, events::tell));
          return "null";
        });
  }

  /** Runs a call. The result is delivered immediately, or after other peers have responded. */
  @JSExport
  public static void call(String name, String arguments, Answer answer) {
    engine.orElseThrow().call(name, arguments, answer::give);
  }

  /** Reports that the device is online again or has woken up. Existing connections may be dead. */
  @JSExport
  public static void online() {
    PageNetwork.changed();
  }

  /**
   * Reports that a page has become visible again. Peers that did not respond are dialled
   * immediately.
   */
  @JSExport
  public static void seen() {
    PageNetwork.dialSoon();
  }

  /** Closes the peer. A worker that is terminated does not need this call. */
  @JSExport
  public static void close() {
    engine.ifPresent(PageEngine::close);
    engine = Optional.empty();
    EventLoop.stopTimers();
  }

  /** Cancels the timers of a peer that has failed, and that therefore cannot be closed. */
  @JSExport
  public static void stopTimers() {
    EventLoop.stopTimers();
  }

  /**
   * Returns the result of {@link RandomDocuments#generate}. A test compares the result with that of
   * a JVM. The published module does not have this export.
   */
  @JSExport
  public static void randomDocuments(int firstSeed, int seeds, int edits, Answer answer) {
    runAndReport(answer, () -> RandomDocuments.generate(firstSeed, seeds, edits));
  }

  /**
   * Returns the result of {@link RandomCalls#generate} for an in-memory peer. A test compares the
   * result with that of a JVM. The published module does not have this export.
   */
  @JSExport
  public static void randomCalls(int seed, int calls, Answer answer) {
    runAndReport(
        answer,
        () -> {
          PleachOptions.Builder options =
              PleachOptions.builder(InMemStore.create(), InMemKeyStore.create());
          try (PageEngine inMemory = createEngine(options, (_, _) -> {})) {
            return RandomCalls.generate(inMemory, seed, calls);
          }
        });
  }

  /** Returns the leases of the current call, or empty if no peer is open. */
  public static Optional<CallLeases> leases() {
    return engine.map(PageEngine::leases);
  }

  private static PageEngine createEngine(
      PleachOptions.Builder options, BiConsumer<String, String> events) {
    EventLoop eventLoop = new EventLoop();
    return new PageEngine(options.scheduler(eventLoop).build(), eventLoop, events);
  }

  private static void runAndReport(Answer answer, Supplier<String> work) {
    String result;
    try {
      result = work.get();
    } catch (RuntimeException | Error e) {
      answer.give("", e.getClass().getSimpleName(), String.valueOf(e.getMessage()));
      return;
    }
    answer.give(result, "", "");
  }
}
