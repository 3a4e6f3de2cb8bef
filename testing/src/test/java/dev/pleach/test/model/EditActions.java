package dev.pleach.test.model;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.Expression;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.ListExpression;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WriteResult;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.test.NetworkInspector;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
  private static final int PADDING_BYTES = 70_000;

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

  static Document newDocument(DocumentLocation location) {
    return Document.of("_id", location.id(), "inserted", true, "rank", 0);
  }

  /** Sets the field that the indexes, schemas and live queries use. */
  static void write(Run run, SeededRandom random) {
    int rank = random.nextInt(6);
    update(run, random, "sets rank " + rank, (write, seen) -> Update.set("rank", rank));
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
    update(run, random, "applies " + json, (write, seen) -> Update.parse(Document.parse(json)));
  }

  /** Appends to the log with an expression, which must merge like a push. */
  static void applyPipeline(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    Optional<Document> seen = peer.read(location);
    if (seen.flatMap(document -> document.list("log")).isEmpty()) {
      // A pipeline sets a new list as a whole, which would conflict with concurrent pushes.
      update(run, peer, location, "starts the log", (write, current) -> Update.set("rank", 0));
      return;
    }
    Write write = track(run, peer, location, seen.orElseThrow(), Write.NO_AMOUNT);
    run.log(peer + " applies a pipeline in " + location + " as " + write.token());
    ListExpression token = Expression.literal(List.of(write.token())).asList();
    Update update =
        Update.pipeline(
            Stage.set("log", Expression.list("log").concat(token)),
            Stage.set("last", Expression.list("log").elementAt(-1)),
            Stage.set("rank", Expression.list("log").size().mod(6)));
    commitUpdate(run, peer, write, update);
  }

  static void editText(Run run, SeededRandom random) {
    double position = random.nextDouble();
    boolean replaces = random.chance(0.3);
    update(
        run,
        random,
        replaces ? "replaces a character" : "types a character",
        (write, seen) -> {
          String text = seen.text("text").orElse("");
          int at = (int) (position * (text.length() + 1));
          int deleted = replaces && at < text.length() ? 1 : 0;
          String character = Character.toString(FIRST_CHARACTER + write.number());
          run.model.added.put(write, character);
          run.model.deletedCharacters.put(write, text.substring(at, at + deleted));
          return Update.editText("text", at, deleted, character);
        });
  }

  static void editTree(Run run, SeededRandom random) {
    int kind = random.nextInt(6);
    SeededRandom choice = random.split("nodes");
    update(
        run,
        random,
        kind < 3 ? "adds a node" : kind < 5 ? "moves a node" : "deletes a node",
        (write, seen) -> {
          List<String> nodes = nodeIds(seen.list("tree").orElse(List.of()));
          TreePlace target =
              nodes.isEmpty() || choice.chance(0.3)
                  ? TreePlace.top()
                  : TreePlace.into(choice.pick(nodes));
          if (kind < 3 || nodes.isEmpty()) {
            String id = "[node " + write.number() + "]";
            run.model.added.put(write, id);
            return Update.addNode("tree", Document.of("_id", id), target);
          }
          if (kind < 5) {
            return Update.moveNode("tree", choice.pick(nodes), target);
          }
          run.model.prunedTrees.add(write.location());
          return Update.unset("tree." + choice.pick(nodes));
        });
  }

  private static List<String> nodeIds(List<Value> nodes) {
    List<String> ids = new ArrayList<>();
    for (Value value : nodes) {
      Document node = Document.of(((Value.MapValue) value).entries());
      ids.add(node.text("_id").orElseThrow());
      ids.addAll(nodeIds(node.list("children").orElse(List.of())));
    }
    return ids;
  }

  /** Makes a tracked update of a random document on a random device, or inserts the document. */
  static void update(
      Run run,
      SeededRandom random,
      String description,
      BiFunction<Write, Document, Update> change) {
    update(run, run.drawPeer(random), DocumentLocation.draw(random), description, change);
  }

  static void update(
      Run run,
      Peer peer,
      DocumentLocation location,
      String description,
      BiFunction<Write, Document, Update> change) {
    Optional<Document> seen = peer.read(location);
    if (seen.isEmpty()) {
      insert(run, peer, location);
      return;
    }
    Write write = track(run, peer, location, seen.orElseThrow());
    run.log(peer + " " + description + " in " + location + " as " + write.token());
    Update tracked = write.with(change.apply(write, seen.orElseThrow()));
    Update update =
        run.mayPurge() ? Update.combine(tracked, PurgeActions.setSecret(run, write)) : tracked;
    commitUpdate(run, peer, write, update);
  }

  private static void commitUpdate(Run run, Peer peer, Write write, Update update) {
    DocumentLocation location = write.location();
    Collection collection = peer.find(location.collection()).orElseThrow();
    commit(
        run,
        write,
        () -> {
          UpdateResult result = collection.updateOne(location.filter(), update);
          run.model.revertible.put(write, result.commits());
          return result.matchedCount() == 1;
        });
  }

  private static Write track(Run run, Peer peer, DocumentLocation location, Document seen) {
    int scale = run.has(Feature.DECIMALS) ? (run.model.writes.size() + 1) % 4 : 0;
    return track(run, peer, location, seen, scale);
  }

  private static Write track(
      Run run, Peer peer, DocumentLocation location, Document seen, int scale) {
    Write write =
        new Write(
            run.model.writes.size() + 1,
            peer.name(),
            location,
            peer.database().scope(location.collection()).scopeId(),
            peer.find(location.collection()).orElseThrow().documentId(location.id()),
            seen.text("last"),
            scale);
    run.model.writes.put(write.token(), write);
    return write;
  }

  private static void commit(Run run, Write write, BooleanSupplier call) {
    try {
      (call.getAsBoolean() ? run.model.writesOn(write.author()) : run.model.refused).add(write);
    } catch (RuntimeException e) {
      if (Run.isRefusal(e)) {
        run.model.refused.add(write);
      }
      throw e;
    }
  }

  /**
   * Inserts a missing document, and creates its collection again if the device has lost the
   * collection.
   */
  private static void insert(Run run, Peer peer, DocumentLocation location) {
    boolean isLocal = peer.find(location.collection()).isPresent();
    if (!isLocal && peer.database().collectionNames().contains(location.collection())) {
      return; // The device does not sync the collection.
    }
    run.log(peer + (isLocal ? " inserts " : " creates the collection and inserts ") + location);
    run.model.recreated.add(location);
    try {
      peer.database().createCollection(location.collection()).insertOne(newDocument(location));
    } catch (DuplicateIdException e) {
      run.logResult("the document exists");
    }
  }

  static void deleteOrInsert(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    DocumentLocation location = DocumentLocation.draw(random);
    if (peer.read(location).isEmpty()) {
      insert(run, peer, location);
      return;
    }
    run.log(peer + " deletes " + location);
    run.model.recreated.add(location);
    run.model.deleters.computeIfAbsent(location, any -> new HashSet<>()).add(peer.name());
    try {
      peer.find(location.collection())
          .orElseThrow()
          .findOneAndDelete(location.filter(), Sort.ascending("_id"))
          .ifPresent(document -> run.model.deletedWrites.addAll(run.model.writesIn(document)));
      run.model.deletedWrites.addAll(revokedWritesBeforeDelete(run, peer, location));
      run.model.removed.addAll(run.model.deletedWrites);
    } catch (RuntimeException e) {
      if (!Run.isRefusal(e)) {
        run.model.removeAll(location);
      }
      throw e;
    }
  }

  /**
   * Returns the revoked writes in the causal past of the delete that a device has just made. The
   * delete removes these writes too, although they were not visible.
   */
  private static List<Write> revokedWritesBeforeDelete(
      Run run, Peer peer, DocumentLocation location) {
    Optional<TwinChecks.Copy> found =
        run.model.demoted.isEmpty() ? Optional.empty() : run.twin.copy(peer, location, any -> true);
    if (found.isEmpty()) {
      return List.of();
    }
    TwinChecks.Copy copy = found.orElseThrow();
    List<Cid> ownBlocks =
        copy.history().stream()
            .filter(block -> block.author().equals(NetworkInspector.author(peer.device)))
            .map(Block::cid)
            .toList();
    String revoked =
        PurgeChecks.ancestors(copy.history(), ownBlocks).stream()
            .filter(block -> copy.hidden().contains(block.cid()))
            .map(PurgeChecks::textOf)
            .collect(Collectors.joining(" "));
    return run.model.writes.values().stream()
        .filter(write -> revoked.contains(write.token()))
        .toList();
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
    Optional<Document> seen = peer.read(location);
    if (seen.isEmpty()
        || DocumentLocation.COLLECTIONS.stream()
            .anyMatch(
                name ->
                    peer.read(new DocumentLocation(name, DocumentLocation.ACCOUNT)).isEmpty())) {
      return;
    }
    Write write = track(run, peer, location, seen.orElseThrow());
    run.log(
        peer
            + " transfers money and sets rank "
            + rank
            + " in "
            + location
            + " as "
            + write.token());
    run.model.transactional.add(write);
    Filter account = Filter.eq("_id", DocumentLocation.ACCOUNT);
    Update credit = Update.combine(write.increment("balance", 1), Update.set("padding", padding));
    boolean[] matched = {false};
    commit(
        run,
        write,
        () -> {
          WriteResult result =
              peer.database()
                  .runInTransaction(
                      tx -> {
                        tx.collection(DocumentLocation.JOBS)
                            .updateOne(account, write.increment("balance", -1));
                        tx.collection(DocumentLocation.NOTES).updateOne(account, credit);
                        Update update = write.with(Update.set("rank", rank));
                        Collection collection = tx.collection(location.collection());
                        matched[0] =
                            collection.updateOne(location.filter(), update).matchedCount() == 1;
                      });
          run.model.revertible.put(write, result.commits());
          return matched[0];
        });
  }

  static void undoOrRedo(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    boolean isUndo = random.chance(0.7);
    if (peer.undo.isEmpty()) {
      return;
    }
    UndoManager manager = peer.undo.orElseThrow();
    run.log(peer + (isUndo ? " undoes" : " redoes"));
    runUndo(run, peer, () -> isUndo ? manager.undo() : manager.redo());
  }

  /**
   * Reverts a write twice on one device. Concurrent reverts or undos on two devices would both
   * count.
   */
  static void revert(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    List<Write> writes =
        run.model.revertible.keySet().stream()
            .filter(one -> !run.has(Feature.UNDO) || one.author().equals(peer.name()))
            .toList();
    if (writes.isEmpty()) {
      return;
    }
    Write write = random.pick(writes);
    List<Cid> commits = run.model.revertible.remove(write);
    run.log(peer + " reverts " + write.token());
    runUndo(
        run,
        peer,
        () -> {
          try {
            return peer.database().revert(commits).outcome()
                + ", "
                + peer.database().revert(commits).outcome();
          } catch (IllegalArgumentException e) {
            if (!e.getMessage().matches(".*(not in this database|were purged).*")) {
              throw e;
            }
            return "refused";
          }
        });
  }

  private static void runUndo(Run run, Peer peer, Supplier<Object> call) {
    List<Optional<Document>> before = DocumentLocation.ALL.stream().map(peer::read).toList();
    try {
      run.logResult(String.valueOf(call.get()));
      for (int i = 0; i < before.size(); i++) {
        recordUndo(
            run.model,
            DocumentLocation.ALL.get(i),
            before.get(i),
            peer.read(DocumentLocation.ALL.get(i)));
      }
    } catch (RuntimeException e) {
      if (!Run.isRefusal(e)) {
        DocumentLocation.ALL.forEach(run.model::removeAll);
        run.model.undone.addAll(DocumentLocation.ALL);
        run.model.recreatedByUndo.addAll(DocumentLocation.ALL);
      }
      throw e;
    }
  }

  private static void recordUndo(
      Model model, DocumentLocation location, Optional<Document> before, Optional<Document> after) {
    if (before.equals(after)) {
      return;
    }
    model.undone.add(location);
    Optional<Attachment> photo = after.flatMap(one -> one.attachment("photo"));
    if (!photo.equals(before.flatMap(one -> one.attachment("photo")))) {
      photo.ifPresent(model.attachmentExpiry::onRestored);
    }
    // A redo leaves the log deleted if another device has removed the log by undoing its first
    // entry.
    boolean lacksLog =
        Stream.concat(before.stream(), after.stream()).allMatch(one -> one.get("log").isEmpty());
    if (before.isPresent() != after.isPresent() || lacksLog) {
      model.recreatedByUndo.add(location);
    }
    List<Write> retained = after.map(model::writesIn).orElse(List.of());
    before.map(model::writesIn).orElse(List.of()).stream()
        .filter(write -> !retained.contains(write))
        .forEach(model.undoneWrites::add);
    model.removed.addAll(model.undoneWrites);
  }
}
