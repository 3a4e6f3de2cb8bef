package dev.pleach.adapter.ipfs;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pleach.dag.Cid;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A fake Kubo server that answers the commands of the adapter with the same wording as Kubo 0.43.
 * Unless a request is offline, a missing block triggers a simulated network search that times out.
 * The simulated timeout is immediate.
 */
final class FakeKuboServer implements AutoCloseable {
  private final HttpServer server;
  private final Map<String, byte[]> blocks = new HashMap<>();
  private final Map<String, Boolean> pins = new HashMap<>();
  private final Map<String, String> keys = new TreeMap<>();

  /** The CIDs of files, keyed by path, such as {@code /key/folder/name}. */
  private final SortedMap<String, String> files = new TreeMap<>();

  /**
   * The folder snapshots, keyed by CID. Each snapshot maps paths relative to the folder to file
   * CIDs.
   */
  private final Map<String, SortedMap<String, String>> folders = new HashMap<>();

  private final Map<String, String> published = new HashMap<>();
  private final AtomicInteger searches = new AtomicInteger();

  private static final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CommandException(String message) {
      super(message);
    }
  }

  /** A command with its arguments, its other options and its multipart form body. */
  private record Command(List<String> args, Map<String, String> options, byte[] form) {
    String arg() {
      return args.get(0);
    }
  }

  private final Map<String, Function<Command, byte[]>> handlers =
      Map.ofEntries(
          Map.entry("block/put", this::putBlock),
          Map.entry("block/get", this::getBlock),
          Map.entry("block/stat", this::statBlock),
          Map.entry("pin/rm", this::unpin),
          Map.entry("cat", this::cat),
          Map.entry("key/list", command -> json("{\"Keys\":[" + listKeys() + "]}")),
          Map.entry("key/gen", this::generateKey),
          Map.entry("files/mkdir", command -> json("")),
          Map.entry(
              "files/stat",
              command -> json("{\"Hash\":\"" + snapshotFolder(command.arg()) + "\"}")),
          Map.entry("files/ls", this::listFiles),
          Map.entry("files/cp", this::copy),
          Map.entry("files/rm", this::remove),
          Map.entry("name/publish", this::publish),
          Map.entry("name/resolve", this::resolve),
          Map.entry("ls", this::listFolder));

  FakeKuboServer() throws IOException {
    System.setProperty(
        "sun.net.httpserver.nodelay", "true"); // Without this setting, each response takes 40 ms.
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/api/v0/", this::handle);
    server.start();
  }

  String api() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Makes a block unavailable, as if the only node that has the block were offline. */
  void loseBlock(String cid) {
    blocks.remove(cid);
  }

  private void handle(HttpExchange exchange) throws IOException {
    String name = exchange.getRequestURI().getPath().substring("/api/v0/".length());
    List<String> args = new ArrayList<>();
    Map<String, String> options = new HashMap<>();
    String query = exchange.getRequestURI().getRawQuery();
    for (String option : query == null ? new String[0] : query.split("&", -1)) {
      String[] pair = option.split("=", 2);
      String value = URLDecoder.decode(pair[1], StandardCharsets.UTF_8);
      if (pair[0].equals("arg")) {
        args.add(value);
      } else {
        options.put(pair[0], value);
      }
    }
    byte[] form = exchange.getRequestBody().readAllBytes();
    int status = 200;
    byte[] response;
    try {
      response = handlers.get(name).apply(new Command(args, options, form));
    } catch (CommandException e) {
      status = 500;
      response = json("{\"Message\":\"" + e.getMessage() + "\",\"Code\":0,\"Type\":\"error\"}");
    }
    exchange.sendResponseHeaders(status, response.length == 0 ? -1 : response.length);
    exchange.getResponseBody().write(response);
    exchange.close();
  }

  private static byte[] json(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private byte[] putBlock(Command command) {
    String form = new String(command.form(), StandardCharsets.ISO_8859_1);
    int from = form.indexOf("\r\n\r\n") + 4;
    int to = form.lastIndexOf("\r\n--", form.length() - 5);
    byte[] block = Arrays.copyOfRange(command.form(), from, to);
    String cid = Cid.ofRaw(block).toString();
    blocks.put(cid, block);
    if ("true".equals(command.options().get("pin"))) {
      pins.put(cid, true);
    }
    return json(stat(cid));
  }

  private byte[] block(String cid) {
    byte[] block = blocks.get(cid.replace("/ipfs/", ""));
    if (block == null) {
      throw new CommandException(
          "block was not found locally (offline): ipld: could not find " + cid);
    }
    return block;
  }

  /** Returns the number of network searches for a block. */
  int searches() {
    return searches.get();
  }

  private byte[] getBlock(Command command) {
    if (!blocks.containsKey(command.arg()) && !"true".equals(command.options().get("offline"))) {
      searches.incrementAndGet();
      throw new CommandException("context deadline exceeded");
    }
    return block(command.arg());
  }

  private byte[] statBlock(Command command) {
    return json("{\"Key\":\"" + command.arg() + "\",\"Size\":" + getBlock(command).length + "}");
  }

  private String stat(String cid) {
    return "{\"Key\":\"" + cid + "\",\"Size\":" + block(cid).length + "}";
  }

  private byte[] unpin(Command command) {
    if (pins.remove(command.arg()) == null) {
      throw new CommandException("not pinned or pinned indirectly");
    }
    return json("{\"Pins\":[\"" + command.arg() + "\"]}");
  }

  private byte[] cat(Command command) {
    byte[] content = block(command.arg());
    int length = Integer.parseInt(command.options().get("length"));
    return Arrays.copyOf(content, Math.min(length, content.length));
  }

  private String listKeys() {
    return keys.entrySet().stream()
        .map(key -> "{\"Name\":\"" + key.getKey() + "\",\"Id\":\"" + key.getValue() + "\"}")
        .collect(Collectors.joining(","));
  }

  private byte[] generateKey(Command command) {
    if (keys.putIfAbsent(command.arg(), "k51" + Integer.toString(keys.size(), 36)) != null) {
      throw new CommandException("key with name '" + command.arg() + "' already exists");
    }
    return json("{" + listKeys() + "}");
  }

  /** Stores a snapshot of a folder and returns its CID. */
  private String snapshotFolder(String path) {
    SortedMap<String, String> snapshot = new TreeMap<>();
    files
        .subMap(path + "/", path + "0")
        .forEach((file, cid) -> snapshot.put(relativePath(path, file), cid));
    String cid = Cid.ofRaw(json(snapshot.toString())).toString();
    folders.put(cid, snapshot);
    return cid;
  }

  private static String relativePath(String folder, String file) {
    return file.substring(folder.length() + 1);
  }

  private static String list(SortedMap<String, String> all, String folder, int typeOfFile) {
    return all.subMap(folder + "/", folder + "0").entrySet().stream()
        .map(
            file ->
                "{\"Name\":\""
                    + relativePath(folder, file.getKey())
                    + "\",\"Hash\":\""
                    + file.getValue()
                    + "\",\"Size\":1,\"Type\":"
                    + typeOfFile
                    + "}")
        .collect(Collectors.joining(","));
  }

  private byte[] listFiles(Command command) {
    String entries = list(files, command.arg(), 0);
    if (entries.isEmpty()) {
      throw new CommandException("file does not exist");
    }
    return json("{\"Entries\":[" + entries + "]}");
  }

  private byte[] copy(Command command) {
    block(command.arg());
    files.put(command.args().get(1), command.arg().replace("/ipfs/", ""));
    return json("");
  }

  private byte[] remove(Command command) {
    files.remove(command.arg());
    return json("");
  }

  private byte[] publish(Command command) {
    String name = keys.get(command.options().get("key"));
    published.put(name, command.arg());
    return json("{\"Name\":\"" + name + "\",\"Value\":\"" + command.arg() + "\"}");
  }

  private byte[] resolve(Command command) {
    if (!published.containsKey(command.arg())) {
      throw new CommandException("could not resolve name");
    }
    return json("{\"Path\":\"" + published.get(command.arg()) + "\"}");
  }

  private byte[] listFolder(Command command) {
    String[] path = command.arg().split("/", 4); // The parts are "", ipfs, the CID and the folder.
    String links = list(folders.get(path[2]), path[3], 2);
    if (links.isEmpty()) {
      throw new CommandException("no link named \\\"" + path[3] + "\\\" under " + path[2]);
    }
    return json("{\"Objects\":[{\"Hash\":\"" + command.arg() + "\",\"Links\":[" + links + "]}]}");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
