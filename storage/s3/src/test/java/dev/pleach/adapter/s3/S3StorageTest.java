package dev.pleach.adapter.s3;

import static dev.pleach.adapter.s3.ScriptedServer.error;
import static dev.pleach.adapter.s3.ScriptedServer.etag;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.s3.ScriptedServer.Reply;
import dev.pleach.dag.Digest;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StorageException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how S3 storage handles the behaviour of servers and the objects that other tools write. */
@Tag("integration")
class S3StorageTest {
  private static final byte[] BYTES = "hornbeam".getBytes(StandardCharsets.US_ASCII);
  private static final Reply NO_RESPONSE = new Reply(0, Map.of(), "");
  private static final Reply NO_SUCH_KEY = error(404, "NoSuchKey");
  private static final Reply EMPTY_BUCKET = new Reply(200, Map.of(), "<ListBucketResult/>");

  private static BucketClient bucket(String endpoint, Duration timeout) {
    return bucket(endpoint, timeout, Clock.systemUTC());
  }

  private static BucketClient bucket(String endpoint, Duration timeout, Clock clock) {
    S3Address address =
        S3Address.parse("s3://" + S3ServerFixture.BUCKET + "/a?endpoint=" + endpoint);
    AwsSettings settings = new AwsSettings(S3ServerFixture.CREDENTIALS, Path.of("no", "home"));
    return new BucketClient(address, settings, HttpClient.newHttpClient(), clock, timeout);
  }

  private static BucketClient bucket(S3ServerFixture server) {
    return bucket(server.endpoint(), Duration.ofMinutes(1));
  }

  @Test
  void get_corruptContent_isEmptyUntilPutAgain() throws Exception {
    try (S3ServerFixture server = new S3ServerFixture();
        RemoteStorage storage = server.open("a")) {
      Digest name = Digest.sha256(BYTES);
      String key = "contents/" + name.hex().substring(0, 2) + "/" + name.hex();
      bucket(server).put(key, new byte[3]);

      assertThat(storage.contents().get(name)).isEmpty();
      storage.contents().put(BYTES);
      assertThat(storage.contents().get(name)).contains(BYTES);
    }
  }

  @Test
  @Tag("smoke")
  void recordWrittenByAnotherTool_canBeListedReadAndDeleted() throws Exception {
    try (S3ServerFixture server = new S3ServerFixture();
        RemoteStorage storage = server.open("a")) {
      String copy = "b (Ann's conflicted copy) é+%2F&<1>";
      bucket(server).put("records/f/" + copy, BYTES);
      bucket(server).put("records/f/long", new byte[NameSystem.RECORD_BYTES_MAX + 1]);
      bucket(server).put("records/f/folder/below", BYTES);

      assertThat(storage.names().list("f")).containsOnlyKeys("f/" + copy);
      NameSystem.Named read = storage.names().read("f/" + copy).orElseThrow();
      assertThat(read.bytes()).isEqualTo(BYTES);
      assertThat(storage.names().list("f")).containsValue(read.version());
      storage.names().delete("f/" + copy);
      assertThat(storage.names().list("f")).isEmpty();
    }
  }

  @Test
  @Tag("extended")
  void list_moreThanOnePage_returnsAllRecords() throws Exception {
    try (S3ServerFixture server = new S3ServerFixture();
        RemoteStorage storage = server.open("a")) {
      IntStream.range(0, 1_001)
          .parallel()
          .forEach(i -> storage.names().write("f/" + i, BYTES, Optional.empty()));
      assertThat(storage.names().list("f")).hasSize(1_001);
      assertThat(storage.names().listTogether(folders(21)).get("f")).hasSize(1_001);
    }
  }

  @Test
  void listTogether_severalFolders_sendsOneRequest() throws Exception {
    try (ScriptedServer server = new ScriptedServer(listing("", Stream.of("f/1", "g/1", "h/1")));
        RemoteStorage storage = server.open()) {
      assertThat(storage.names().listTogether(Set.of("f", "g", "empty")))
          .isEqualTo(Map.of("f", Map.of("f/1", "v"), "g", Map.of("g/1", "v"), "empty", Map.of()));
      assertThat(server.requests).hasSize(1);
    }
  }

  @Test
  void listTogether_prefixHasManyOtherRecords_givesUpAfterOneRequest() throws Exception {
    Reply page = listing("more", IntStream.range(0, 1_000).mapToObj(i -> "other" + i + "/1"));
    try (ScriptedServer server = new ScriptedServer(page);
        RemoteStorage storage = server.open()) {
      assertThat(storage.names().listTogether(Set.of("f", "g"))).isEmpty();
      assertThat(storage.names().listTogether(Set.of("f", "g"))).isEmpty();
      assertThat(server.requests).hasSize(1);
    }
  }

  @Test
  void listTogether_fewOfManyFoldersAfterAPoll_sendsNoRequest() throws Exception {
    Reply all = listing("", folders(300).stream().map(folder -> folder + "/1"));
    try (ScriptedServer server = new ScriptedServer(all);
        RemoteStorage storage = server.open()) {
      assertThat(storage.names().listTogether(folders(300))).hasSize(300);
      assertThat(storage.names().listTogether(folders(3))).isEmpty();
      assertThat(server.requests).hasSize(1);
    }
  }

  /** Returns the folder "f" and further folders. */
  private static Set<String> folders(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> i == 0 ? "f" : "f" + i)
        .collect(Collectors.toSet());
  }

  /** Returns a page of a listing. The token of the last page is empty. */
  private static Reply listing(String token, Stream<String> names) {
    String next = "<NextContinuationToken>" + token + "</NextContinuationToken>";
    String contents =
        names
            .map(name -> "<Contents><Key>a/records/" + name + "</Key><ETag>v</ETag></Contents>")
            .collect(Collectors.joining());
    return new Reply(
        200, Map.of(), "<List>" + (token.isEmpty() ? "" : next) + contents + "</List>");
  }

  @Test
  void wrongSecretOrMissingBucket_throwsWithRemedy() throws Exception {
    try (S3ServerFixture server = new S3ServerFixture()) {
      Map<String, String> wrong = new HashMap<>(S3ServerFixture.CREDENTIALS);
      wrong.put("AWS_SECRET_ACCESS_KEY", "wrong-one");
      String address = "s3://" + S3ServerFixture.BUCKET + "?endpoint=" + server.endpoint();
      RemoteStorage locked = S3StorageProvider.open(address, wrong, Path.of("no", "home"));
      assertThatThrownBy(() -> locked.contents().put(BYTES))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("s3://hedge/")
          .hasMessageContaining("SignatureDoesNotMatch")
          .hasMessageContaining("check the credentials")
          .message()
          .doesNotContain("wrong-one");

      RemoteStorage missing =
          S3StorageProvider.open(
              address.replace("hedge", "no-such"),
              S3ServerFixture.CREDENTIALS,
              Path.of("no", "home"));
      for (Runnable call :
          List.<Runnable>of(
              () -> missing.contents().put(BYTES),
              () -> missing.contents().get(Digest.sha256(BYTES)),
              () -> missing.names().list("f"),
              () -> missing.names().read("f/a"),
              () -> missing.names().write("f/a", BYTES, Optional.of("x")))) {
        assertThatThrownBy(call::run)
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("create the bucket first");
      }
    }
  }

  @Test
  void list_serverUnreachable_throwsWithAddress() throws Exception {
    RemoteStorage storage;
    try (S3ServerFixture server = new S3ServerFixture()) {
      storage = server.open("a");
    }
    assertThatThrownBy(() -> storage.names().list("f"))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("s3://hedge/a/ cannot be reached at http://127.0.0.1:");
  }

  @Test
  void put_bucketInAnotherRegion_throwsWithRegion() throws Exception {
    Reply moved = new Reply(301, Map.of("x-amz-bucket-region", "eu-west-3"), "");
    try (ScriptedServer server = new ScriptedServer(moved);
        RemoteStorage storage = server.open()) {
      assertThatThrownBy(() -> storage.contents().put(BYTES))
          .hasMessageContaining("add region=eu-west-3 to the address");
    }
  }

  /** This happens on a device whose battery has run out. */
  @Test
  void request_localClockWrong_succeeds() throws Exception {
    try (S3ServerFixture server = new S3ServerFixture()) {
      for (int days : List.of(-9_000, 1)) {
        Clock clock = Clock.offset(Clock.systemUTC(), Duration.ofDays(days));
        BucketClient bucket = bucket(server.endpoint(), Duration.ofMinutes(1), clock);
        assertThat(bucket.head("f").status()).isEqualTo(404);
        assertThat(bucket.put("f" + days, BYTES).isSuccess()).isTrue();
      }
    }
  }

  @Test
  void request_clockCorrectedOnLastAttempt_retriesOnceMore() throws Exception {
    Reply busy = error(503, "SlowDown");
    Reply wrongTime = error(403, "RequestTimeTooSkewed");
    try (ScriptedServer server =
        new ScriptedServer(busy, busy, wrongTime, busy, etag("1", "hornbeam"))) {
      Clock clock = Clock.offset(Clock.systemUTC(), Duration.ofDays(1));
      BucketClient bucket = bucket(server.endpoint(), Duration.ofSeconds(10), clock);
      assertThat(bucket.put("f", BYTES).status()).isEqualTo(503);
      assertThat(server.requests).hasSize(4);
    }
  }

  /** The test does not depend on whether the host name that contains the bucket is reachable. */
  @Test
  void request_serverRequiresVirtualHost_putsBucketInHostName() throws Exception {
    for (String code : List.of("SecondLevelDomainForbidden", "VirtualHostDomainRequired")) {
      try (ScriptedServer server =
          new ScriptedServer(error(403, code), NO_RESPONSE, NO_RESPONSE, NO_RESPONSE)) {
        String endpoint = server.endpoint().replace("127.0.0.1", "localhost");
        BucketClient bucket = bucket(endpoint, Duration.ofSeconds(10));
        assertThat(bucket.base()).hasToString(endpoint + "/hedge");
        assertThatThrownBy(() -> bucket.get("f")).isInstanceOf(StorageException.class);
        assertThat(bucket.base()).hasToString(endpoint.replace("//", "//hedge."));
      }
    }
  }

  /** The address 127.0.0.1 begins with the name of the bucket, as backup.example.org can. */
  private static RemoteStorage openBucket127(ScriptedServer server) {
    return S3StorageProvider.open(
        "s3://127/a?endpoint=" + server.endpoint(),
        S3ServerFixture.CREDENTIALS,
        Path.of("no", "home"));
  }

  @Test
  void request_hostNameSelectsTheBucket_omitsTheBucketFromThePath() throws Exception {
    try (ScriptedServer server = new ScriptedServer(EMPTY_BUCKET, NO_SUCH_KEY, NO_SUCH_KEY);
        RemoteStorage storage = openBucket127(server)) {
      assertThat(storage.names().read("f/a")).isEmpty();
      assertThat(storage.names().read("f/b")).isEmpty();
      assertThat(server.requests).hasSize(3).endsWith("GET /a/records/f/a", "GET /a/records/f/b");
    }
  }

  @Test
  void request_hostNameBeginsWithTheBucketByChance_putsTheBucketInThePath() throws Exception {
    Reply buckets =
        new Reply(
            200,
            Map.of(),
            "<ListAllMyBucketsResult><Bucket><Name>127</Name></Bucket></ListAllMyBucketsResult>");
    for (Reply first : List.of(buckets, error(403, "AccessDenied"))) {
      try (ScriptedServer server = new ScriptedServer(first, EMPTY_BUCKET, NO_SUCH_KEY);
          RemoteStorage storage = openBucket127(server)) {
        assertThat(storage.names().read("f/a")).isEmpty();
        assertThat(server.requests).endsWith("GET /127/a/records/f/a");
      }
    }
  }

  @Test
  void put_serverRefusesBothKindsOfAddressing_writesNothingAndAsksAgain() throws Exception {
    Reply denied = error(403, "AccessDenied");
    try (ScriptedServer server = new ScriptedServer(denied, denied, EMPTY_BUCKET, NO_SUCH_KEY);
        RemoteStorage storage = openBucket127(server)) {
      assertThatThrownBy(() -> storage.contents().put(BYTES))
          .hasMessageContaining("check the credentials");
      assertThat(storage.names().read("f/a")).isEmpty();
      assertThat(server.requests)
          .allMatch(request -> request.startsWith("GET"))
          .endsWith("GET /a/records/f/a");
    }
  }

  @Test
  void base_chinaRegion_usesChinaDomain() {
    S3Address address = S3Address.parse("s3://hedge?region=cn-north-1");
    AwsSettings settings = new AwsSettings(S3ServerFixture.CREDENTIALS, Path.of("no", "home"));
    BucketClient bucket =
        new BucketClient(
            address,
            settings,
            HttpClient.newHttpClient(),
            Clock.systemUTC(),
            Duration.ofSeconds(1));
    assertThat(bucket.base()).hasToString("https://hedge.s3.cn-north-1.amazonaws.com.cn");
  }

  @Test
  void get_serverBusy_retries() throws Exception {
    try (ScriptedServer server =
            new ScriptedServer(error(503, "SlowDown"), NO_RESPONSE, etag("1", "hornbeam"));
        RemoteStorage storage = server.open()) {
      assertThat(storage.contents().get(Digest.sha256(BYTES))).contains(BYTES);
    }
  }

  /** This happens when a connection is lost while the device sleeps. */
  @Test
  void get_responseNeverEnds_timesOut() throws Exception {
    Reply stalled = new Reply(200, Map.of(), "horn", false);
    try (ScriptedServer server = new ScriptedServer(stalled, stalled, stalled)) {
      assertThatThrownBy(() -> bucket(server.endpoint(), Duration.ofMillis(300)).get("f"))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("cannot be reached");
    }
  }

  @Test
  void write_responseLost_repeatsTheWrite() throws Exception {
    try (ScriptedServer server = new ScriptedServer(etag("1", "old"), NO_RESPONSE, etag("2", ""));
        RemoteStorage storage = server.open()) {
      assertThat(storage.names().write("f/a", BYTES, Optional.of("1"))).contains("2");
    }
  }

  @Test
  void write_anyServer_comparesTheVersionAndSendsNoCondition() throws Exception {
    Reply current = etag("2", "hornbeam");
    try (ScriptedServer server =
            new ScriptedServer(etag("1", "old"), etag("2", ""), current, current);
        RemoteStorage storage = server.open()) {
      assertThat(storage.names().write("f/a", BYTES, Optional.of("1"))).contains("2");
      assertThat(storage.names().write("f/a", BYTES, Optional.of("1"))).isEmpty();
      assertThat(storage.names().write("f/a", BYTES, Optional.empty())).isEmpty();
      assertThat(server.requests)
          .containsExactly(
              "GET /hedge/a/records/f/a",
              "PUT /hedge/a/records/f/a",
              "GET /hedge/a/records/f/a",
              "GET /hedge/a/records/f/a");
    }
  }
}
