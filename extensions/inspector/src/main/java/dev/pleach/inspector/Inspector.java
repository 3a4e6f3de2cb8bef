package dev.pleach.inspector;

import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Watch;
import dev.pleach.inspector.internal.http.AccessPolicy;
import dev.pleach.inspector.internal.http.AdminServer;
import dev.pleach.inspector.internal.http.ServedNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Serves a web page that shows the databases, peers, documents, conflicts and histories of an open
 * {@link Pleach}, for debugging.
 *
 * <p>The page shows decrypted data. The inspector therefore listens only on 127.0.0.1, requires a
 * random token, and refuses requests from other origins and for other host names. By default, the
 * inspector only reads. The inspector stops when the instance is closed, and does not keep the JVM
 * alive. Thread-safe.
 */
public final class Inspector implements AutoCloseable {
  /** {@link Pleach#close} waits for the inspector, so a running query gets little time. */
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(1);

  private final AdminServer server;
  private final String token;
  private final Watch instanceWatch;
  private volatile boolean isClosed;

  private record Application(Pleach pleach, boolean isReadOnly) implements ServedNode {}

  private Inspector(AdminServer server, String token, Watch instanceWatch) {
    this.server = server;
    this.token = token;
    this.instanceWatch = instanceWatch;
  }

  /**
   * Starts a read-only inspector on a free port, and prints its {@linkplain #address address} to
   * standard error.
   *
   * @throws IllegalStateException if the instance is closed
   */
  public static Inspector start(Pleach pleach) {
    return start(pleach, InspectorOptions.defaults());
  }

  /**
   * Starts an inspector, and prints its {@linkplain #address address} to standard error.
   *
   * @throws IllegalStateException if the instance is closed, or if the port is not available
   */
  public static Inspector start(Pleach pleach, InspectorOptions options) {
    String token = AccessPolicy.generateToken();
    AdminServer server =
        listen(new Application(pleach, !options.allowsWrites()), options.port(), token);
    Inspector inspector = new Inspector(server, token, pleach.attachWatch(() -> {}));
    inspector.instanceWatch.onSourceClosed(inspector::close);
    if (inspector.isClosed) {
      throw new IllegalStateException("the instance is closed; inspect an open instance");
    }
    // The address bypasses the log, because logs are stored and the address contains the token.
    System.err.println("Pleach inspector: " + inspector.address());
    return inspector;
  }

  /** The JDK's server keeps the JVM alive, unless a daemon thread has started the server. */
  private static AdminServer listen(ServedNode node, int port, String token) {
    HostPort address = new HostPort("127.0.0.1", port);
    AccessPolicy policy = new AccessPolicy(token, List.of());
    try {
      return CompletableFuture.supplyAsync(
              () -> AdminServer.start(address, node, policy), Inspector::runOnDaemonThread)
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Failures.FailedException) {
        throw new IllegalStateException(
            "the inspector cannot listen on "
                + address
                + ": choose another port, or port 0 for a free port",
            e.getCause());
      }
      throw e;
    }
  }

  private static void runOnDaemonThread(Runnable task) {
    Thread thread = new Thread(task, "pleach-inspector-start");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Returns the address of the page, such as {@code http://127.0.0.1:41234/#token=...}. Every
   * program on this machine that knows the address can read all data.
   */
  public URI address() {
    return URI.create("http://" + server.address() + "/#token=" + token);
  }

  /**
   * Returns the token for the header {@code Authorization: Bearer TOKEN}. Each inspector has its
   * own.
   */
  public String token() {
    return token;
  }

  /** Stops the inspector and frees its port. The instance stays open. This method is idempotent. */
  @Override
  public void close() {
    isClosed = true;
    instanceWatch.close();
    server.close(SHUTDOWN_TIMEOUT);
  }
}
