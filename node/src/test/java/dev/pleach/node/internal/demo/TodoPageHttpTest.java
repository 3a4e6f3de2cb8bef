package dev.pleach.node.internal.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolListener;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.PoolPeer;
import dev.pleach.replica.ReplicationPool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the HTTP responses of the todo page's server, without a browser. */
@Tag("integration")
class TodoPageHttpTest {
  private static final Topic TOPIC = new Topic("hedge");

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(thread);
  private final Pleach pleach = open();
  private final ReplicationPool pool = replicate(pleach);
  private final Database database = pleach.publicDatabase("garden");
  private final Collection todos = database.createCollection("todos");

  private Pleach open() {
    KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    PeerId self = new PeerId(keys.peerKey().publicKey());
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(self))
            .build());
  }

  private static ReplicationPool replicate(Pleach pleach) {
    return pleach.replica().replicate(TOPIC, PoolOptions.defaults());
  }

  @AfterEach
  void close() {
    pleach.close();
    thread.shutdown();
  }

  private TodoPage page(String host) {
    return TodoPage.start(
        new InetSocketAddress(host, 0),
        "alice",
        database,
        todos,
        pool,
        database.invite(),
        SystemPorts.entropy());
  }

  private static HttpResponse<String> request(TodoPage page, String path, String key, String body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(page.link()).resolve(path)).header("X-Key", key);
    if (!body.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(body));
    }
    return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void request_wrongKey_returns403() throws Exception {
    try (TodoPage page = page("127.0.0.1")) {
      String add = "{\"do\":\"add\",\"title\":\"water the hedge\"}";
      for (String path : List.of("/api/state", "/api/do")) {
        assertThat(request(page, path, "another", add).statusCode()).isEqualTo(403);
      }
      assertThat(todos.find().toList()).isEmpty();
      String key = URI.create(page.link()).getFragment();
      assertThat(request(page, "/api/do", key, add).statusCode()).isEqualTo(200);
      assertThat(request(page, "/api/state", key, "").body()).contains("water the hedge");
    }
  }

  @Test
  void link_ipv6Address_servesPage() throws Exception {
    try (TodoPage page = page("::1")) {
      assertThat(request(page, "/", "", "").body()).contains("<title>Shared list</title>");
    }
  }

  /** Other programs can insert any document, but the page can refer only to string ids. */
  @Test
  void state_nonStringId_omitsDocument() throws Exception {
    todos.insertOne(Document.of("_id", 7).with("title", "a number"));
    todos.insertOne(Document.of("_id", "seven").with("title", "a text"));
    try (TodoPage page = page("127.0.0.1")) {
      String key = URI.create(page.link()).getFragment();
      assertThat(request(page, "/api/state", key, "").body())
          .contains("a text")
          .doesNotContain("a number");
    }
  }

  @Test
  void state_longList_returnsNewestAndOmittedCount() throws Exception {
    todos.insertMany(
        IntStream.rangeClosed(1, 1_002)
            .mapToObj(i -> Document.of("_id", "t" + i).with("title", "no. " + i).with("at", i))
            .toList());
    try (TodoPage page = page("127.0.0.1")) {
      String key = URI.create(page.link()).getFragment();
      assertThat(request(page, "/api/state", key, "").body())
          .contains("\"older\":2", "\"no. 3\"", "\"no. 1002\"")
          .doesNotContain("\"no. 2\"");
    }
  }

  @Test
  void state_peerWithoutTheList_isNotCounted() throws Exception {
    CountDownLatch discovered = new CountDownLatch(1);
    pool.subscribe(
        new PoolListener() {
          @Override
          public void changed(PoolPeer peer) {
            if (peer.state() == PoolPeer.State.NOTHING_SHARED) {
              discovered.countDown();
            }
          }
        });
    try (Pleach otherPeer = open();
        ReplicationPool otherPool = replicate(otherPeer);
        TodoPage page = page("127.0.0.1")) {
      assertThat(discovered.await(30, TimeUnit.SECONDS)).as(otherPool.topic().text()).isTrue();
      String key = URI.create(page.link()).getFragment();
      assertThat(request(page, "/api/state", key, "").body()).contains("\"peers\":0");
    }
  }
}
