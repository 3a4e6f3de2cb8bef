package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Coverage;
import dev.pleach.simulator.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A private database with the collection "jobs", an office computer, a host and Bob's phone. */
abstract class HostScanFixture {
  static final Duration TIMEOUT = Duration.ofMinutes(5);
  static final Filter MINE = Filter.and(Filter.eq("who", "bob"), Filter.eq("open", true));

  /** More than a sync without documents costs, and less than a scan of 200 jobs. */
  static final long FEW_BYTES = 20_000;

  final TestNetwork network = TestNetwork.of(1);

  /** The options of each member at its next start. */
  Consumer<PleachOptions.Builder> options = builder -> {};

  private long quota = 1L << 32;
  final TestDevice office = device("office");
  final TestDevice phone = device("phone");
  final TestDevice host = newHost("host");
  private final DatabaseId id = ApiBridge.createPrivateDatabase(office.pleach(), "office").id();
  Invite invite;
  private int others;

  @BeforeEach
  void createDatabase() {
    database(office).createCollection("jobs");
    database(office).hostAt(host.address().text(), "token");
    invite = invite("bob", Role.WRITE);
  }

  @AfterEach
  void close() {
    network.close();
  }

  private TestDevice device(String name) {
    return network.device(name, builder -> options.accept(builder));
  }

  final TestDevice newHost(String name) {
    return network
        .device(name)
        .onStart(
            pleach ->
                pleach.hostFor(
                    new HostTerms(
                        (peer, token) -> CompletableFuture.completedFuture(Optional.of("user")),
                        quota,
                        10)));
  }

  void setQuota(long bytes) {
    quota = bytes;
    host.restart();
  }

  Invite invite(String name, Role role) {
    return database(office).members().invite(InviteTerms.of(role).withName(name));
  }

  /** Adds a member with the whole collection. */
  TestDevice member(String name, Role role) {
    TestDevice device = device(name);
    device.pleach().join(invite(name, role), name);
    connectOnly(office, host, device);
    device.pleach().sync(TIMEOUT);
    network.disconnectAll();
    return device;
  }

  /** Uploads the work of the office, and lets the phone subscribe without a connection. */
  void subscribe(Filter filter) {
    upload(office);
    phone.pleach().join(invite, "phone", List.of()).subscriptions("jobs").subscribe("mine", filter);
  }

  Database database(TestDevice device) {
    return device.pleach().database(id);
  }

  Collection jobs(TestDevice device) {
    return database(device).collection("jobs");
  }

  Subscriptions subscriptions() {
    return database(phone).subscriptions("jobs");
  }

  static Document job(String id, String who) {
    return Document.of("_id", id, "who", who, "open", true);
  }

  void assign(TestDevice device, String id, String who) {
    assertThat(jobs(device).updateOne(Filter.eq("_id", id), Update.set("who", who)).matchedCount())
        .isOne();
  }

  /** Inserts jobs that are not Bob's. Each job has a day of its own. */
  void addOthers(int count) {
    jobs(office)
        .insertMany(
            IntStream.range(others, others + count)
                .mapToObj(i -> job("other" + i, "cat").with("day", i))
                .toList());
    others += count;
  }

  /** Connects a group of devices, and disconnects all other devices. */
  void connectOnly(TestDevice... group) {
    network.heal();
    network.devices().stream()
        .filter(one -> !List.of(group).contains(one))
        .forEach(network::partition);
  }

  void disconnect(TestDevice one, TestDevice other) {
    network.environment().links().disconnect(one, other);
  }

  void upload(TestDevice device) {
    connectOnly(device, host);
    device.pleach().sync(TIMEOUT);
    network.disconnectAll();
  }

  List<String> shownJobs() {
    return jobs(phone).find().toList().stream().map(job -> job.text("_id").orElseThrow()).toList();
  }

  /** Asserts that the phone gets exactly these jobs from the host, and returns the traffic. */
  long assertScanFinds(String... ids) {
    long before = traffic();
    connectOnly(phone, host);
    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);
    assertThat(shownJobs().containsAll(List.of(ids))).as("%s", shownJobs()).isTrue();
    assertThat(phone.pleach().sync(TIMEOUT).isCurrent()).isTrue();
    assertThat(shownJobs()).containsExactly(ids);
    network.disconnectAll();
    return traffic() - before;
  }

  /** Returns the bytes that the phone has sent and received. */
  long traffic() {
    SimulatedNetwork all = network.environment().network();
    return network.devices().stream()
        .mapToLong(
            other ->
                all.traffic(phone.peerId(), other.peerId()).bytes()
                    + all.traffic(other.peerId(), phone.peerId()).bytes())
        .sum();
  }

  /** Returns the number of documents on the phone's disk, including the catalogue and the log. */
  int storedDocuments() {
    return phone.disk().heads().size();
  }
}
