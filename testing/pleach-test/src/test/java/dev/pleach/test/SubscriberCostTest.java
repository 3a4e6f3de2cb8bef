package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.simulator.CrashPoint;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the costs of a technician's phone after 12 and after 156 jobs, with the same five open
 * jobs. The allocation includes the office and the host, because the network runs all devices on
 * the thread of the test.
 */
@Tag("long")
class SubscriberCostTest {
  private static final HostTerms TERMS =
      new HostTerms(
          (peer, token) -> CompletableFuture.completedFuture(Optional.of("firm")),
          1_000_000_000,
          10);

  private final ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(TERMS));
  private final TestDevice office = network.device("office");
  private final TestDevice phone = network.device("phone");
  private int jobs;
  private int photos;

  private record Cost(long allocatedBytes, long sentBytes) {}

  private record Costs(
      long allocatedAtStart, Cost connectionAfterStart, Cost reconnection, Cost sync) {}

  @BeforeEach
  void subscribe() {
    Database team = office.pleach().privateDatabase("team");
    team.createCollection("jobs").createIndex(Index.ascending("archived"));
    team.createCollection("stock").insertOne(Document.of("_id", "valve", "count", 1_000));
    team.hostAt(host.address().toString(), "token");
    phone
        .pleach()
        .join(team.members().invite(InviteTerms.of(Role.WRITE)), "phone", List.of("stock"))
        .setName("team");
    passSeconds(20);
    team(phone).subscriptions("jobs").subscribe("current", Filter.eq("archived", false));
    IntStream.range(0, 5).forEach(i -> plan());
  }

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void startAndReconnection_afterTwelveMonths_costAtMostHalfAsMuchMore() throws IOException {
    work(4);
    Costs early = measureAll();
    work(48);
    Costs late = measureAll();

    assertThat(late.allocatedAtStart()).isLessThanOrEqualTo(early.allocatedAtStart() * 3 / 2);
    assertAtMostHalfAsMuchMore(late.reconnection(), early.reconnection());
    assertAtMostHalfAsMuchMore(late.connectionAfterStart(), early.connectionAfterStart());
    assertAtMostHalfAsMuchMore(late.sync(), early.sync());
    setOnline(false);
    assertThat(jobs(phone).countDocuments()).isEqualTo(5);
    assertThat(
            jobs(phone)
                .updateOne(Filter.eq("_id", "job 5"), Update.set("archived", false))
                .modifiedCount())
        .isOne();
  }

  @Test
  void reconnection_evictedJobHasChangedMeanwhile_updatesItsHistory() throws IOException {
    work(1);
    setOnline(false);
    jobs(office).updateOne(Filter.eq("_id", "job 5"), Update.set("invoice", 17));
    setOnline(true);
    setOnline(false);

    jobs(phone).updateOne(Filter.eq("_id", "job 5"), Update.set("archived", false));

    assertThat(jobs(phone).countDocuments(Filter.eq("invoice", 17))).isOne();
  }

  @Test
  void start_afterCrashDuringSubscribe_showsTheEvictedJobsIfTheSubscriptionIsStored()
      throws IOException {
    work(1);
    setOnline(false);
    DeviceSnapshot before = phone.snapshot();
    for (int write = 1; write <= 4; write++) {
      phone.restore(before);
      phone.start();
      passSeconds(5);
      phone.crashAtWrite(write, CrashPoint.AFTER_COMMIT);
      var _ =
          catchThrowable(
              () ->
                  team(phone).subscriptions("jobs").subscribe("past", Filter.eq("archived", true)));
      passSeconds(5);
      phone.crash();
      phone.start();
      passSeconds(5);

      assertThat(jobs(phone).countDocuments())
          .isEqualTo(team(phone).subscriptions("jobs").list().size() == 2 ? 8 : 5);
    }
  }

  @Test
  void reconnection_hostWasRestored_uploadsAllPhotosOfEvictedJobsAgain() throws IOException {
    work(1);
    DeviceSnapshot backup = host.snapshot();
    work(10);
    setOnline(false);
    host.restore(backup);
    host.start();
    network.settle();

    setOnline(true);
    network.settle();
    setOnline(false);

    List<Document> closed =
        jobs(office)
            .find(Filter.and(Filter.eq("done", true), Filter.exists("photo", true)))
            .toList();
    assertThat(closed).hasSize(11);
    for (Document job : closed) {
      try (InputStream in =
          office.pleach().attachments().open(job.attachment("photo").orElseThrow())) {
        assertThat(in.readAllBytes()).asString(StandardCharsets.UTF_8).startsWith("photo");
      }
    }
  }

  @Test
  void sync_restoredHostLacksOneOlderPhoto_uploadsThePhotoAgain() throws IOException {
    work(6);
    DeviceSnapshot backup = host.snapshot();
    work(14);
    sync();
    setOnline(false);
    List<Attachment> taken = photosOfPhone();
    Attachment lost = taken.remove(6);
    for (Attachment photo : taken) {
      office.pleach().attachments().fetch(photo);
    }
    host.restore(backup);
    host.start();
    network.settle();

    network.heal();
    network.partition(office);
    phone.pleach().setOnline(true);
    phone.pleach().sync(Duration.ofMinutes(1));
    phone.stop();
    network.heal();
    network.settle();

    office.pleach().attachments().fetch(lost);
    assertThat(office.pleach().attachments().isLocal(lost)).isTrue();
  }

  @Test
  void sync_officeHasDownloadedThePhotosFromTheHost_freesAllPhotos() throws IOException {
    work(12);
    setOnline(false);
    for (Attachment photo : photosOfPhone()) {
      office.pleach().attachments().fetch(photo);
    }

    sync();
    phone.pleach().compact();

    assertThat(photosOfPhone()).hasSize(12).noneMatch(phone.pleach().attachments()::isLocal);
  }

  /** Returns the photos that the phone has taken, the oldest first. */
  private List<Attachment> photosOfPhone() {
    List<Attachment> found = new ArrayList<>();
    for (int job = 5; job < jobs; job += 3) {
      found.add(
          jobs(office).findById("job " + job).orElseThrow().attachment("photo").orElseThrow());
    }
    return found;
  }

  private static void assertAtMostHalfAsMuchMore(Cost late, Cost early) {
    assertThat(late.allocatedBytes()).isLessThanOrEqualTo(early.allocatedBytes() * 3 / 2);
    assertThat(late.sentBytes()).isLessThanOrEqualTo(early.sentBytes() * 3 / 2);
  }

  /**
   * Each week, the phone closes three jobs, one of them with a photo, and the office archives the
   * jobs. The office also stores three photos of other technicians.
   */
  private void work(int weeks) throws IOException {
    for (int week = 0; week < weeks; week++) {
      List<Filter> planned = List.of(plan(), plan(), plan());
      passSeconds(5);
      jobs(phone).updateOne(planned.get(0), Update.set("photo", takePhoto(phone)));
      for (int i = 0; i < 3; i++) {
        storePhotoOfOtherTechnician();
      }
      planned.forEach(this::finish);
      passSeconds(2);
      planned.forEach(job -> jobs(office).updateOne(job, Update.set("archived", true)));
      passSeconds(5);
    }
  }

  private void storePhotoOfOtherTechnician() {
    jobs(office).insertOne(Document.of("archived", true, "photo", takePhoto(office)));
  }

  private Attachment takePhoto(TestDevice device) {
    byte[] content = ("photo " + photos++).getBytes(StandardCharsets.UTF_8);
    try {
      return device.pleach().attachments().put(new ByteArrayInputStream(content), "image/jpeg");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Filter plan() {
    String id = "job " + jobs++;
    jobs(office).insertOne(Document.of("_id", id, "archived", false));
    return Filter.eq("_id", id);
  }

  private void finish(Filter job) {
    team(phone)
        .runInTransaction(
            tx -> {
              tx.collection("jobs").updateOne(job, Update.set("done", true));
              tx.collection("stock").updateOne(Filter.eq("_id", "valve"), Update.inc("count", -1));
            });
  }

  private Costs measureAll() {
    setOnline(false);
    long start = measure(phone::stop, this::startPhone).allocatedBytes();
    Runnable restart =
        () -> {
          setOnline(false);
          phone.stop();
          startPhone();
        };
    Cost first = measure(restart, () -> setOnline(true));
    Cost reconnection = measure(() -> setOnline(false), () -> setOnline(true));
    Runnable changeHost =
        () -> {
          setOnline(false);
          storePhotoOfOtherTechnician();
          passSeconds(5);
        };
    return new Costs(start, first, reconnection, measure(changeHost, this::sync));
  }

  private void sync() {
    network.heal();
    phone.pleach().setOnline(true);
    assertThat(phone.pleach().sync(Duration.ofMinutes(1)).isDelivered()).isTrue();
    passSeconds(5);
  }

  /**
   * Returns the medians of five runs, because some runs also load classes or include a periodic
   * comparison.
   */
  private Cost measure(Runnable prepare, Runnable operation) {
    long[] allocated = new long[5];
    long[] sent = new long[5];
    for (int i = 0; i < allocated.length; i++) {
      prepare.run();
      long allocatedBefore = thread.getCurrentThreadAllocatedBytes();
      long sentBefore = network.bytesSent();
      operation.run();
      allocated[i] = thread.getCurrentThreadAllocatedBytes() - allocatedBefore;
      sent[i] = network.bytesSent() - sentBefore;
    }
    Arrays.sort(allocated);
    Arrays.sort(sent);
    return new Cost(allocated[2], sent[2]);
  }

  private void startPhone() {
    phone.start();
    team(phone).watchSyncState(state -> {});
    assertThat(jobs(phone).countDocuments()).isEqualTo(5);
    passSeconds(5);
  }

  private void setOnline(boolean isOnline) {
    if (isOnline) {
      network.heal();
    } else {
      network.partition(phone);
    }
    phone.pleach().setOnline(isOnline);
    passSeconds(5);
  }

  private void passSeconds(int seconds) {
    network.pass(Duration.ofSeconds(seconds));
  }

  private static Database team(TestDevice device) {
    return device.pleach().findDatabase("team").orElseThrow();
  }

  private static Collection jobs(TestDevice device) {
    return team(device).collection("jobs");
  }
}
