package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Hosting;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.MoveProgress;
import dev.pleach.docdb.MoveResult;
import dev.pleach.docdb.WriteResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Provides two shards, and the user "ann" with a private and a public database on the shard
 * "north". The token of a user is the user's name.
 */
final class MoveScenario implements AutoCloseable {
  static final String USER = "ann";
  static final long QUOTA = 100_000_000;
  private static final int PHOTO_BYTES = 20_000;

  final TestNetwork network;
  final TestDevice north;
  final TestDevice south;
  final TestDevice phone;
  final List<Notes> databases = new ArrayList<>();
  private boolean isWriting;
  private int photoCount;

  MoveScenario(long seed, boolean hasPhotos) {
    network = TestNetwork.of(seed);
    network.setFrameDelay(Duration.ofMillis(5), Duration.ofMillis(25));
    north = shard("north");
    south = shard("south");
    phone = network.device("phone");
    RecoverableDatabase closed = ApiBridge.createRecoverableDatabase(phone.pleach(), "ann");
    Database open = ApiBridge.createDatabase(phone.pleach());
    databases.add(new Notes(closed.database(), closed.recoveryInvite(), hasPhotos));
    databases.add(new Notes(open, open.invite(), hasPhotos));
    network.settle();
  }

  TestDevice shard(String name) {
    HostTerms terms =
        new HostTerms(
            (peer, token) ->
                CompletableFuture.completedFuture(
                    Optional.of(token).filter(user -> !user.equals("wrong"))),
            QUOTA,
            1_000);
    return network
        .device(name, options -> options.keepsAttachments(true))
        .onStart(pleach -> pleach.hostFor(terms));
  }

  static Hosting hosting(TestDevice shard) {
    return shard.pleach().hosting();
  }

  MoveResult move() {
    return move(progress -> {});
  }

  MoveResult move(Consumer<MoveProgress> listener) {
    return hosting(north).move(USER, south.address().text(), USER, listener);
  }

  List<DatabaseId> ids() {
    return databases.stream().map(notes -> notes.id).sorted().toList();
  }

  /** Lets the phone write to each database at an interval, also during blocking calls. */
  void startWriting(Duration interval) {
    isWriting = true;
    databases.forEach(notes -> notes.keepWriting(interval));
    network.pass(Duration.ofMillis(500));
  }

  void stopWriting() {
    isWriting = false;
  }

  /** Turns the phone off permanently. */
  void losePhone() {
    stopWriting();
    phone.crash();
  }

  /** Checks that the phone finds the shard without a call, and that the shard gets every write. */
  void assertPhoneFollowsTo(TestDevice shard) {
    network.pass(Duration.ofMillis(300));
    stopWriting();
    network.settle();
    for (Notes notes : databases) {
      assertThat(notes.database.syncState().isSaved())
          .as("%s", notes.database.syncState())
          .isTrue();
      IntStream.range(0, notes.written).forEach(notes.acknowledged::add);
      notes.savedPhotosBefore = notes.written;
    }
    assertServedBy(shard);
  }

  /** Checks that a new device gets all acknowledged notes and photos from a shard alone. */
  void assertServedBy(TestDevice shard) {
    assertThat(hosting(shard).databasesOf(USER)).isEqualTo(ids());
    network.devices().stream().filter(one -> one != shard).forEach(TestDevice::stop);
    TestDevice spare = network.device("spare");
    for (Notes notes : databases) {
      Invite invite = new Invite(notes.id, List.of(shard.address()));
      Database copy =
          spare.pleach().join(notes.secret.map(invite::withSecret).orElse(invite), "spare");
      network.settle();
      assertThat(copy.collectionState("notes")).isEqualTo(CollectionState.HERE);
      for (int i : notes.acknowledged) {
        assertThat(copy.collection("notes").findById("n" + i)).as("note %d", i).isPresent();
        if (notes.photos.containsKey(i) && i < notes.savedPhotosBefore) {
          assertThat(read(spare, notes.photos.get(i))).hasSize(PHOTO_BYTES);
        }
      }
    }
  }

  private static byte[] read(TestDevice device, Attachment photo) {
    try (InputStream in = device.pleach().attachments().open(photo)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Attachment newPhoto() {
    byte[] content = new byte[PHOTO_BYTES];
    Arrays.fill(content, (byte) ++photoCount);
    try {
      return phone.pleach().attachments().put(new ByteArrayInputStream(content), "image/png");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    network.close();
  }

  /** One database of the phone, whose notes have the ids n0, n1 and so on. */
  final class Notes {
    final Database database;
    final Collection collection;
    final DatabaseId id;
    final Optional<InviteSecret> secret;
    final Map<Integer, Attachment> photos = new HashMap<>();
    int written;

    /** The numbers of the notes that a shard has acknowledged to the phone. */
    final Set<Integer> acknowledged = new TreeSet<>();

    /** A shard has confirmed the photos of the notes before this number. */
    int savedPhotosBefore;

    Notes(Database database, Invite invite, boolean hasPhotos) {
      this.database = database;
      id = database.id();
      secret = invite.secret();
      collection = database.createCollection("notes");
      for (int i = 0; hasPhotos && i < 200; i += 10) {
        photos.put(i, newPhoto());
      }
      while (written < 12) {
        collection.insertOne(nextNote());
      }
      database.hostAt(north.address().text(), USER);
      IntStream.range(0, written).forEach(acknowledged::add);
      savedPhotosBefore = written;
    }

    private Document nextNote() {
      int number = written++;
      return photos.containsKey(number)
          ? Document.of("_id", "n" + number, "photo", photos.get(number))
          : Document.of("_id", "n" + number);
    }

    private void track(int number, WriteResult write) {
      database
          .awaitPeersAsync(write, 1, Duration.ofSeconds(5))
          .thenAccept(
              isAcknowledged -> {
                if (isAcknowledged) {
                  acknowledged.add(number);
                }
              });
      database
          .syncStateAsync()
          .thenAccept(
              state -> {
                if (state.unsentAttachments() == 0) {
                  savedPhotosBefore = Math.max(savedPhotosBefore, number);
                }
              });
    }

    private void keepWriting(Duration interval) {
      if (isWriting) {
        // Thousands of writes during the timeout of a move would only make the test slow.
        if (north.isRunning() && south.isRunning() || written < 100) {
          int number = written;
          var _ = collection.insertOneAsync(nextNote()).thenAccept(write -> track(number, write));
        }
        phone.pleach().replica().scheduler().runAfter(interval, () -> keepWriting(interval));
      }
    }
  }
}
