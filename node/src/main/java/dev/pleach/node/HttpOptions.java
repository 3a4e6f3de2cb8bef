package dev.pleach.node;

import dev.pleach.node.internal.http.AdminApi;
import dev.pleach.node.internal.http.AdminServer;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.HostPort;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code start} for the HTTP interface. */
final class HttpOptions {
  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = HostPort.Converter.class,
      description = "Where 'pleach client' can reach the node; by default nowhere.")
  private @Nullable HostPort http;

  @Option(
      names = "--http-token",
      paramLabel = "TOKEN",
      defaultValue = "${env:PLEACH_HTTP_TOKEN}",
      description =
          "Token that clients must send; needed if --http is not loopback. Other users of the"
              + " machine do not see it if it is set as PLEACH_HTTP_TOKEN.")
  private @Nullable String httpToken;

  /** Begins to answer for a node, if that is wanted; the result ends it. */
  AutoCloseable open(NodeRuntime node) {
    if (http == null) {
      return () -> {};
    }
    AdminServer server =
        AdminServer.start(http, new AdminApi(node), Optional.ofNullable(httpToken));
    http = server.address(); // where a node that is opened anew is to be found too
    return () -> {
      if (node.storeTrouble().isPresent()) {
        server.close(Duration.ZERO); // calls that wait for the store would wait in vain
      } else {
        server.close();
      }
    };
  }

  /** Returns where the node answers, with the port filled in once it does. */
  Optional<HostPort> address() {
    return Optional.ofNullable(http);
  }
}
