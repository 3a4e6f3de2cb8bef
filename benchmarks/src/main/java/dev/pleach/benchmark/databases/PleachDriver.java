package dev.pleach.benchmark.databases;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operates a private database of Pleach with the default store and transport. */
final class PleachDriver implements Driver {
  private static final String COLLECTION = "people";
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final Pleach pleach;
  private final Database database;
  private final Collection people;
  private List<Document> documents = List.of();

  PleachDriver(Path folder) {
    pleach = open(folder);
    database = pleach.privateDatabase("main");
    people = database.createCollection(COLLECTION);
  }

  private static Pleach open(Path folder) {
    System.setProperty("pleach.listen", "/ip4/127.0.0.1/tcp/0");
    return Pleach.open(folder);
  }

  @Override
  public void prepare(List<Person> input) {
    documents = input.stream().map(person -> Document.parse(person.toJson())).toList();
  }

  @Override
  public void insert(int from, int to) {
    people.insertMany(documents.subList(from, to));
  }

  @Override
  public int read(String id) {
    return age(people.findById(id).orElseThrow());
  }

  @Override
  public void update(String id) {
    people.updateOne(Filter.eq("_id", id), Update.inc("age", 1));
  }

  @Override
  public void createIndex() {
    people.createIndex(Index.ascending("age"));
  }

  @Override
  public int page(int age, int limit) {
    int sum = 0;
    for (Document document : people.find(Filter.eq("age", age)).limit(limit).toList()) {
      sum += age(document);
    }
    return sum;
  }

  @Override
  public void export(Consumer<String> lines) {
    exportAll(people, lines);
  }

  @Override
  public Copy openCopy(Path folder) {
    return new SecondPeer(open(folder), database.members().invite(InviteTerms.of(Role.WRITE)));
  }

  @Override
  public void close() {
    pleach.close();
  }

  private static int age(Document document) {
    return Math.toIntExact(document.int64("age").orElseThrow());
  }

  private static void exportAll(Collection collection, Consumer<String> lines) {
    try (Stream<Document> all = collection.find().stream()) {
      all.forEach(document -> lines.accept(Json.write(document.toValue())));
    }
  }

  private final class SecondPeer implements Copy {
    private final Pleach device;
    private final Invite invite;
    private final Semaphore events = new Semaphore(0);
    private @Nullable Collection received;

    SecondPeer(Pleach device, Invite invite) {
      this.device = device;
      this.invite = invite;
    }

    @Override
    public long sync() {
      Database joined = device.join(invite);
      received = joined.awaitCollection(COLLECTION, TIMEOUT);
      if (!joined.awaitInitialSync(COLLECTION, TIMEOUT)) {
        throw new IllegalStateException("the first sync did not end within " + TIMEOUT);
      }
      return received().estimatedDocumentCount();
    }

    @Override
    public void watch() {
      // Closing the device closes the watch.
      var _ = received().watch(_ -> events.release());
    }

    @Override
    public int edit(String id) throws InterruptedException {
      int before = receivedAge(id);
      update(id);
      while (events.tryAcquire(1, TimeUnit.MINUTES)) {
        int age = receivedAge(id);
        if (age != before) {
          return age;
        }
      }
      throw new IllegalStateException("the edit of " + id + " did not arrive within a minute");
    }

    @Override
    public void export(Consumer<String> lines) {
      exportAll(received(), lines);
    }

    @Override
    public void close() {
      device.close();
    }

    private int receivedAge(String id) {
      return age(received().findById(id).orElseThrow());
    }

    private Collection received() {
      return Objects.requireNonNull(received, "the peer has not synced");
    }
  }
}
