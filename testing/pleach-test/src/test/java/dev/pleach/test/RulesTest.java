package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteRule;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests stored rules, and the comparison of write rules. */
@Tag("long")
class RulesTest {
  private static final CollectionRules PRICE = CollectionRules.NONE.withField("price", Role.ADMIN);
  private static final CollectionRules CREATOR = CollectionRules.NONE.withCreatorOnly();
  private static final Document ORDER = Document.of("_id", "a", "price", 200);
  private static final Filter A = Filter.eq("_id", "a");

  private final TestNetwork network = TestNetwork.of(1);
  private Optional<WriteRule> writeRule = Optional.empty();
  private TestDevice owner;
  private DatabaseId id;

  @AfterEach
  void close() {
    network.close();
  }

  private TestDevice newDevice(String name) {
    return network.device(name, options -> writeRule.ifPresent(options::rule));
  }

  private void create(CollectionRules rules) {
    owner = newDevice("owner");
    id = ApiBridge.createPrivateDatabaseWithKeyPerCollection(owner.pleach(), "owner").id();
    database(owner).createCollection("orders").insertOne(ORDER);
    database(owner).setRules("orders", rules);
  }

  private TestDevice join(String name, Role role, String... collections) {
    TestDevice device = newDevice(name);
    device
        .pleach()
        .join(
            database(owner)
                .members()
                .invite(InviteTerms.of(role).withName(name).withCollections(List.of(collections))));
    network.settle();
    return device;
  }

  private Database database(TestDevice device) {
    return device.pleach().database(id);
  }

  private Collection orders(TestDevice device) {
    return database(device).collection("orders");
  }

  private String ownId(TestDevice device) {
    return database(device).members().self().orElseThrow().id() + ":1";
  }

  private void demote(String member) {
    database(owner).members().grant(member, Role.WRITE, List.of());
  }

  private void assertAllShow(Document... documents) {
    network.heal();
    network.settle();
    network.devices().stream()
        .filter(one -> !one.name().equals("host"))
        .forEach(
            one ->
                assertThat(orders(one).find().toList())
                    .as(one.name())
                    .containsExactlyInAnyOrder(documents));
  }

  private static void assertRefused(String reason, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void setRules_byAdmin_reachesReadersAndStaysEncrypted() {
    create(CollectionRules.NONE);
    Database database = database(owner);
    database.createCollection("comments");
    database.setRules("comments", CollectionRules.NONE.withCreatorOnly());
    database.setRules("orders", CollectionRules.NONE.withField("price", Role.ADMIN));
    TestDevice writer = join("writer", Role.WRITE);

    assertThat(database(writer).rules("comments")).isEqualTo(CREATOR);
    assertThat(database(join("reader", Role.READ, "orders")).rules("orders")).isEqualTo(PRICE);
    assertThat(join("relay", Role.RELAY).diskContains("price")).isFalse();
    assertRefused("admin", () -> database(writer).setRules("orders", CollectionRules.NONE));
    assertThatThrownBy(() -> database.setRules("order", PRICE))
        .isInstanceOf(UnknownCollectionException.class);
  }

  @Test
  void fromValue_invalidRules_areRejected() {
    for (String json :
        List.of(
            "{'creatoronly': true}",
            "{'insertOnly': 1}",
            "{'fields': []}",
            "{'fields': {'a': 'write'}}",
            "{'fields': {'a.b': 'admin'}}",
            "{'fields': {'" + "x".repeat(CollectionRules.FIELD_CHARS_MAX + 1) + "': 'admin'}}")) {
      Value value = Document.parse(json.replace('\'', '"')).toValue();
      assertThatThrownBy(() -> CollectionRules.fromValue(value))
          .isInstanceOf(IllegalArgumentException.class);
    }
    Map<String, Role> tooMany =
        IntStream.rangeClosed(0, CollectionRules.FIELDS_MAX)
            .boxed()
            .collect(Collectors.toMap(i -> "f" + i, i -> Role.ADMIN));
    assertThatThrownBy(() -> new CollectionRules(false, false, tooMany))
        .hasMessageContaining("at most");
  }

  @Test
  void fieldRule_writer_changesOnlyOtherFields() {
    create(PRICE);
    TestDevice writer = join("writer", Role.WRITE);
    Collection orders = orders(writer);

    assertRefused("'price'", () -> orders.updateOne(A, Update.inc("price", 1)));
    assertRefused("'price'", () -> orders.replaceOne(A, Document.of("state", "done")));
    assertRefused("'price'", () -> orders.insertOne(Document.of("price", List.of(1))));
    assertRefused("deleting", () -> orders.deleteOne(A));
    assertRefused("drop", () -> database(writer).dropCollectionEverywhere("orders"));
    assertRefused(
        "'price'",
        () ->
            database(writer)
                .runInTransaction(
                    transaction -> {
                      transaction.collection("orders").insertOne(Document.of("_id", "b"));
                      transaction.collection("orders").updateOne(A, Update.set("price", 1));
                    }));
    orders.replaceOne(A, ORDER.with("state", "done"));
    assertAllShow(ORDER.with("state", "done"));
  }

  @Test
  void creatorOnly_otherWriter_cannotTakeTheDocument() {
    create(CREATOR);
    TestDevice ann = join("ann", Role.WRITE);
    TestDevice bob = join("bob", Role.WRITE);
    ann.restart();
    orders(ann).insertOne(Document.of("n", 1));
    Document own = orders(ann).find(Filter.eq("n", 1)).toList().get(0);
    Filter byId = Filter.eq("_id", own.id().orElseThrow());
    UndoManager undo = database(ann).undoManager();
    orders(ann).deleteOne(byId);
    network.settle();
    assertRefused("creator", () -> orders(bob).insertOne(own));
    undo.undo();
    assertAllShow(ORDER, own);
    assertRefused("creator", () -> orders(bob).updateOne(byId, Update.set("n", 2)));
    assertRefused("creator", () -> orders(bob).deleteOne(byId));

    orders(owner).erase(byId);
    network.settle();
    orders(ann).insertOne(own);
    orders(ann).updateOne(byId, Update.set("n", 3));
    network.settle();
    orders(owner).purgeHistory(byId);
    join("late", Role.READ, "orders");
    assertAllShow(ORDER, own.with("n", 3));
  }

  @Test
  void insertOnly_writer_insertsEachIdOnce() {
    create(CollectionRules.NONE.withInsertOnly());
    TestDevice ann = join("ann", Role.WRITE);
    Document own = Document.of("_id", ownId(ann));
    UndoManager undo = database(ann).undoManager();
    orders(ann).insertOne(own);

    assertRefused("insert-only", () -> orders(ann).updateOne(own, Update.set("n", 1)));
    assertRefused("insert-only", undo::undo);
    assertAllShow(ORDER, own);
    orders(owner).deleteOne(own);
    network.settle();
    assertRefused("insert-only", () -> orders(ann).insertOne(own));
  }

  @Test
  void setRules_concurrentWrite_keepsItsEffectButCannotBeUndone() {
    create(CollectionRules.NONE);
    TestDevice writer = join("writer", Role.WRITE);
    UndoManager undo = database(writer).undoManager();
    network.partition(writer);
    database(owner).setRules("orders", PRICE);
    orders(writer).updateOne(A, Update.inc("price", 1));

    assertAllShow(ORDER.with("price", 201));
    assertRefused("'price'", undo::undo);
    database(owner).setRules("orders", CollectionRules.NONE);
    network.settle();
    undo.undo();
    assertAllShow(ORDER);
  }

  /** A return to earlier files has the same effect as a program that ignores the later log. */
  @Test
  void setRules_writerReturnsToAStateWithoutTheRule_bindsTheWriter() {
    create(CollectionRules.NONE);
    TestDevice bob = join("bob", Role.WRITE);
    DeviceSnapshot withoutRule = bob.snapshot();
    database(owner).setRules("orders", PRICE);
    network.settle();
    assertRefused("price", () -> orders(bob).updateOne(A, Update.set("price", 1)));
    network.pass(Duration.ofHours(1));

    network.partition(bob);
    bob.restore(withoutRule);
    orders(bob).updateOne(A, Update.set("price", 1));

    database(bob).dropCollectionEverywhere("orders");
    assertAllShow(ORDER);

    // The listing of a further change contains the forbidden write.
    database(owner).setRules("orders", CREATOR);
    network.pass(Duration.ofMinutes(1));
    assertAllShow(ORDER);

    // A write that has once been allowed stays.
    database(owner).setRules("orders", CollectionRules.NONE);
    database(owner).setRules("orders", PRICE);
    database(owner).restoreCollection("orders");
    network.pass(Duration.ofMinutes(1));
    assertAllShow(ORDER.with("price", 1));
  }

  @Test
  void setRules_offlineWriteThatTheRuleAllows_survivesAStricterRule() {
    create(CollectionRules.NONE);
    join("host", Role.RELAY);
    TestDevice bob = join("bob", Role.WRITE);
    network.partition(bob);
    database(owner).setRules("orders", PRICE);
    network.pass(Duration.ofMinutes(1));
    orders(bob).updateOne(A, Update.set("note", "late"));
    assertAllShow(ORDER.with("note", "late"));

    database(owner).setRules("orders", PRICE.withField("note", Role.ADMIN));
    network.pass(Duration.ofMinutes(1));

    assertAllShow(ORDER.with("note", "late"));
  }

  @Test
  void setRules_onAnOutdatedDevice_keepsTheWritesThatAHostHas() {
    create(CollectionRules.NONE);
    TestDevice host = join("host", Role.RELAY);
    TestDevice bob = join("bob", Role.WRITE);
    network.partition(owner);
    orders(bob).updateOne(A, Update.set("price", 1));
    network.settle();

    database(owner).setRules("orders", PRICE);
    network.pass(Duration.ofMinutes(2));
    network.heal();
    network.partition(owner, host);
    network.settle();

    assertThat(orders(owner).findById("a")).contains(ORDER.with("price", 1));
  }

  @Test
  void setRules_ruleIsRemovedAgain_bindsNoLaterOfflineWrite() {
    create(CollectionRules.NONE);
    join("host", Role.RELAY);
    TestDevice bob = join("bob", Role.WRITE);
    network.partition(bob);
    database(owner).setRules("orders", PRICE);
    network.pass(Duration.ofMinutes(1));
    database(owner).setRules("orders", CollectionRules.NONE);

    orders(bob).updateOne(A, Update.set("price", 1));

    assertAllShow(ORDER.with("price", 1));
  }

  @Test
  void setRules_forbidsOnePartOfAnOfflineTransaction_doesNotSplitTheTransaction() {
    create(CollectionRules.NONE);
    TestDevice bob = join("bob", Role.WRITE);
    network.partition(bob);
    Document refund = Document.of("_id", "refund", "amount", 40);
    database(bob)
        .runInTransaction(
            transaction -> {
              transaction.collection("orders").updateOne(A, Update.inc("price", -40));
              transaction.collection("orders").insertOne(refund);
            });

    database(owner).setRules("orders", PRICE);

    assertAllShow(ORDER.with("price", 160), refund);
  }

  @Test
  void setRules_transactionArrivesAfterTheListing_isReportedAndCanBeAccepted() {
    create(CollectionRules.NONE);
    join("host", Role.RELAY);
    TestDevice bob = join("bob", Role.WRITE);
    Set<Problem.Kind> ofOwner = watchProblemKinds(owner);
    Set<Problem.Kind> ofBob = watchProblemKinds(bob);
    network.partition(bob);
    database(owner).setRules("orders", PRICE);
    network.pass(Duration.ofMinutes(1));
    Document refund = Document.of("_id", "refund", "amount", 40);

    database(bob)
        .runInTransaction(
            transaction -> {
              transaction.collection("orders").updateOne(A, Update.inc("price", -40));
              transaction.collection("orders").insertOne(refund);
            });

    assertAllShow(ORDER, refund);
    assertThat(ofOwner).contains(Problem.Kind.MEMBER_WRITES_REVOKED);
    assertThat(ofBob).contains(Problem.Kind.WRITES_UNCOUNTED);
    assertThat(database(bob).syncState().isSaved()).isTrue();
    database(owner).members().acceptWrites("bob");
    assertAllShow(ORDER.with("price", 160), refund);
  }

  private static Set<Problem.Kind> watchProblemKinds(TestDevice device) {
    Set<Problem.Kind> kinds = new HashSet<>();
    device.pleach().watchProblems(problem -> kinds.add(problem.kind()));
    return kinds;
  }

  @Test
  void demotedAdmin_removesTheRulesOffline_bypassesNothing() {
    create(PRICE.withCreatorOnly());
    TestDevice admin = join("admin", Role.ADMIN);
    TestDevice writer = join("writer", Role.WRITE);
    network.partition(owner);
    demote("admin");
    database(admin).setRules("orders", CollectionRules.NONE);
    orders(admin).updateOne(A, Update.set("price", 1));
    orders(admin).insertOne(Document.of("_id", ownId(writer)));
    network.settle();
    orders(writer).insertOne(Document.of("_id", "relied on the change"));
    network.settle();
    database(admin).dropCollectionEverywhere("orders");

    assertAllShow(ORDER, Document.of("_id", "relied on the change"));
    assertThat(database(writer).rules("orders")).isEqualTo(PRICE.withCreatorOnly());
  }

  @Test
  void demotedAdmin_deletesAndInsertsAgain_keepsTheProtectedField() {
    create(PRICE);
    TestDevice admin = join("admin", Role.ADMIN);
    network.partition(owner);
    demote("admin");
    orders(admin).deleteOne(A);
    orders(admin).insertOne(Document.of("_id", "a", "n", 1));

    assertAllShow(ORDER.with("n", 1));
  }

  @Test
  void purge_forbiddenWriteWithPurgedFieldName_staysWithoutEffect() {
    create(CollectionRules.NONE.withField("discount", Role.ADMIN));
    TestDevice admin = join("admin", Role.ADMIN);
    TestDevice purger = join("purger", Role.ADMIN);
    network.partition(owner);
    demote("admin");
    orders(admin).updateOne(A, Update.combine(Update.set("discount", 9), Update.set("n", 1)));
    network.settle();
    orders(purger).updateOne(A, Update.unset("discount"));
    orders(purger).purgeHistory(A);
    network.settle();

    assertAllShow(ORDER);
  }

  @Test
  void rules_collectionIsCreatedAgain_continue() {
    create(PRICE);
    TestDevice writer = join("writer", Role.WRITE);
    for (int round = 0; round < 5; round++) {
      if (round == 0) {
        database(owner).dropCollectionEverywhere("orders");
      } else {
        database(owner).eraseCollection("orders");
      }
      network.settle();
      Collection again =
          round > 0
              ? database(writer).createCollection("orders")
              : database(writer).restoreCollection("orders");
      assertRefused("'price'", () -> again.insertOne(Document.of("price", 1)));
      assertRefused("drop", () -> database(writer).dropCollectionEverywhere("orders"));
      network.settle();
    }
  }

  @Test
  void undo_ofAnInsertUnderAFieldRule_namesTheCauseAndTheRemedy() {
    create(PRICE);
    TestDevice writer = join("writer", Role.WRITE);
    try (UndoManager undo = database(writer).undoManager()) {
      orders(writer).insertOne(Document.of("_id", "b"));

      assertRefused("reverting an insert deletes the document", undo::undo);
      assertRefused("skipUndo", undo::undo);
      assertThat(undo.skipUndo()).isTrue();
    }
  }

  @Test
  void writeRule_receivesTheIdAndDrops() {
    WriteRule rule =
        write ->
            write.role().mayInvite()
                || !write.collection().equals("orders")
                || write.id().equals(Optional.of(Value.of(write.member())));
    writeRule = Optional.of(rule);
    create(CollectionRules.NONE);
    TestDevice ann = join("ann", Role.WRITE);
    Document own = Document.of("_id", database(ann).members().self().orElseThrow().id());
    orders(ann).insertOne(own);
    orders(ann).updateOne(own, Update.set("n", 1));

    assertRefused("write rule", () -> orders(ann).deleteOne(A));
    assertRefused("write rule", () -> database(ann).dropCollectionEverywhere("orders"));
    assertAllShow(ORDER, own.with("n", 1));
  }

  @Test
  void writeRule_missingOrOutdated_isReportedAndPreventsPurging() {
    WriteRule rule = write -> true;
    writeRule = Optional.of(rule.withVersion(1));
    create(CollectionRules.NONE);
    List<Problem.Kind> problems = new ArrayList<>();
    owner.pleach().watchProblems(problem -> problems.add(problem.kind()));
    writeRule = Optional.empty();
    TestDevice node = join("node", Role.ADMIN);
    assertThat(orders(node).purgeHistory(A)).isZero();
    assertThat(orders(owner).purgeHistory(A)).isOne();

    writeRule = Optional.of(rule.withVersion(2));
    assertThat(database(join("newer", Role.ADMIN)).matchesRecordedWriteRule()).isTrue();
    assertThat(problems).containsExactly(Problem.Kind.WRITE_RULE_DIFFERS);
    assertThat(owner.pleach().diagnose().toText()).contains("write_rule_differs");
    assertThat(orders(owner).purgeHistory(A)).isZero();

    database(node).recordWriteRule();
    network.settle();
    assertThat(orders(node).purgeHistory(A)).isOne();
  }

  @Test
  void databasePerGroup_memberOfOneGroup_receivesOnlyThatDatabase() {
    Pleach pleach = newDevice("office").pleach();
    Database north = ApiBridge.createPrivateDatabase(pleach, "Office");
    Database south = ApiBridge.createPrivateDatabase(pleach, "Office");
    Invite forAnn = north.members().invite(InviteTerms.of(Role.WRITE).withName("Ann"));
    south.createCollection("orders").insertOne(Document.of("note", "only south"));
    TestDevice ann = newDevice("ann");
    ann.pleach().join(forAnn);
    network.settle();

    assertThat(ann.diskContains("only south")).isFalse();
  }
}
