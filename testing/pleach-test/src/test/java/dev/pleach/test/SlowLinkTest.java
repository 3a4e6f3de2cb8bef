package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the traffic and the delays on slow links, in virtual time. */
class SlowLinkTest {
  private static final int BYTES = 1_000_000;
  private static final double TRAFFIC_MAX = 1.15;
  private static final Duration PAUSE = Duration.ofSeconds(10);

  enum Load {
    PHOTO,
    LARGE_DOCUMENTS,
    SMALL_DOCUMENTS,
    HISTORY,
    BOTH_DIRECTIONS,
    LIVE_WRITES
  }

  /** Two devices that share a collection. */
  private static final class Pair {
    final TestNetwork network;
    final Pleach office;
    final Pleach phone;
    final Invite invite;
    final Collection there;
    final Collection here;
    final List<Problem> problems = new ArrayList<>();
    final Random random = new Random(1);

    Pair(TestNetwork network, int kbit, int roundTripMillis) {
      this.network = network;
      office = network.device("office").pleach();
      phone = network.device("phone").pleach();
      Database database = ApiBridge.createDatabase(office);
      there = database.createCollection("notes");
      there.insertOne(Document.of("_id", "note"));
      invite = database.invite();
      here = phone.join(invite).awaitCollection("notes", Duration.ofMinutes(1));
      network.settle();
      var _ = office.watchProblems(this::record);
      var _ = phone.watchProblems(this::record);
      network.limitBandwidth(kbit * 125L);
      Duration delay = Duration.ofMillis(roundTripMillis / 2);
      network.setFrameDelay(delay, delay);
    }

    private void record(Problem problem) {
      if (problem.kind() == Problem.Kind.RULE_BROKEN
          || problem.kind() == Problem.Kind.EXCHANGE_FAILED) {
        problems.add(problem);
      }
    }

    /** A stalling peer is not reported as a problem, so the offenders are checked too. */
    void assertNoFault() {
      assertThat(problems).isEmpty();
      assertThat(network.await(office.replica().status()).offenders()).isEmpty();
      assertThat(network.await(phone.replica().status()).offenders()).isEmpty();
    }

    byte[] bytes(int length) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      return bytes;
    }

    Attachment putPhoto() throws IOException {
      Attachment photo =
          office.attachments().put(new ByteArrayInputStream(bytes(BYTES)), "image/jpeg");
      there.insertOne(Document.of("photo", photo));
      return photo;
    }

    void insert(Collection collection, int count, int length) {
      for (int i = 0; i < count; i++) {
        collection.insertOne(Document.of("body", bytes(length)));
      }
    }

    /** Starts a transfer, and returns the condition of its end. */
    BooleanSupplier start(Load load, int total) throws IOException {
      if (load == Load.PHOTO) {
        CompletableFuture<?> fetch =
            phone.attachments().fetchAsync(putPhoto()).toCompletableFuture();
        return () -> fetch.isDone() && !fetch.isCompletedExceptionally();
      }
      if (load != Load.LIVE_WRITES) {
        network.disconnectAll();
      }
      switch (load) {
        case LARGE_DOCUMENTS -> insert(there, total / 100_000, 100_000);
        case SMALL_DOCUMENTS -> insert(there, total / 5_000, 5_000);
        case HISTORY -> {
          for (int i = 0; i < total / 20_000; i++) {
            there.updateOne(Filter.all(), Update.set("body", bytes(20_000)));
          }
        }
        default -> {
          for (int i = 0; i < total / 100_000; i++) {
            insert(there, 4, 20_000);
            insert(here, 1, 20_000);
            network.pass(Duration.ofMillis(300));
          }
        }
      }
      long count =
          load == Load.BOTH_DIRECTIONS || load == Load.LIVE_WRITES
              ? 1 + total / 20_000
              : there.countDocuments();
      network.heal();
      return () ->
          here.countDocuments() == count
              && there.countDocuments() == count
              && here.findById("note").equals(there.findById("note"));
    }

    /**
     * Returns the traffic as a multiple of the content. The link pauses after 1, 3, 9, … seconds of
     * operation.
     */
    double measure(Load load, int total) throws IOException {
      long before = network.bytesSent();
      BooleanSupplier isDone = start(load, total);
      for (int second = 0, nextPause = 1; !isDone.getAsBoolean(); second++) {
        assertThat(second).as("seconds").isLessThan(total / 3_000);
        if (second == nextPause) {
          nextPause *= 3;
          network.pauseConnections(PAUSE);
          network.pass(PAUSE);
        }
        network.pass(Duration.ofSeconds(1));
      }
      network.settle();
      assertNoFault();
      return (network.bytesSent() - before) / (double) total;
    }
  }

  private static void assertTraffic(Load load, int total, int kbit, int roundTripMillis) {
    TestNetwork.run(
        1,
        network -> {
          double traffic = new Pair(network, kbit, roundTripMillis).measure(load, total);
          System.out.printf(
              "%s, %d bytes, %d kbit/s, %d ms: %.3f%n",
              load, total, kbit, roundTripMillis, traffic);
          assertThat(traffic).isLessThan(TRAFFIC_MAX);
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"PHOTO", "HISTORY"})
  @Tag("long")
  void transfer_slowLinkWithPauses_sendsEachByteOnce(Load load) {
    assertTraffic(load, BYTES, 100, 300);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void transfer_anyBandwidthAndDelay_sendsEachByteOnce(Load load) {
    for (int kbit : List.of(32, 500, 10_000)) {
      assertTraffic(load, BYTES, kbit, kbit == 500 ? 20 : 1_000);
    }
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"LARGE_DOCUMENTS", "HISTORY", "BOTH_DIRECTIONS", "LIVE_WRITES"})
  @Tag("extended")
  void transfer_moreThanTheCredit_sendsEachByteOnce(Load load) {
    assertTraffic(load, 4 * BYTES, 32, 1_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 1_000})
  @Tag("long")
  void write_duringPhoto_arrivesWithinTenSeconds(int roundTripMillis) {
    TestNetwork.run(
        1,
        network -> {
          Pair pair = new Pair(network, 100, roundTripMillis);
          Duration start = network.elapsed();
          BooleanSupplier isDone = pair.start(Load.PHOTO, BYTES);
          int longest = 0;
          for (int i = 0; !isDone.getAsBoolean(); i++) {
            assertThat(i).isLessThan(100);
            pair.there.insertOne(Document.of("_id", "write" + i));
            for (int millis = 100; pair.here.findById("write" + i).isEmpty(); millis += 100) {
              assertThat(millis).isLessThan(10_000);
              longest = Math.max(longest, millis);
              network.pass(Duration.ofMillis(100));
            }
          }
          System.out.printf(
              "slowest write: %d ms, photo: %d s%n",
              longest, network.elapsed().minus(start).toSeconds());
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void download_interrupted_repeatsAtMostOneChunk(boolean usesStream) {
    TestNetwork.run(
        1,
        network -> {
          Pair pair = new Pair(network, 100, 100);
          Attachment photo = pair.putPhoto();
          TestNetwork.Test download =
              any -> {
                if (usesStream) {
                  try (InputStream in = pair.phone.attachments().open(photo)) {
                    assertThat(in.readAllBytes()).hasSize(BYTES);
                  }
                } else {
                  network.await(pair.phone.attachments().fetchAsync(photo));
                }
              };
          long before = network.bytesSent();
          network.environment().timeline().after(Duration.ofSeconds(56), network::disconnectAll);
          assertThatThrownBy(() -> download.run(network))
              .hasStackTraceContaining("none of the connected peers");

          network.heal();
          network.settle();
          download.run(network);

          System.out.printf("interrupted photo: %d bytes%n", network.bytesSent() - before);
          assertThat(network.bytesSent() - before).isLessThan(BYTES + 80_000);
        });
  }

  /**
   * The headers and signatures of short documents outweigh their content, so the reference is a
   * fast link.
   */
  @Tag("long")
  @Test
  @Tag("extended")
  void transfer_shortDocuments_costsLittleMoreThanOnAFastLink() {
    double traffic = bytesOfShortDocuments(32) / (double) bytesOfShortDocuments(1_000_000);
    System.out.printf("short documents: %.3f%n", traffic);
    assertThat(traffic).isLessThan(TRAFFIC_MAX);
  }

  private static long bytesOfShortDocuments(int kbit) {
    try (TestNetwork network = TestNetwork.of(1)) {
      Pair pair = new Pair(network, kbit, 100);
      network.disconnectAll();
      pair.insert(pair.there, 1_000, 50);
      long before = network.bytesSent();
      network.heal();
      network.assertConverged();
      return network.bytesSent() - before;
    }
  }

  @Test
  void fetch_slowPeerHasThePhotoAndAnotherPeerLacksIt_completes() {
    TestNetwork.run(
        1,
        network -> {
          Pair pair = new Pair(network, 12, 100);
          network.device("bystander").pleach().join(pair.invite, "other", List.of("none"));
          network.settle();
          long before = network.bytesSent();

          network.await(pair.phone.attachments().fetchAsync(pair.putPhoto()));

          pair.assertNoFault();
          assertThat((double) network.bytesSent() - before).isLessThan(TRAFFIC_MAX * BYTES);
        });
  }

  @Test
  void fetch_answerWaitsMinutesBehindDocuments_returnsToTheSlowPeer() {
    TestNetwork.run(
        1,
        network -> {
          Pair pair = new Pair(network, 32, 100);
          network.device("bystander").pleach().join(pair.invite, "other", List.of("none"));
          Attachment photo = pair.putPhoto();
          network.settle();
          pair.insert(pair.there, 25, 20_000);
          long before = network.bytesSent();

          network.await(pair.phone.attachments().fetchAsync(photo));

          pair.assertNoFault();
          assertThat((double) network.bytesSent() - before).isLessThan(TRAFFIC_MAX * 1.5 * BYTES);
        });
  }

  @Test
  void exchange_opensDirectlyAfterAPush_doesNotRequestThePushedBlocks() {
    TestNetwork.run(
        1,
        network -> {
          Pair pair = new Pair(network, 100, 100);
          network.limitBandwidth(Long.MAX_VALUE);
          long before = network.bytesSent();
          network.pauseConnections(PAUSE); // All frames then arrive together.
          pair.there.updateOne(Filter.all(), Update.set("pushed", pair.bytes(60_000)));
          pair.there.updateOne(Filter.all(), Update.set("tooLongToPush", pair.bytes(70_000)));

          network.assertConverged();

          assertThat((double) network.bytesSent() - before).isLessThan(TRAFFIC_MAX * 130_000);
        });
  }
}
