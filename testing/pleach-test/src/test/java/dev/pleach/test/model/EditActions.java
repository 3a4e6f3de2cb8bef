package dev.pleach.test.model;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.ListExpression;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Transaction;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.replica.Replica;
import dev.pleach.simulator.SeededRandom;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Performs the actions that edit documents. */
final class EditActions {
  /**
   * The first of the CJK characters that writes insert. Each write inserts a different character,
   * so that a text reveals which writes have taken effect.
   */
  private static final int FIRST_CHARACTER = 0x4e00;

  /**
   * The size of the padding. It exceeds one frame, so that an interrupted sync can deliver a part
   * of a transaction.
   */
  static final int PADDING_BYTES = 70_000;

  private static final List<String> OPERATORS =
      List.of(
          "{'$set': {'v': N}}",
          "{'$set': {'v': 'sN'}}",
          "{'$set': {'v': {'k': N}}}",
          "{'$set': {'v.k': N}}",
          "{'$set': {'list': [N, 7]}}",
          "{'$set': {'list.0': N}}",
          "{'$unset': {'v': ''}}",
          "{'$unset': {'list': ''}}",
          "{'$inc': {'v': N}}",
          "{'$inc': {'list.$[]': N}}",
          "{'$mul': {'v': N}}",
          "{'$min': {'v': N}}",
          "{'$max': {'v': N}}",
          "{'$rename': {'v': 'w'}}",
          "{'$rename': {'w': 'v'}}",
          "{'$currentDate': {'w': true}}",
          "{'$setOnInsert': {'w': N}}",
          "{'$push': {'list': N}}",
          "{'$push': {'list': {'$each': [N, 0], '$position': 0, '$slice': 4}}}",
          "{'$push': {'list': {'$each': [N], '$sort': 1}}}",
          "{'$addToSet': {'list': N}}",
          "{'$pull': {'list': N}}",
          "{'$pullAll': {'list': [N, 1]}}",
          "{'$pop': {'list': 1}}",
          "{'$move': {'list': {'$from': 0, '$to': 1}}}");

  private static final List<String> DECIMAL_OPERATORS =
      List.of(
          "{'$set': {'v': N}}",
          "{'$inc': {'v': N}}",
          "{'$mul': {'v': N}}",
          "{'$max': {'v': N}}",
          "{'$push': {'list': N}}",
          "{'$inc': {'list.0': N}}",
          "{'$set': {'list.3': N}}");

  private EditActions() {}

  /** Sets the field that the indexes, schemas and live queries use. */
  static void write(Run run, SeededRandom random) {
    int rank = random.nextInt(6);
    update(run, random, "sets rank " + rank, (write, seen) -> Change.set("rank", rank));
  }

  static void applyOperator(Run run, SeededRandom random) {
    apply(run, random, random.pick(OPERATORS), "" + random.nextInt(4));
  }

  static void applyDecimalOperator(Run run, SeededRandom random) {
    BigDecimal operand = BigDecimal.valueOf(random.nextInt(400) - 100, random.nextInt(3));
    apply(run, random, random.pick(DECIMAL_OPERATORS), "{'$numberDecimal': '" + operand + "'}");
  }

  private static void apply(Run run, SeededRandom random, String template, String operand) {
    String json = template.replace("N", operand).replace('\'', '"');
    update(run, random, "applies " + json, (write, seen) -> Change.parse(json));
  }

  /** Appends to the log with an expression, which must merge like a push. */
  static void applyPipeline(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    Optional<Document> seen = readCurrent(run, peer, location);
    Optional<List<Value>> log = seen.flatMap(document -> document.list("log"));
    if (log.isEmpty()) {
      // A pipeline sets a new list as a whole, which would conflict with concurrent pushes.
      update(run, peer, location, "starts the log", (write, current) -> Change.set("rank", 0));
      return;
    }
    Write write =
        run.model.newWrite(peer, location, seen.orElseThrow().text("last"), BigDecimal.ZERO);
    run.log(peer + " applies a pipeline in " + location + " as " + write.token());
    ListExpression token = Expression.literal(List.of(write.token())).asList();
    Update update =
        Update.pipeline(
            Stage.set("log", Expression.list("log").concat(token)),
            Stage.set("last", Expression.list("log").elementAt(-1)),
            Stage.set("rank", Expression.list("log").size().mod(6)));
    Change plain =
        Change.of("$push", "log", write.token())
            .and(Change.set("last", write.token()))
            .and(Change.set("rank", (log.orElseThrow().size() + 1) % 6));
    commitUpdate(run, peer, write, new Change(update, plain.plain()));
  }

  /** Reads a document, unless a write would apply to a newer state than the device shows. */
  static Optional<Document> readCurrent(Run run, Peer peer, DocumentLocation location) {
    return DocumentView.read(run, peer, location)
        .filter(view -> !run.visibility.isReleasedByWrite(view))
        .flatMap(DocumentView::shown);
  }

  static void editText(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    double position = random.nextDouble();
    boolean replaces = random.chance(0.3) && readCurrent(run, peer, location).isPresent();
    update(
        run,
        peer,
        location,
        replaces ? "replaces a character" : "types a character",
        (write, seen) -> type(run, write, seen, position, replaces));
  }

  /** Types a character at a position between 0 for the start and 1 for the end of the text. */
  static Change type(Run run, Write write, Document seen, double position, boolean replaces) {
    String text = seen.text("text").orElse("");
    int at = (int) (position * (text.length() + 1));
    int deleted = replaces && at < text.length() ? 1 : 0;
    run.model.deleted.put(write, List.of(text.substring(at, at + deleted)));
    return Change.editText("text", at, deleted, newCharacter(run, write));
  }

  /**
   * Types a marked character at the start of the text, and marks or unmarks some following text.
   * Every second write uses a mark that the writes share, and removes that mark from the following
   * text.
   */
  static void typeWithMark(Run run, SeededRandom random) {
    int length = random.nextInt(4);
    update(
        run,
        random,
        "types a marked character",
        (write, seen) -> {
          String character = newCharacter(run, write);
          boolean removes = write.number() % 2 == 0;
          String mark = removes ? Model.SHARED_MARK : "comment:" + write.number();
          run.model.marks.put(write, mark);
          Document marked = Document.of("attributes", Map.of(mark, true));
          List<Document> delta = new ArrayList<>(List.of(marked.with("insert", character)));
          if (length > 0 && length <= seen.text("text").orElse("").length()) {
            delta.add(
                Document.of("attributes", Map.of(mark, removes ? Value.NULL : Value.of(true)))
                    .with("retain", length));
            if (removes) {
              seen.text("text")
                  .orElseThrow()
                  .substring(0, length)
                  .chars()
                  .forEach(one -> run.model.unmarked.add(Character.toString(one)));
            }
          }
          return new Change(
              Update.editText("text", delta), plain -> plain.editText("text", 0, 0, character));
        });
  }

  private static String newCharacter(Run run, Write write) {
    String character = Character.toString(FIRST_CHARACTER + write.number());
    run.model.added.put(write, character);
    return character;
  }

  static void editTree(Run run, SeededRandom random) {
    int kind = random.nextInt(6);
    SeededRandom choice = random.split("nodes");
    Peer peer = run.drawPeer(random);
    update(
        run,
        peer,
        DocumentLocation.draw(random),
        kind < 3 ? "adds a node" : kind < 5 ? "moves a node" : "deletes a node",
        (write, seen) -> {
          List<String> nodes = PlainDocument.of(seen).nodeIds();
          Optional<String> parent =
              nodes.isEmpty() || choice.chance(0.3)
                  ? Optional.empty()
                  : Optional.of(choice.pick(nodes));
          if (kind < 3 || nodes.isEmpty()) {
            return addNode(run, write, parent);
          }
          String id = choice.pick(nodes);
          if (kind < 5) {
            return new Change(
                Update.moveNode("tree", id, placeIn(parent)),
                plain -> plain.addNode(plain.removeNode(id), parent));
          }
          return deleteNode(
              run,
              write,
              id,
              DocumentView.read(run, peer, write.location())
                  .flatMap(view -> view.latest(run))
                  .orElse(seen));
        });
  }

  private static TreePlace placeIn(Optional<String> parent) {
    return parent.map(TreePlace::into).orElse(TreePlace.top());
  }

  static Change addNode(Run run, Write write, Optional<String> parent) {
    String id = "[node " + write.number() + "]";
    run.model.added.put(write, id);
    return new Change(
        Update.addNode("tree", Document.of("_id", id), placeIn(parent)),
        plain -> plain.addNode(Map.of("_id", id), parent));
  }

  static Change deleteNode(Run run, Write write, String id, Document current) {
    run.model.deleted.put(write, PlainDocument.of(current).subtreeIds(id));
    return new Change(Update.unset("tree." + id), plain -> plain.removeNode(id));
  }

  /** Makes a tracked update of a random document on a random device, or inserts the document. */
  static void update(
      Run run,
      SeededRandom random,
      String description,
      BiFunction<Write, Document, Change> change) {
    update(run, run.drawPeer(random), DocumentLocation.draw(random), description, change);
  }

  static void update(
      Run run,
      Peer peer,
      DocumentLocation location,
      String description,
      BiFunction<Write, Document, Change> change) {
    // The user of a subscriber may have read the document just before its eviction.
    Optional<Document> seen =
        peer.read(location)
            .or(
                () ->
                    run.has(Feature.SEQUENTIAL) && peer.find(location.collection()).isPresent()
                        ? run.owner().read(location)
                        : Optional.empty());
    if (seen.isEmpty()) {
      insert(run, peer, location, Document.EMPTY);
      return;
    }
    Write write = track(run, peer, location, nextAmount(run));
    run.log(peer + " " + description + " in " + location + " as " + write.token());
    Change tracked = write.with(change.apply(write, seen.orElseThrow()));
    commitUpdate(
        run,
        peer,
        write,
        run.mayPurge() ? tracked.and(PurgeActions.setSecret(run, write)) : tracked);
  }

  private static void commitUpdate(Run run, Peer peer, Write write, Change change) {
    Collection collection = peer.find(write.location().collection()).orElseThrow();
    run.calls.write(
        peer,
        List.of(Intent.update(write, change)),
        () -> collection.updateOne(write.location().filter(), change.update()));
  }

  private static Write track(Run run, Peer peer, DocumentLocation location, BigDecimal amount) {
    return run.model.newWrite(
        peer, location, peer.read(location).flatMap(seen -> seen.text("last")), amount);
  }

  /** Returns an amount that makes a wrong sum very unlikely to match by accident. */
  private static BigDecimal nextAmount(Run run) {
    int number = run.model.writes.size() + 1;
    return BigDecimal.valueOf(
        (long) number * number * number + 1, run.has(Feature.DECIMALS) ? number % 4 : 0);
  }

  /**
   * Inserts a missing document, and creates its collection again if the device has lost the
   * collection.
   */
  static void insert(Run run, Peer peer, DocumentLocation location, Document fields) {
    boolean isLocal = peer.find(location.collection()).isPresent();
    if (!isLocal && peer.database().collectionNames().contains(location.collection())) {
      return; // The device does not sync the collection.
    }
    Write write = run.model.newWrite(peer, location, Optional.empty(), BigDecimal.ZERO);
    run.log(
        peer
            + (isLocal ? " inserts " : " creates the collection and inserts ")
            + location
            + " as "
            + write.token());
    Document document =
        fields.with("_id", location.id()).with("rank", 0).with(write.field(), write.token());
    Collection collection = peer.createOrRestore(location.collection());
    run.calls.write(
        peer, List.of(Intent.insert(write, document)), () -> collection.insertOne(document));
  }

  static void upsert(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    int rank = random.nextInt(6);
    peer.find(location.collection())
        .ifPresent(
            collection -> {
              Write write = track(run, peer, location, nextAmount(run));
              run.log(peer + " upserts " + location + " as " + write.token());
              Change change = write.with(Change.of("$setOnInsert", "rank", rank));
              run.calls.write(
                  peer,
                  List.of(
                      Intent.upsert(
                          write, Document.of("_id", location.id(), "rank", rank), change)),
                  () ->
                      collection.updateOne(
                          location.filter(), change.update(), UpdateOptions.upsert()));
            });
  }

  /**
   * Reads a document, and writes the document back with one added, one changed and one removed
   * field.
   */
  static void replace(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    int rank = random.nextInt(6);
    readCurrent(run, peer, location)
        .ifPresent(
            seen -> {
              Write write = run.model.newWrite(peer, location, Optional.empty(), BigDecimal.ZERO);
              run.log(peer + " replaces " + location + " as " + write.token());
              run.model.replacements.add(write);
              Document replacement =
                  seen.without("v").with("rank", rank).with(write.field(), write.token());
              Collection collection = peer.find(location.collection()).orElseThrow();
              run.calls.write(
                  peer,
                  List.of(Intent.replace(write, replacement)),
                  () -> collection.replaceOne(location.filter(), replacement));
            });
  }

  static void deleteOrInsert(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    boolean isMany = random.chance(0.3);
    if (peer.read(location).isEmpty()) {
      insert(run, peer, location, Document.EMPTY);
      return;
    }
    delete(run, peer, location, isMany);
  }

  static void delete(Run run, Peer peer, DocumentLocation location, boolean isMany) {
    run.log(peer + " deletes " + location);
    Collection collection = peer.find(location.collection()).orElseThrow();
    run.calls.write(
        peer,
        List.of(Intent.delete(location)),
        () ->
            isMany
                ? collection.deleteMany(location.filter())
                : collection.deleteOne(location.filter()));
  }

  /**
   * Transfers money between the two collections, and makes a tracked update in the same
   * transaction.
   */
  static void transfer(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    int rank = random.nextInt(6);
    // A full host is sent the same bytes every few seconds, which would only cost time.
    boolean isPadded = random.chance(0.4) && !run.has(Feature.HOSTING);
    byte[] padding = new byte[isPadded ? PADDING_BYTES : 0];
    random.fill(padding);
    transfer(run, peer, location, rank, padding);
    Peer receiver = run.drawPeer(random);
    if (random.chance(0.3)
        && !receiver.equals(peer)
        && !run.has(Feature.SEQUENTIAL)
        && syncUntilWaiting(run, peer, receiver)) {
      transfer(run, receiver, DocumentLocation.draw(random), rank, new byte[0]);
    }
  }

  /**
   * Repeats ever longer meetings, and returns true as soon as the receiver has a waiting document.
   */
  private static boolean syncUntilWaiting(Run run, Peer sender, Peer receiver) {
    for (int frames = 6; frames <= 16; frames += 2) {
      NetworkActions.meetInterrupted(run, sender, receiver, frames);
      run.conservation.check();
      if (!run.ask(receiver, Replica::documentsAwaitingTransactions).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  static void transfer(Run run, Peer peer, DocumentLocation location, int rank, byte[] padding) {
    DocumentLocation from = new DocumentLocation(DocumentLocation.JOBS, DocumentLocation.ACCOUNT);
    DocumentLocation to = new DocumentLocation(DocumentLocation.NOTES, DocumentLocation.ACCOUNT);
    boolean upserts = run.has(Feature.UPSERTS);
    if (Stream.of(from, to, location)
        .anyMatch(
            one -> upserts ? peer.find(one.collection()).isEmpty() : peer.read(one).isEmpty())) {
      return;
    }
    BigDecimal amount = nextAmount(run);
    Map<Write, Change> changes = new LinkedHashMap<>();
    changes.put(track(run, peer, from, amount.negate()), Change.set("rank", 0));
    changes.put(track(run, peer, to, amount), Change.set("padding", padding));
    changes.put(track(run, peer, location, amount), Change.set("rank", rank));
    changes.replaceAll(Write::with);
    run.log(
        peer
            + " transfers money and sets rank "
            + rank
            + " in "
            + location
            + " as "
            + changes.keySet().stream().map(Write::token).toList());
    List<Intent> intents = new ArrayList<>();
    changes.forEach(
        (write, change) ->
            intents.add(
                upserts
                    ? Intent.upsert(write, Document.of("_id", write.location().id()), change)
                    : Intent.update(write, change)));
    run.calls.write(
        peer,
        intents,
        () -> peer.database().runInTransaction(tx -> updateAll(tx, changes, upserts)));
  }

  private static void updateAll(
      Transaction transaction, Map<Write, Change> changes, boolean upserts) {
    changes.forEach(
        (write, change) ->
            transaction
                .collection(write.location().collection())
                .updateOne(
                    write.location().filter(),
                    change.update(),
                    upserts ? UpdateOptions.upsert() : UpdateOptions.defaults()));
  }
}
