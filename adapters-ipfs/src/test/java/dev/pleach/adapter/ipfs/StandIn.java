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
final class StandIn implements AutoCloseable {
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

  private static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refusal(String message) {
      super(message);
    }
  }

  /** A command with its arguments, its other options and its multipart form body. */
  private record Order(List<String> args, Map<String, String> options, byte[] form) {
    String arg() {
      return args.get(0);
    }
  }

  private final Map<String, Function<Order, byte[]>> orders =
      Map.ofEntries(
          Map.entry("block/put", this::putBlock),
          Map.entry("block/get", this::searched),
          Map.entry("block/stat", this::searchedStat),
          Map.entry("pin/rm", this::unpin),
          Map.entry("cat", this::cat),
          Map.entry("key/list", order -> json("{\"Keys\":[" + listKeys() + "]}")),
          Map.entry("key/gen", this::makeKey),
          Map.entry("files/mkdir", order -> json("")),
          Map.entry("files/stat", order -> json("{\"Hash\":\"" + folder(order.arg()) + "\"}")),
          Map.entry("files/ls", this::listFiles),
          Map.entry("files/cp", this::copy),
          Map.entry("files/rm", this::remove),
          Map.entry("name/publish", this::publish),
          Map.entry("name/resolve", this::resolve),
          Map.entry("ls", this::listFolder));

  StandIn() throws IOException {
    System.setProperty(
        "sun.net.httpserver.nodelay", "true"); // Without this setting, each response takes 40 ms.
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/api/v0/", this::answer);
    server.start();
  }

  String api() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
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
    byte[] answer;
    try {
      answer = orders.get(name).apply(new Order(args, options, form));
    } catch (Refusal e) {
      status = 500;
      answer = json("{\"Message\":\"" + e.getMessage() + "\",\"Code\":0,\"Type\":\"error\"}");
    }
    exchange.sendResponseHeaders(status, answer.length == 0 ? -1 : answer.length);
    exchange.getResponseBody().write(answer);
    exchange.close();
  }

  private static byte[] json(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private byte[] putBlock(Order order) {
    String form = new String(order.form(), StandardCharsets.ISO_8859_1);
    int from = form.indexOf("\r\n\r\n") + 4;
    int to = form.lastIndexOf("\r\n--", form.length() - 5);
    byte[] block = Arrays.copyOfRange(order.form(), from, to);
    String cid = Cid.ofRaw(block).toString();
    blocks.put(cid, block);
    if ("true".equals(order.options().get("pin"))) {
      pins.put(cid, true);
    }
    return json(stat(cid));
  }

  private byte[] block(String cid) {
    byte[] block = blocks.get(cid.replace("/ipfs/", ""));
    if (block == null) {
      throw new Refusal("block was not found locally (offline): ipld: could not find " + cid);
    }
    return block;
  }

  /** Returns the number of network searches for a block. */
  int searches() {
    return searches.get();
  }

  private byte[] searched(Order order) {
    if (!blocks.containsKey(order.arg()) && !"true".equals(order.options().get("offline"))) {
      searches.incrementAndGet();
      throw new Refusal("context deadline exceeded");
    }
    return block(order.arg());
  }

  private byte[] searchedStat(Order order) {
    return json("{\"Key\":\"" + order.arg() + "\",\"Size\":" + searched(order).length + "}");
  }

  private String stat(String cid) {
    return "{\"Key\":\"" + cid + "\",\"Size\":" + block(cid).length + "}";
  }

  private byte[] unpin(Order order) {
    if (pins.remove(order.arg()) == null) {
      throw new Refusal("not pinned or pinned indirectly");
    }
    return json("{\"Pins\":[\"" + order.arg() + "\"]}");
  }

  private byte[] cat(Order order) {
    byte[] whole = block(order.arg());
    int length = Integer.parseInt(order.options().get("length"));
    return Arrays.copyOf(whole, Math.min(length, whole.length));
  }

  private String listKeys() {
    return keys.entrySet().stream()
        .map(key -> "{\"Name\":\"" + key.getKey() + "\",\"Id\":\"" + key.getValue() + "\"}")
        .collect(Collectors.joining(","));
  }

  private byte[] makeKey(Order order) {
    if (keys.putIfAbsent(order.arg(), "k51" + Integer.toString(keys.size(), 36)) != null) {
      throw new Refusal("key with name '" + order.arg() + "' already exists");
    }
    return json("{" + listKeys() + "}");
  }

  /** Stores a snapshot of a folder and returns its CID. */
  private String folder(String path) {
    SortedMap<String, String> present = new TreeMap<>();
    files
        .subMap(path + "/", path + "0")
        .forEach((file, cid) -> present.put(after(path, file), cid));
    String cid = Cid.ofRaw(json(present.toString())).toString();
    folders.put(cid, present);
    return cid;
  }

  private static String after(String folder, String file) {
    return file.substring(folder.length() + 1);
  }

  private static String list(SortedMap<String, String> all, String folder, int typeOfFile) {
    return all.subMap(folder + "/", folder + "0").entrySet().stream()
        .map(
            file ->
                "{\"Name\":\""
                    + after(folder, file.getKey())
                    + "\",\"Hash\":\""
                    + file.getValue()
                    + "\",\"Size\":1,\"Type\":"
                    + typeOfFile
                    + "}")
        .collect(Collectors.joining(","));
  }

  private byte[] listFiles(Order order) {
    String entries = list(files, order.arg(), 0);
    if (entries.isEmpty()) {
      throw new Refusal("file does not exist");
    }
    return json("{\"Entries\":[" + entries + "]}");
  }

  private byte[] copy(Order order) {
    block(order.arg());
    files.put(order.args().get(1), order.arg().replace("/ipfs/", ""));
    return json("");
  }

  private byte[] remove(Order order) {
    files.remove(order.arg());
    return json("");
  }

  private byte[] publish(Order order) {
    String name = keys.get(order.options().get("key"));
    published.put(name, order.arg());
    return json("{\"Name\":\"" + name + "\",\"Value\":\"" + order.arg() + "\"}");
  }

  private byte[] resolve(Order order) {
    if (!published.containsKey(order.arg())) {
      throw new Refusal("could not resolve name");
    }
    return json("{\"Path\":\"" + published.get(order.arg()) + "\"}");
  }

  private byte[] listFolder(Order order) {
    String[] path = order.arg().split("/", 4); // The parts are "", ipfs, the CID and the folder.
    String links = list(folders.get(path[2]), path[3], 2);
    if (links.isEmpty()) {
      throw new Refusal("no link named \\\"" + path[3] + "\\\" under " + path[2]);
    }
    return json("{\"Objects\":[{\"Hash\":\"" + order.arg() + "\",\"Links\":[" + links + "]}]}");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
