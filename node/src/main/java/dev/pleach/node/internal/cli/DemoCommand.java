package dev.pleach.node.internal.cli;

import dev.pleach.docdb.Invite;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.demo.AccessDemo;
import dev.pleach.node.internal.demo.OfflineDemo;
import dev.pleach.node.internal.demo.PageDemo;
import dev.pleach.node.internal.demo.TodoDemo;
import dev.pleach.node.internal.demo.TodoPage;
import dev.pleach.node.internal.demo.WebDemo;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.replica.ReplicaClosedException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code pleach demo}, which demonstrates sync. The default demo runs three node
 * processes on the local machine.
 */
@Command(
    name = "demo",
    description = {
      "Runs three processes that share a todo list, with offline edits, kill -9 and a"
          + " node that joins late.",
      "The nodes connect over loopback. The output ends with one line 'stateRoot"
          + " <peer> <root>' per node. The exit code is 0 only if the roots and the"
          + " contents of all three nodes are equal."
    })
public final class DemoCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The folder for the data of the nodes. Default: a new temporary folder.")
  private @Nullable Path data;

  @Option(
      names = "--access",
      description =
          "Runs the demo of a private database instead: a relay that cannot read the"
              + " database, a writer, a reader, and a member who is removed. The exit code is 0"
              + " only if every step has the described result.")
  private boolean access;

  @Option(
      names = "--offline",
      description =
          "Runs the offline demo instead: two nodes that are never online at the same"
              + " time sync through a shared folder. The exit code is 0 only if both nodes have"
              + " the same documents at the end.")
  private boolean offline;

  @Option(
      names = "--web",
      description =
          "Runs the web demo instead, until SIGTERM: two nodes share a todo list, and"
              + " each node serves a web page. Prints one line {\"name\", \"page\"} per node.")
  private boolean web;

  @Option(
      names = "--page",
      description =
          "Runs the browser demo instead, until SIGTERM: a todo list whose web pages are"
              + " peers, and one node that syncs with the pages. Prints one line {\"page\"}."
              + " The list keeps working after the node has stopped, and without a network.")
  private boolean page;

  @Option(
      names = "--transport",
      paramLabel = "NAME",
      description = "With --web: libp2p, the default, or webrtc.")
  private @Nullable String transport;

  @Option(
      names = "--signal",
      paramLabel = "URL",
      description =
          "With --web --transport webrtc: signalling servers that require no token."
              + " Default: the demo starts its own server, which other devices cannot reach.")
  private List<String> signals = new ArrayList<>();

  @Option(
      names = "--join",
      paramLabel = "LINK",
      arity = "1..*",
      description = "With --web: runs one node that joins the list of this invite.")
  private @Nullable List<String> join;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "With --web or --page: the address on which pages are served and libp2p"
              + " listens. Default: 127.0.0.1. Browsers let a page from another machine be a"
              + " peer only if the page is served over https.")
  private @Nullable String host;

  @Override
  public Integer call() throws InterruptedException {
    if (Stream.of(web, page, access, offline).filter(isSelected -> isSelected).count() > 1) {
      throw new Failures.BadInputException(
          "--web, --page, --access and --offline are different demos: choose one");
    }
    if (web) {
      return runWebDemo();
    }
    if (join != null || transport != null || !signals.isEmpty()) {
      throw new Failures.BadInputException("--join, --transport and --signal need --web; add it");
    }
    if (page) {
      return runPageDemo();
    }
    if (host != null) {
      throw new Failures.BadInputException("--host needs --web or --page; add one");
    }
    if (access) {
      try (AccessDemo demo = new AccessDemo(folder())) {
        demo.run();
        return 0;
      }
    }
    if (offline) {
      try (OfflineDemo demo = new OfflineDemo(folder())) {
        demo.run();
        return 0;
      }
    }
    try (TodoDemo demo = new TodoDemo(folder())) {
      return demo.run() ? 0 : 1;
    }
  }

  private int runWebDemo() throws InterruptedException {
    String kind = Objects.requireNonNullElse(transport, NodeAdapters.TRANSPORT);
    if (!List.of(NodeAdapters.TRANSPORT, NodeAdapters.WEBRTC).contains(kind)) {
      throw new Failures.BadInputException("--transport must be libp2p or webrtc, got " + kind);
    }
    CountDownLatch stopRequested = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    WebDemo demo = new WebDemo(folder(), WebDemo.host(Optional.ofNullable(host)));
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> shutDown(demo::close, stopRequested, closed), "pleach-shutdown"));
    try (demo) {
      if (join == null) {
        demo.startTwo(kind, signals);
      } else {
        Invite invite = Invite.parse(String.join("", join));
        System.err.println("joining the list; this may take a moment");
        demo.join("guest", invite);
      }
      PrintStream out = StandardOutput.stream();
      for (TodoPage page : demo.pages()) {
        out.println(Json.object("name", page.name(), "page", page.link()));
      }
      out.flush();
      stopRequested.await();
    } catch (ReplicaClosedException e) {
      if (stopRequested.getCount() > 0) {
        throw e;
      } // Otherwise the demo was stopped while it was still waiting for peers.
    } finally {
      closed.countDown();
    }
    return 0;
  }

  private int runPageDemo() throws InterruptedException {
    CountDownLatch stopRequested = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    PageDemo demo = new PageDemo(folder(), WebDemo.host(Optional.ofNullable(host)), npmPackage());
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> shutDown(demo::close, stopRequested, closed), "pleach-shutdown"));
    try (demo) {
      PrintStream out = StandardOutput.stream();
      out.println(Json.object("page", demo.link()));
      out.flush();
      stopRequested.await();
    } finally {
      closed.countDown();
    }
    return 0;
  }

  /**
   * Returns the build output folder of the npm package, relative to the location of this program.
   */
  private static Path npmPackage() {
    try {
      Path program =
          Path.of(DemoCommand.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return program.resolve("../../../browser/target/npm").normalize();
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the location of the program is not a valid URI", e);
    }
  }

  private static void shutDown(Runnable demo, CountDownLatch stopRequested, CountDownLatch closed) {
    boolean isBySignal = closed.getCount() > 0;
    stopRequested.countDown();
    demo.run();
    try {
      closed.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (isBySignal) {
      Runtime.getRuntime().halt(0); // exit code 0: the requested shutdown was orderly
    }
  }

  private Path folder() {
    try {
      Optional<Path> requested = Optional.ofNullable(data);
      if (requested.isEmpty()) {
        return Files.createTempDirectory("pleach-demo-");
      }
      Files.createDirectories(requested.get());
      try (var entries = Files.list(requested.get())) {
        if (entries.findAny().isPresent()) {
          throw new Failures.BadInputException(
              "--data " + data + " is not empty; choose a new folder");
        }
      }
      return requested.get();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the folder for the demo: " + e.getMessage(), e);
    }
  }
}
