package dev.pleach.node.internal.cli;

import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.Multibase;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.text.AddressConverters;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.node.signal.SignalOptions;
import dev.pleach.node.signal.SignalServer;
import dev.pleach.node.signal.TokenKey;
import dev.pleach.port.WebOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code pleach signal}, which runs a WebRTC signalling server. */
@Command(
    name = "signal",
    subcommands = SignalCommand.TokenCommand.class,
    description = {
      "Runs a signalling server, on which peers find each other for WebRTC, until SIGTERM.",
      "The server forwards the offers of the peers and sees none of their data. The"
          + " first line of output is {\"url\"}, or {\"url\", \"metrics\"} with --metrics."
    })
public final class SignalCommand implements Callable<Integer> {
  private static final int KEY_FILE_BYTES_MAX = 1_024;
  private static final int ID_BYTES = 16;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:0",
      converter = AddressConverters.ToHostPort.class,
      description =
          "The address to listen on. Default: ${DEFAULT-VALUE}. An address other than"
              + " loopback requires --key.")
  private HostPort listen = new HostPort("127.0.0.1", 0);

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "A file of 16 to 1024 random bytes. Clients need a token that was created with"
              + " this key.")
  private @Nullable Path key;

  @Option(
      names = "--tls",
      arity = "2",
      paramLabel = "FILE",
      description = "The certificate and the private key (PKCS#8) for wss://, as PEM files.")
  private List<Path> tls = new ArrayList<>();

  @Option(
      names = "--ice",
      paramLabel = "URL[,USER,PASSWORD]",
      description = "A STUN or TURN server that is advertised to clients. Can be repeated.")
  private List<String> ice = new ArrayList<>();

  @Option(
      names = "--origin",
      paramLabel = "ORIGIN",
      description =
          "A web origin whose pages may connect, such as https://example.org, or * for"
              + " all origins. Default: all origins with --key, otherwise only pages that are"
              + " served from localhost.")
  private List<WebOrigin> origins = new ArrayList<>();

  @Option(
      names = "--metrics",
      paramLabel = "HOST:PORT",
      converter = AddressConverters.ToHostPort.class,
      description =
          "The address that serves Prometheus metrics at http://HOST:PORT/metrics,"
              + " without authentication. Default: disabled. Metrics are never served on the"
              + " address for clients.")
  private @Nullable HostPort metrics;

  @Option(
      names = "--behind-proxy",
      description = "Takes the address of a client from X-Forwarded-For.")
  private boolean behindProxy;

  @Override
  public Integer call() throws InterruptedException {
    SignalOptions options = options();
    CountDownLatch stopRequested = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    SignalServer server =
        SignalServer.start(options, SystemPorts.entropy(), () -> Instant.now().getEpochSecond());
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  stopRequested.countDown();
                  try {
                    closed.await();
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                  }
                  Runtime.getRuntime().halt(0); // exit code 0: the shutdown was orderly
                },
                "pleach-shutdown"));
    StandardOutput.printStartupLine(firstLine(server));
    try (server) {
      stopRequested.await();
      System.err.println("pleach: stopping");
    } finally {
      closed.countDown();
    }
    return 0;
  }

  private static String firstLine(SignalServer server) {
    return server
        .metricsUrl()
        .map(metrics -> Json.object("url", server.url(), "metrics", metrics))
        .orElseGet(() -> Json.object("url", server.url()));
  }

  private SignalOptions options() {
    SignalOptions options =
        key == null
            ? SignalOptions.on(listen.resolve())
            : SignalOptions.on(listen.resolve(), readKey(key));
    if (metrics != null) {
      options = options.withMetrics(metrics.resolve());
    }
    if (tls.size() == 2) {
      options = options.withTls(new SignalOptions.TlsFiles(tls.get(0), tls.get(1)));
    }
    return options
        .withForwarded(behindProxy)
        .withOrigins(origins.stream().map(WebOrigin::text).toList())
        .withIceServers(ice.stream().map(SignalCommand::iceServer).toList());
  }

  private static SignalOptions.IceServer iceServer(String text) {
    String[] parts = text.split(",", -1);
    if (!parts[0].matches("(stuns?|turns?):.+") || (parts.length != 1 && parts.length != 3)) {
      throw new Failures.BadInputException("--ice '" + parts[0] + "' is not URL[,USER,PASSWORD]");
    }
    return parts.length == 1
        ? new SignalOptions.IceServer(List.of(parts[0]), "", "")
        : new SignalOptions.IceServer(List.of(parts[0]), parts[1], parts[2]);
  }

  static TokenKey readKey(Path file) {
    try {
      if (Files.size(file) > KEY_FILE_BYTES_MAX) {
        throw new Failures.BadInputException("--key " + file + " is too long for a key");
      }
      return TokenKey.of(Files.readAllBytes(file));
    } catch (IOException _) {
      throw new Failures.BadInputException("--key " + file + " cannot be read");
    }
  }

  /** Implements {@code pleach signal token}, which creates a join token. */
  @Command(
      name = "token",
      description =
          "Creates a token for a signalling server, and prints the token as JSON. Clients append"
              + " /?token=TOKEN to the address of the server.")
  static final class TokenCommand implements Callable<Integer> {
    private static final int HOURS_MAX = 87_600;
    private static final int USES_MAX = 9_999;

    @Option(
        names = "--key",
        required = true,
        paramLabel = "FILE",
        description = "The server's key.")
    private Path key = Path.of("");

    @Option(
        names = "--all-rooms",
        description =
            "Makes the token valid for all signalling rooms, and therefore for every database.")
    private boolean isForAllRooms;

    @Option(
        names = "--topic",
        paramLabel = "TOPIC",
        description = "The topic whose signalling room the token is for.")
    private @Nullable String topic;

    @Option(
        names = "--room",
        paramLabel = "ROOM",
        description = "The name of the signalling room, instead of a topic.")
    private @Nullable String room;

    @Option(
        names = "--hours",
        paramLabel = "N",
        defaultValue = "24",
        description = "How many hours the token is valid, 1 to 87600. Default: ${DEFAULT-VALUE}.")
    private long hours;

    @Option(
        names = "--uses",
        paramLabel = "N",
        defaultValue = "1",
        description =
            "How many clients may use the token at the same time, 1 to 9999. Default:"
                + " ${DEFAULT-VALUE}.")
    private int uses;

    @Override
    public Integer call() {
      Optional<String> chosen =
          Optional.ofNullable(room).or(() -> Optional.ofNullable(topic).map(TokenKey::roomOfTopic));
      require(isForAllRooms || chosen.isPresent(), "--all-rooms, --topic or --room is needed");
      require(
          !isForAllRooms || chosen.isEmpty(),
          "--all-rooms cannot be combined with --topic or --room");
      String roomName = chosen.orElse(TokenKey.ALL_ROOMS);
      require(
          isForAllRooms || TokenKey.isRoom(roomName),
          "--room '" + roomName + "' must have 6 to 99 characters of A-Z a-z 0-9 _ -");
      require(
          hours >= 1 && hours <= HOURS_MAX, "--hours must be 1 to " + HOURS_MAX + ", got " + hours);
      require(uses >= 1 && uses <= USES_MAX, "--uses must be 1 to " + USES_MAX + ", got " + uses);
      byte[] id = new byte[ID_BYTES];
      SystemPorts.entropy().fill(id);
      long expiry = Instant.now().getEpochSecond() + hours * 3_600;
      String token = readKey(key).issue(roomName, expiry, uses, Multibase.base16(id));
      StandardOutput.printLine(
          Json.object("room", roomName, "expires", expiry, "uses", uses, "token", token));
      return 0;
    }

    private static void require(boolean condition, String message) {
      if (!condition) {
        throw new Failures.BadInputException(message);
      }
    }
  }
}
