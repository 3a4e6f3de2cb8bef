package dev.pleach.node.internal.demo;

import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.signal.SignalOptions;
import dev.pleach.node.signal.SignalServer;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Settings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Demonstrates a todo list and a shared text whose web pages are peers. A node syncs with the
 * pages, and a signalling server lets the pages connect to each other without the node.
 */
public final class PageDemo implements AutoCloseable {
  private final SignalServer signals;
  private final PageServer pages;
  private final NodeRuntime node;
  private final Database list;

  /**
   * Starts the demo.
   *
   * @param folder the parent folder of the node's data directory
   * @param npmPackage the folder that contains the files of the npm package
   */
  public PageDemo(Path folder, InetAddress host, Path npmPackage) {
    SignalOptions options = SignalOptions.on(new InetSocketAddress(host, 0));
    signals =
        SignalServer.start(options, SystemPorts.entropy(), () -> Instant.now().getEpochSecond());
    try {
      pages = PageServer.start(host, npmPackage, signals.url());
    } catch (RuntimeException e) {
      signals.close();
      throw e;
    }
    try {
      node = NodeRuntime.open(folder.resolve("node"), parts(host), List.of());
    } catch (RuntimeException e) {
      closeServers();
      throw e;
    }
    list = ApiBridge.createDatabase(node.pleach());
    list.createCollection("todos");
    list.createCollection("notes");
  }

  private static NodeAdapters parts(InetAddress host) {
    String family = host.getHostAddress().contains(":") ? "/ip6/" : "/ip4/";
    // A relay forwards the cursors of pages that cannot connect to each other directly.
    Settings relay = Settings.NONE.with("RELAY", "true");
    return new NodeAdapters(
        new NodeAdapters.AdapterSpec(NodeAdapters.STORE, Settings.NONE),
        List.of(new NodeAdapters.AdapterSpec(NodeAdapters.TRANSPORT, relay)),
        List.of(new PeerAddress(family + host.getHostAddress() + "/tcp/0/ws")));
  }

  /** Returns the link that opens the page and joins the node's todo list. */
  public String link() {
    return pages.url() + "#" + URLEncoder.encode(list.invite().link(), StandardCharsets.UTF_8);
  }

  /** Stops the node and the web server. The open pages continue to sync with each other. */
  public void stopNodeAndWebServer() {
    node.close();
    pages.close();
  }

  private void closeServers() {
    pages.close();
    signals.close();
  }

  @Override
  public void close() {
    try {
      node.close();
    } finally {
      closeServers();
    }
  }
}
