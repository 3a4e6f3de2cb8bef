package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.WriteResult;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the service with the library versions that Spring Boot selects. */
class OrderServiceTest {
  sealed interface Delivery {}

  record Pickup(OffsetDateTime at) implements Delivery {}

  record Courier(Duration within) implements Delivery {}

  record Order(String id, String item, int count, Delivery delivery) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String ORDER =
      """
      {"_id": "a", "item": "spade", "count": 2, "note": null, "price": {"$numberDecimal": "9.50"},
       "delivery": {"_subtype": "Pickup", "at": {"$date": "2026-05-01T08:00:00Z"}}}
      """;

  @TempDir static Path folder;
  private static ConfigurableApplicationContext service;

  @BeforeAll
  static void start() {
    service =
        SpringApplication.run(
            OrderService.class,
            "--server.port=0",
            "--orders.listen=" + LOOPBACK,
            "--orders.folder=" + folder.resolve("service"));
  }

  @AfterAll
  static void stop() {
    service.close();
    Pleach.open(folder.resolve("service"), options -> options.offline()).close(); // Not locked.
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    String port = service.getEnvironment().getProperty("local.server.port");
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void orders_syncInBothDirections() throws Exception {
    assertEquals(Document.parse(ORDER).toJson(), send("POST", "/orders", ORDER).body());
    try (Pleach tablet =
        Pleach.open(folder.resolve("tablet"), options -> options.listen(LOOPBACK))) {
      Database shop = tablet.join(send("POST", "/invites", "").body());
      shop.awaitCollection("orders", TIMEOUT);
      assertTrue(service.getBean(Database.class).collection("orders").awaitPeers("a", 1, TIMEOUT));
      TypedCollection<Order> orders = shop.collection("orders", Order.class);
      Pickup pickup = new Pickup(OffsetDateTime.parse("2026-05-01T08:00Z"));
      assertEquals(new Order("a", "spade", 2, pickup), orders.findById("a").orElseThrow());

      WriteResult write =
          orders.insertOne(new Order("b", "spade", 3, new Courier(Duration.ofHours(2))));
      assertTrue(shop.awaitPeers(write, 1, TIMEOUT));
    }
    assertEquals("[{\"_id\":\"spade\",\"count\":5}]", send("GET", "/totals", "").body());
  }

  @Test
  void add_invalidDocument_isBadRequest() throws Exception {
    assertEquals(400, send("POST", "/orders", "{\"at\": {\"$date\": \"soon\"}}").statusCode());
    assertEquals(400, send("POST", "/orders", "{\"a.b\": 1}").statusCode());
    assertEquals(400, send("POST", "/orders", "[]").statusCode());
  }

  /** Spring Boot selects another version of Jackson, which must reject the same CBOR items. */
  @Test
  void decoder_undefinedOrSimpleValue_isRejected() {
    for (byte[] item : new byte[][] {{(byte) 0xf7}, {(byte) 0xe1}}) {
      assertTrue(DagCbor.decodeLenient(item, 1, reader -> reader.value(1)).value().isEmpty());
    }
  }
}
