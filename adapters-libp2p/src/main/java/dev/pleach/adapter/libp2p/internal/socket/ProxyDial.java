package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Tries the proxies of one target in turn, and a direct connection. The direct connection comes
 * first for a private address, and otherwise last, because many proxies allow only port 443. The
 * steps run one after another, on any thread.
 */
final class ProxyDial {
  private final TcpTarget target;
  private final Executor executor;
  private final Connector connector;
  private final List<String> failures = new ArrayList<>();
  private final Deque<ProxyRoute> routes = new ArrayDeque<>();

  /** Opens connections, and reports the reason of a failure once. */
  interface Connector {
    void connectDirectly(Consumer<String> failed);

    void connect(ProxyRoute route, Consumer<String> failed);
  }

  /**
   * Creates a dial.
   *
   * @param executor runs the proxy selector and the authenticator, which may block
   */
  ProxyDial(TcpTarget target, Executor executor, Connector connector) {
    this.target = target;
    this.executor = executor;
    this.connector = connector;
  }

  /** Starts the dial. The consumer receives all reasons if no attempt succeeds. */
  void start(Consumer<String> failed) {
    Runnable fail = () -> failed.accept(String.join("; ", failures));
    if (target.ip().map(IpAddresses::isPublic).orElse(true)) {
      tryProxies(() -> tryDirectly(fail));
    } else {
      tryDirectly(() -> tryProxies(fail));
    }
  }

  private void tryDirectly(Runnable otherwise) {
    connector.connectDirectly(
        reason -> {
          failures.add(reason);
          otherwise.run();
        });
  }

  private void tryProxies(Runnable otherwise) {
    prepareAndTry(() -> routes.addAll(ProxyRoute.select(target)), otherwise);
  }

  private void prepareAndTry(Runnable preparation, Runnable otherwise) {
    try {
      executor.execute(
          () -> {
            try {
              preparation.run();
            } catch (RuntimeException e) {
              failures.add("the proxy settings cannot be read: " + e);
            }
            tryNext(otherwise);
          });
    } catch (RejectedExecutionException _) {
      otherwise.run();
    }
  }

  private void tryNext(Runnable otherwise) {
    ProxyRoute route = routes.poll();
    if (route == null) {
      otherwise.run();
      return;
    }
    connector.connect(
        route,
        reason -> {
          failures.add(
              "through the proxy "
                  + route.address().getHostString()
                  + ":"
                  + route.address().getPort()
                  + ": "
                  + (route.address().isUnresolved() ? "the name of the proxy is unknown" : reason));
          prepareAndTry(
              () -> route.authenticatedAfter(reason).ifPresent(routes::addFirst), otherwise);
        });
  }
}
