package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.port.ContentStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the requests and files of a bucket that docs/how-to/sync-tools.md states. */
@Tag("long")
class BucketRequestsTest {
  private static final String ADDRESS = "s3://bucket";

  /** The request with which a bucket serves each method of the ports. */
  private static final Map<String, String> REQUESTS =
      Map.of(
          "list",
          "LIST",
          "listTogether",
          "LIST",
          "put",
          "PUT",
          "write",
          "PUT",
          "get",
          "GET",
          "read",
          "GET",
          "has",
          "HEAD",
          "drop",
          "DELETE",
          "delete",
          "DELETE");

  private final TestNetwork network = TestNetwork.of(1);
  private final SharedFolder bucket = new SharedFolder(ADDRESS);
  private final Map<String, Integer> requests = new TreeMap<>();
  private final TestDevice ann = device("ann");
  private final Database database = ann.pleach().privateDatabase("notes");

  @AfterEach
  void close() {
    network.close();
  }

  private TestDevice device(String name) {
    TestDevice device = network.device(name, options -> options.storages(any -> open()));
    network.disconnectAll();
    return device.onStart(pleach -> pleach.syncThrough(ADDRESS));
  }

  private RemoteStorage open() {
    RemoteStorage storage = bucket.open(() -> true, () -> {});
    return new RemoteStorage(
        ADDRESS,
        counting(ContentStore.class, storage.contents()),
        counting(NameSystem.class, storage.names()));
  }

  private <T> T counting(Class<T> port, T target) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (proxy, method, arguments) -> {
              Optional.ofNullable(REQUESTS.get(method.getName()))
                  .ifPresent(kind -> requests.merge(kind, 1, Integer::sum));
              if (method.getName().equals("write")) { // The adapter compares the version first.
                requests.merge("GET", 1, Integer::sum);
              }
              return method.invoke(target, arguments);
            }));
  }

  private void useOnTwoDevices(int collections) {
    for (int i = 0; i < collections; i++) {
      database.createCollection("c" + i).insertOne(Document.of("_id", 1, "text", ""));
    }
    database.members().addRecoveryLink(_ -> {});
    device("bob").pleach().join(database.members().inviteOwnDevice(Optional.empty()));
    network.pass(Duration.ofHours(1));
    requests.clear();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void idleDay_anyNumberOfCollections_listsOnceInFiveMinutes(int collections) {
    useOnTwoDevices(collections);

    network.pass(Duration.ofDays(1));

    assertThat(requests).isEqualTo(Map.of("LIST", 2 * 288));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void hourOfTyping_anyNumberOfCollections_needsTheSameRequests(int collections) {
    useOnTwoDevices(collections);

    for (int i = 0; i < 1_200; i++) {
      database
          .collection("c0")
          .updateOne(Filter.eq("_id", 1), Update.editText("text", 0, 0, "word "));
      network.pass(Duration.ofSeconds(3));
    }

    assertThat(requests).isEqualTo(Map.of("PUT", 1_383, "GET", 1_776, "LIST", 468, "DELETE", 52));
  }

  @Test
  void attachment_threeMegabytes_hasFortyEightFiles() throws IOException {
    useOnTwoDevices(1);
    int before = bucket.paths().size();
    byte[] photo = new byte[3_000_000];
    new Random(1).nextBytes(photo);

    var attachment = ann.pleach().attachments().put(new ByteArrayInputStream(photo), "image/jpeg");
    database.collection("c0").insertOne(Document.of("photo", attachment));
    network.pass(Duration.ofMinutes(1));

    assertThat(bucket.paths().size() - before).isEqualTo(48);
  }
}
