package dev.pleach.test.year;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Coverage;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A field service. The office has all jobs, and each technician subscribes to the technician's own
 * current jobs. A write of a technician returns false if the job has left the phone meanwhile.
 */
final class FieldApp extends App {
  static final String OFFICE = "office";

  enum State {
    OPEN,
    DONE
  }

  record Job(
      String id,
      String customer,
      String technician,
      State state,
      boolean archived,
      List<String> remarks,
      List<Attachment> photos) {}

  record Part(String id, long count) {}

  /** Stores the state in lower case, so that filters and updates need the converter. */
  private static final Mapping<Job> JOBS =
      Mapping.of(Job.class)
          .withConverter(
              State.class,
              String.class,
              state -> state.name().toLowerCase(Locale.ROOT),
              name -> State.valueOf(name.toUpperCase(Locale.ROOT)));

  private final String user;

  // Both fields are null until the collections have arrived.
  private TypedCollection<Job> jobs;
  private TypedCollection<Part> stock;

  FieldApp(Pleach pleach, String user) {
    super(pleach);
    this.user = user;
    pleach.findDatabase("team").ifPresent(this::use);
  }

  void create(Consumer<String> showRecoveryLink, String host, String token) {
    DatabaseOptions options =
        DatabaseOptions.defaults().withMemberName(OFFICE).withRecoveryLink(showRecoveryLink);
    use(pleach.privateDatabase("team", options));
    database().createCollection("jobs");
    database().createCollection("stock");
    database().hostAt(host, token);
  }

  String inviteTechnician(String name) {
    // A crash may have lost the link of an earlier call, whose invite would make the name
    // ambiguous.
    database().members().list().stream()
        .filter(member -> member.name().equals(name) && member.role().isPresent())
        .forEach(member -> database().members().revoke(member.id()));
    return database().members().invite(InviteTerms.of(Role.WRITE).withName(name)).link();
  }

  String invitePhone(String name) {
    return database().members().inviteDevice(name, Optional.of(Duration.ofDays(7))).link();
  }

  void join(String link) {
    List<String> collections = List.of(user.equals(OFFICE) ? "*" : "stock");
    use(pleach.join(Invite.parse(link), user, collections).setName("team"));
  }

  @Override
  boolean openScreens() {
    if (jobs == null
        && hasDatabase()
        && database().collectionNames().containsAll(List.of("jobs", "stock"))) {
      if (user.equals(OFFICE)) {
        database().collection("jobs").createIndex(Index.ascending("technician").then("archived"));
      } else if (database().subscriptions("jobs").list().isEmpty()) {
        Filter mine = Filter.and(Filter.eq("technician", user), Filter.eq("archived", false));
        database().subscriptions("jobs").subscribe("mine", mine);
      }
      stock = database().collection("stock", Part.class);
      jobs = database().collection("jobs").as(JOBS);
    }
    return jobs != null;
  }

  Optional<Job> job(String id) {
    return jobs.findById(id);
  }

  List<Job> openJobs() {
    return jobs.find(
            Filter.and(Filter.eq("technician", user), Filter.nin("state", List.of(State.DONE))))
        .toList();
  }

  long countJobs() {
    return jobs.documents().countDocuments();
  }

  List<String> jobIds() {
    return jobs.find().toList().stream().map(Job::id).toList();
  }

  /** Counts the jobs in the store, including the jobs that queries do not show. */
  CompletionStage<Integer> countStoredJobs() {
    return pleach.replica().documents(database().scope("jobs").scopeId()).thenApply(List::size);
  }

  Coverage coverage() {
    return database().subscriptions("jobs").coverage();
  }

  boolean isScanning() {
    return database().subscriptions("jobs").scanProgress().isPresent();
  }

  long countParts(String id) {
    return stock.findById(id).map(Part::count).orElse(0L);
  }

  void addPart(Part part) {
    stock.insertOne(part);
  }

  void deliver(String part, int count) {
    stock.updateOne(Filter.eq("_id", part), Update.inc("count", count));
  }

  void plan(String id, String customer, String technician) {
    jobs.insertOne(new Job(id, customer, technician, State.OPEN, false, List.of(), List.of()));
  }

  void reassign(String id, String technician) {
    jobs.updateOne(Filter.eq("_id", id), Update.set("technician", technician));
  }

  boolean handOver(String id, String remark, String technician) {
    Update update =
        Update.combine(
            List.of(
                Update.set("technician", technician), Update.pushEach("remarks", List.of(remark))));
    return jobs.updateOne(Filter.eq("_id", id), update).matchedCount() > 0;
  }

  void archive(String id) {
    jobs.updateOne(Filter.eq("_id", id), Update.set("archived", true));
  }

  boolean addPhoto(String id, byte[] photo) {
    Update update = Update.push("photos", storePhoto(photo));
    return jobs.updateOne(Filter.eq("_id", id), update).matchedCount() > 0;
  }

  boolean removePhoto(String id, Photo photo) {
    List<Attachment> stored =
        job(id).stream()
            .flatMap(job -> job.photos().stream())
            .filter(one -> Photo.of(one).equals(photo))
            .toList();
    return jobs.updateOne(Filter.eq("_id", id), Update.pullAll("photos", stored)).matchedCount()
        > 0;
  }

  /** Closes a job, and takes its parts from the stock. */
  boolean finish(String id, String remark, String part, int used) {
    Update done =
        Update.combine(
            List.of(Update.set("state", State.DONE), Update.pushEach("remarks", List.of(remark))));
    AtomicBoolean isPresent = new AtomicBoolean();
    database()
        .runInTransaction(
            transaction -> {
              isPresent.set(
                  transaction
                          .collection("jobs")
                          .as(JOBS)
                          .updateOne(Filter.eq("_id", id), done)
                          .matchedCount()
                      > 0);
              if (isPresent.get()) {
                transaction
                    .collection("stock")
                    .updateOne(Filter.eq("_id", part), Update.inc("count", -used));
              }
            });
    return isPresent.get();
  }
}
