package dev.pleach.node;

import dev.pleach.node.internal.http.AdminServer;
import dev.pleach.node.internal.http.Gate;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.node.internal.text.NodeUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

  @Option(
      names = "--http-url",
      paramLabel = "URL",
      converter = NodeUrl.Converter.class,
      description =
          "Where a proxy publishes --http, such as https://node.example.org/admin; needs"
              + " --http-token. May be given several times.")
  private List<NodeUrl> urls = new ArrayList<>();

  /** Refuses options that contradict each other, before anything is opened. */
  void check() {
    if (!urls.isEmpty()) {
      if (http == null) {
        throw new Failures.BadInputException(
            "--http-url "
                + urls.get(0)
                + " needs an --http to which it leads, such as 127.0.0.1:8001");
      }
      Gate unused = gate();
    }
  }

  private Gate gate() {
    return new Gate(Optional.ofNullable(httpToken), urls);
  }

  /** Begins to answer for a node, if that is wanted; the result ends it. */
  AutoCloseable open(NodeRuntime node) {
    if (http == null) {
      return () -> {};
    }
    AdminServer server = AdminServer.start(http, node, gate());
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
