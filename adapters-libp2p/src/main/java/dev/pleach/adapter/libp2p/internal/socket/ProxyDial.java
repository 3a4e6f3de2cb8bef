package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Tries the proxies of one target in turn, and then a direct connection if the proxy selector
 * offers one. A private address is dialled directly first, because a proxy rarely reaches it. The
 * steps run one after another, on any thread.
 */
final class ProxyDial {
  private final TcpTarget target;
  private final Executor executor;
  private final Connector connector;
  private final List<String> failures = new ArrayList<>();
  private final Deque<ProxyRoute> routes = new ArrayDeque<>();
  private boolean isDirectOffered;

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
      tryProxies(
          () -> {
            if (isDirectOffered) {
              tryDirectly(fail);
            } else {
              fail.run();
            }
          });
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
    prepareAndTry(this::selectRoutes, otherwise);
  }

  /** Adds the proxies that the default selector prefers to a direct HTTPS connection. May block. */
  private void selectRoutes() {
    ProxySelector selector = ProxySelector.getDefault();
    String host = target.host().contains(":") ? "[" + target.host() + "]" : target.host();
    List<Proxy> proxies =
        selector == null
            ? List.of(Proxy.NO_PROXY)
            : selector.select(URI.create("https://" + host + ":" + target.port()));
    for (Proxy proxy : proxies) {
      Optional<ProxyRoute> route = ProxyRoute.of(target, proxy);
      if (route.isEmpty()) {
        isDirectOffered = true;
        return;
      }
      routes.add(route.get());
    }
    isDirectOffered = proxies.isEmpty();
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
