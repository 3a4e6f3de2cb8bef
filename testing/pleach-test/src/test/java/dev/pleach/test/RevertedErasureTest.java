package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.MembersHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the removal of a member does not cost other members their edits. */
@Tag("long")
@Tag("extended")
class RevertedErasureTest {
  private final Team team = new Team(true);
  private final TestDevice bob = team.join("bob", Role.ADMIN, "*");
  private final TestDevice cat = team.join("cat");

  @AfterEach
  void close() {
    team.close();
  }

  private void removeBob() {
    team.database(team.ann).members().revoke("bob");
    team.network.meet(team.ann, cat);
  }

  @Test
  void eraseCollection_ofRemovedAdmin_keepsOldAndNewDocuments() {
    team.database(bob).eraseCollection("till");
    team.network.meet(bob, cat);
    team.database(cat).createCollection("till").insertOne(Document.of("_id", "new"));
    List<Problem> problems = watchReturns(team.ann);

    removeBob();
    cat.restart();
    team.network.meet(team.ann, cat);

    assertThat(problems)
        .extracting(Problem::scope)
        .containsExactly(Optional.of(team.database(team.ann).scope("till").scopeId()));
    assertThat(team.collection(team.ann, "till").countDocuments()).isEqualTo(2);
    assertThat(team.collection(team.ann, "till").history("new")).hasSize(1);
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void eraseById_ofRemovedAdmin_mergesTheNewDocumentIntoTheOldOne() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "owner", "cat"));

    removeBob();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "owner", "cat"));
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void eraseById_ofRemovedAdmin_keepsALargeNewDocument() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    Document large = Document.of("_id", "x", "note", LargeDocumentTest.words(300_000, 1));
    team.collection(cat, "till").insertOne(large);

    removeBob();

    assertThat(team.collection(team.ann, "till").findById("x").map(large.with("sum", 100)::equals))
        .hasValue(true);
    team.network.assertConverged(team.ann, cat);
  }

  /** Lets a device insert the erased document again. Only Bob receives the insert. */
  private void insertAfterErasure(TestDevice author) {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, author);
    team.collection(author, "till").insertOne(Document.of("_id", "x", "tags", List.of("a")));
    team.collection(author, "till").updateOne(Filter.eq("_id", "x"), Update.inc("visits", 1));
    team.network.meet(bob, author);
  }

  private void demoteBob() {
    team.database(team.ann).members().grant("bob", Role.WRITE, List.of());
    team.network.meet(team.ann, bob);
  }

  private void assertMergedOnce(TestDevice device) {
    assertThat(team.collection(device, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "tags", List.of("a"), "visits", 1));
    assertThat(team.collection(device, "till").history("x"))
        .as("the insert and one rebase")
        .hasSize(2);
  }

  /** Collects the reports of documents that lack writes. */
  private List<Problem> watchProblems(TestDevice device) {
    return watch(device, true);
  }

  private List<Problem> watchReturns(TestDevice device) {
    return watch(device, false);
  }

  private List<Problem> watch(TestDevice device, boolean hasDocument) {
    List<Problem> problems = new ArrayList<>();
    var _ =
        device
            .pleach()
            .replica()
            .watchProblems(
                Runnable::run,
                problem -> {
                  if (problem.kind() == Problem.Kind.REVOKED_ERASURE
                      && problem.document().isPresent() == hasDocument) {
                    problems.add(problem);
                  }
                });
    return problems;
  }

  @Test
  void revert_afterTheAuthorHasEvictedTheCollection_mergesTheEditWhenItReturns() {
    insertAfterErasure(cat);
    team.database(cat).evictCollection("till", UnsentChanges.DISCARD);
    demoteBob();
    team.network.meet(team.ann, cat);

    team.database(cat).createCollection("till");
    team.connect();
    cat.restart();
    team.connect();

    assertMergedOnce(team.ann);
  }

  @Test
  void revert_afterASubscriberHasEvictedItsEdit_mergesTheEdit() {
    TestDevice dan = team.network.device("dan");
    dan.pleach().setStoragePeers(Set.of(bob.peerId()));
    dan.pleach().join(team.invite("dan", Role.WRITE), "dan", List.of());
    team.connect();
    Subscriptions subscriptions = team.database(dan).subscriptions("till");
    subscriptions.setCacheSize(0);
    subscriptions.subscribe("all", Filter.all());
    team.connect();
    team.network.disconnectAll();
    insertAfterErasure(dan);
    team.network.heal();
    team.network.partition(bob, dan);
    subscriptions.unsubscribe("all");
    team.network.pass(Duration.ofMinutes(1));
    // A subscriber keeps the histories of the last 100 evicted documents.
    team.collection(dan, "till")
        .insertMany(IntStream.range(0, 150).mapToObj(i -> Document.of("_id", i)).toList());
    team.network.pass(Duration.ofMinutes(1));
    team.network.disconnectAll();
    assertThat(
            team.network
                .await(dan.pleach().replica().heads(team.collection(dan, "till").documentId("x")))
                .isEmpty())
        .isTrue();

    demoteBob();
    team.connect();

    assertMergedOnce(team.ann);
  }

  @Test
  void revert_whileTheAuthorIsAbsent_reportsTheDeviceAndMergesAfterItsRemoval() {
    List<Problem> problems = watchProblems(team.ann);
    insertAfterErasure(cat);
    demoteBob();
    assertThat(problems).extracting(Problem::peer).containsExactly(Optional.of(cat.peerId()));
    assertThat(problems.get(0).document())
        .contains(team.collection(team.ann, "till").documentId("x"));

    team.database(team.ann).members().revoke("cat");
    team.network.meet(team.ann, bob);
    team.ann.restart();
    team.network.meet(team.ann, bob);
    assertMergedOnce(bob);

    cat.pleach().join(team.invite("cat", Role.WRITE), "cat", List.of("*"));
    team.connect();
    assertMergedOnce(cat);
  }

  @Test
  void revert_afterTheAuthorWasRemovedAndReadmitted_mergesTheEditOnce() {
    insertAfterErasure(cat);
    demoteBob();
    team.database(team.ann).members().revoke("cat");
    team.network.meet(team.ann, bob);
    assertMergedOnce(team.ann);

    team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
    team.network.meet(team.ann, cat);
    team.connect();

    assertMergedOnce(team.ann);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void revert_withAnAuthorWhoSignsOut_mergesTheEditOnce(boolean hasAuthorMerged) {
    insertAfterErasure(cat);
    if (hasAuthorMerged) {
      demoteBob();
      team.network.meet(bob, cat);
    }
    team.database(cat).members().signOut();
    team.network.meet(bob, cat);
    if (!hasAuthorMerged) {
      demoteBob();
    }
    team.connect();

    assertMergedOnce(team.ann);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_overtakesTheAuthorsRebase_mergesTheEditOnce(boolean isDeviceLost) {
    TestDevice dan = team.join("dan", Role.WRITE, "bank");
    TestDevice eve = team.join("eve");
    insertAfterErasure(cat);
    demoteBob();
    team.network.meet(bob, cat);
    team.database(cat).members().signOut();
    team.network.meet(cat, dan);
    team.network.meet(dan, team.ann);
    team.network.meet(team.ann, eve);
    assertMergedOnce(team.ann);

    if (isDeviceLost) {
      cat.stop();
      bob.stop();
      team.database(team.ann).members().removeDevice(cat.peerId());
    }
    team.connect();

    assertHasEditOnce(team.ann);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void authorWhoCouldNotRebase_writesBeforeTheCollectionSyncs_keepsBothEdits(boolean signsOut) {
    TestDevice dan = team.join("dan", Role.WRITE, "bank");
    Invite invite = team.invite("next user", Role.WRITE);
    team.network.meet(team.ann, bob);
    insertAfterErasure(cat);
    if (signsOut) {
      team.database(cat).members().signOut();
      team.network.meet(cat, bob);
      cat.pleach().join(invite, "cat", List.of("*"));
      team.network.meet(cat, bob);
      demoteBob();
    } else {
      team.database(cat).members().grant("cat", Role.READ, List.of());
      team.network.meet(cat, bob);
      demoteBob();
      team.network.meet(team.ann, cat);
      team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
    }
    team.network.meet(team.ann, dan);
    team.network.meet(dan, cat);

    team.collection(cat, "till")
        .updateOne(Filter.eq("_id", "x"), Update.set("paid", true), UpdateOptions.upsert());
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(
            Document.of("_id", "x", "sum", 100, "tags", List.of("a"), "visits", 1, "paid", true));
  }

  @Test
  void revert_afterTheErasureHasDeletedTheLastCopy_reportsTheDocument() {
    List<Problem> ofOwner = watchProblems(team.ann);
    List<Problem> ofAuthor = watchProblems(cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "sent"));
    team.network.meet(bob, cat);
    team.collection(cat, "till").updateOne(Filter.eq("_id", "x"), Update.set("unsent", true));
    team.collection(bob, "till").eraseByIds(List.of("sent", "x"));
    team.network.meet(bob, cat);

    demoteBob();
    team.connect();

    Collection till = team.collection(team.ann, "till");
    assertThat(ofOwner)
        .extracting(Problem::document)
        .containsExactly(Optional.of(till.documentId("sent")));
    assertThat(ofAuthor)
        .extracting(Problem::document)
        .containsExactly(Optional.of(till.documentId("x")));
  }

  @Test
  void eraseById_twiceByARemovedAdmin_keepsTheLaterInsert() {
    team.collection(bob, "till").eraseById("x");
    team.collection(bob, "till").insertOne(Document.of("_id", "x"));
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "owner", "cat"));

    removeBob();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "owner", "cat"));
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void revoke_afterAGrant_onADeviceWithoutTheCollection_keepsTheWrites() {
    team.database(team.ann).members().grant("cat", Role.ADMIN, List.of());
    team.collection(cat, "bank").insertOne(Document.of("_id", "y"));
    team.network.meet(bob, cat);
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);

    team.database(team.ann).members().revoke("cat");
    team.network.meet(team.ann, bob);

    assertThat(team.collection(bob, "bank").findById("y")).isPresent();
  }

  @Test
  void eraseById_afterARevertedErasure_erasesTheHiddenDocumentToo() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "owner", "cat"));
    removeBob();

    team.collection(team.ann, "till").eraseById("x");
    team.network.meet(team.ann, cat);

    assertThat(team.collection(team.ann, "till").findById("x")).isEmpty();
    assertThat(team.collection(cat, "till").findById("x")).isEmpty();
  }

  @Test
  void eraseCollection_afterARevertedErasure_erasesTheHiddenCollectionToo() {
    team.database(bob).eraseCollection("till");
    team.network.meet(bob, cat);
    team.database(cat).createCollection("till").insertOne(Document.of("_id", "new"));
    DocumentId hidden = team.collection(cat, "till").documentId("new");
    removeBob();

    team.database(team.ann).eraseCollection("till");
    team.network.meet(team.ann, cat);

    assertThat(team.database(team.ann).collectionNames()).containsExactly("bank");
    assertThat(team.network.await(cat.pleach().replica().heads(hidden)).isEmpty()).isTrue();
  }

  @Test
  void revoke_afterADemotion_doesNotReviveRevokedWrites() {
    team.database(team.ann).members().grant("cat", Role.READ, List.of());
    team.collection(cat, "bank").insertOne(Document.of("_id", "late"));
    team.network.meet(team.ann, cat);

    team.database(team.ann).members().revoke("cat");

    assertThat(team.collection(team.ann, "bank").findById("late")).isEmpty();
  }

  @Test
  void revoke_repeatedOnADeviceWithTheCollection_limitsTheWritesThere() {
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);
    team.database(team.ann).members().revoke("cat");
    assertThat(team.database(team.ann).members().unprotectedCollections()).containsExactly("bank");

    team.network.meet(team.ann, bob);

    team.database(bob).members().revoke("cat");

    assertThat(team.database(bob).members().unprotectedCollections()).isEmpty();
    MemberState members =
        team.network.await(
            bob.pleach().replica().internal().members(team.id).thenCompose(MembersHandle::state));
    AuthorId author = cat.pleach().replica().authorId();
    assertThat(members.counting(author, team.database(bob).scope("bank").scopeId()).isAll())
        .isFalse();
  }

  @Test
  void revoke_whileACollectionIsArriving_keepsTheEarlierWrites() {
    team.collection(cat, "bank").insertOne(Document.of("_id", "y"));
    team.network.meet(bob, cat);
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);
    team.database(team.ann).createCollection("bank");

    team.database(team.ann).members().revoke("cat");

    assertThat(team.database(team.ann).members().unprotectedCollections()).containsExactly("bank");
    team.network.meet(team.ann, bob);
    assertThat(team.collection(bob, "bank").findById("y")).isPresent();
  }

  @Test
  void revoke_afterAnEarlierDemotion_onADeviceWithoutTheCollection_keepsTheLaterWrites() {
    Members members = team.database(team.ann).members();
    members.grant("cat", Role.READ, List.of());
    members.grant("cat", Role.WRITE, List.of());
    team.network.heal();
    team.network.settle();
    team.collection(cat, "bank").insertOne(Document.of("_id", "later"));
    team.network.settle();
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);

    members.revoke("cat");
    team.network.settle();

    assertThat(team.collection(bob, "bank").findById("later")).isPresent();
  }

  private void assertHasEditOnce(TestDevice device) {
    Document shown = team.collection(device, "till").findById("x").orElseThrow();
    assertThat(shown)
        .isEqualTo(Document.of("_id", "x", "sum", 100, "tags", List.of("a"), "visits", 1));
  }

  private void setRules() {
    team.database(team.ann).setRules("till", CollectionRules.NONE.withField("tax", Role.ADMIN));
    team.connect();
    team.network.disconnectAll();
  }

  /** Lets Ann copy the edit of Cat, whose own copy is revoked. */
  private void copyOnBothDevices() {
    demoteBob();
    team.database(team.ann).members().revoke("cat");
    team.network.meet(bob, cat);
    team.network.meet(team.ann, bob);
    assertHasEditOnce(team.ann);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void revokedCopy_regainsEffect_countsTheEditOnce(boolean acceptsWrites, boolean hasRules) {
    if (hasRules) {
      setRules();
    }
    insertAfterErasure(cat);
    copyOnBothDevices();

    if (acceptsWrites) {
      team.database(team.ann).members().acceptWrites("cat");
    } else {
      team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
    }
    team.connect();

    assertThat(team.collection(team.ann, "till").history("x")).as("two copies").hasSize(3);
    assertHasEditOnce(team.ann);
    assertHasEditOnce(bob);
  }

  @Test
  void revokedCopy_withAFurtherEdit_returnsThatEditAfterAGrant() {
    insertAfterErasure(cat);
    demoteBob();
    team.database(team.ann).members().revoke("cat");
    team.collection(cat, "till").updateOne(Filter.eq("_id", "x"), Update.inc("visits", 10));
    team.network.meet(bob, cat);
    team.network.meet(team.ann, bob);
    assertHasEditOnce(team.ann);

    team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("x").orElseThrow().int64("visits"))
        .hasValue(11L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_fromBeforeTheRevocation_keepsTheNewerValues(boolean hasRules) {
    if (hasRules) {
      setRules();
    }
    insertAfterErasure(cat);
    DeviceSnapshot backup = cat.snapshot();
    demoteBob();
    team.connect();
    team.collection(team.ann, "till").updateOne(Filter.eq("_id", "x"), Update.unset("tags"));
    team.network.pass(Duration.ofMinutes(1));

    cat.restore(backup);
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "visits", 1));
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void author_writesBeforeTheCollectionSyncsAndBecomesAReader_keepsBothEdits() {
    TestDevice dan = team.join("dan", Role.WRITE, "bank");
    insertAfterErasure(cat);
    demoteBob();
    team.network.meet(team.ann, dan);
    team.network.meet(dan, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "paid", true));

    team.database(team.ann).evictCollection("till", UnsentChanges.DISCARD);
    team.database(team.ann).members().grant("cat", Role.READ, List.of());
    team.network.meet(team.ann, cat);
    team.network.meet(bob, cat);
    team.database(team.ann).createCollection("till");
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(
            Document.of("_id", "x", "sum", 100, "tags", List.of("a"), "visits", 1, "paid", true));
  }

  @Test
  void revert_ofTwoErasuresInTurn_countsTheEditOnce() {
    TestDevice dan = team.join("dan", Role.ADMIN, "*");
    team.collection(dan, "till").eraseById("x");
    team.collection(dan, "till").insertOne(Document.of("_id", "x"));
    team.network.meet(dan, bob);
    team.network.meet(dan, cat);
    insertAfterErasure(cat);
    team.database(dan).members().grant("bob", Role.WRITE, List.of());
    team.network.meet(dan, cat);
    assertThat(team.collection(cat, "till").findById("x").orElseThrow().int64("visits"))
        .hasValue(1L);

    team.database(team.ann).members().grant("dan", Role.WRITE, List.of());
    team.connect();

    assertHasEditOnce(team.ann);
  }

  /** Lets Cat write to the collection that replaces the erased one. Only Bob receives the write. */
  private void insertAfterCollectionErasure() {
    team.database(bob).eraseCollection("till");
    team.network.meet(bob, cat);
    Collection till = team.database(cat).createCollection("till");
    till.updateOne(Filter.eq("_id", "new"), Update.inc("visits", 1), UpdateOptions.upsert());
    team.network.meet(bob, cat);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eraseCollection_revokedAfterTheAuthorHasLeft_returnsTheWriteOnce(boolean staysReader) {
    TestDevice dan = team.join("dan");
    insertAfterCollectionErasure();
    team.network.meet(bob, dan);
    if (staysReader) {
      team.database(cat).members().grant("cat", Role.READ, List.of());
    } else {
      team.database(cat).members().signOut();
    }
    team.network.meet(bob, cat);

    demoteBob();
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("new"))
        .contains(Document.of("_id", "new", "visits", 1));
    team.network.assertConverged(team.ann, bob, dan);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eraseCollection_revokedWithASecondErasure_returnsTheLastWrite(boolean erasesCollection) {
    insertAfterCollectionErasure();
    if (erasesCollection) {
      team.database(bob).eraseCollection("till");
    } else {
      team.collection(bob, "till").eraseById("new");
    }
    team.network.meet(bob, cat);
    Document last = Document.of("_id", "new", "tags", List.of("a"));
    team.database(cat).createCollection("till").insertOne(last);

    removeBob();
    cat.restart();
    team.network.meet(team.ann, cat);

    assertThat(team.collection(team.ann, "till").findById("new")).contains(last);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptWrites_toACollectionThatARevokedErasureHides_returnsTheWrites(boolean hasRules) {
    if (hasRules) {
      setRules();
    }
    insertAfterCollectionErasure();
    team.collection(cat, "till").insertOne(Document.of("_id", "unsent"));
    Members members = team.database(team.ann).members();
    members.grant("cat", Role.READ, List.of());
    demoteBob();
    team.connect();
    team.ann.restart();
    members = team.database(team.ann).members();
    assertThat(members.revokedWrites("cat").get("till"))
        .containsExactlyInAnyOrder(Value.of("new"), Value.of("unsent"));

    members.acceptWrites("cat");
    team.connect();

    assertThat(team.collection(team.ann, "till").find().toList())
        .containsExactlyInAnyOrder(
            Document.of("_id", "x", "sum", 100),
            Document.of("_id", "new", "visits", 1),
            Document.of("_id", "unsent"));
    team.network.assertConverged(team.ann, bob, cat);
  }

  @Test
  void eraseCollection_withRulesRevokedAfterTheAuthorHasLeft_returnsTheWrite() {
    setRules();
    insertAfterCollectionErasure();
    team.database(cat).members().signOut();
    team.network.meet(bob, cat);

    demoteBob();
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("new"))
        .contains(Document.of("_id", "new", "visits", 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eraseById_documentThatWasCopiedFromAHiddenCollection_erasesTheSourceToo(boolean removesBob) {
    insertAfterCollectionErasure();
    DocumentId source = team.collection(cat, "till").documentId("new");
    if (removesBob) {
      removeBob();
    } else {
      demoteBob();
    }
    team.connect();

    assertThat(team.collection(team.ann, "till").eraseById("new")).isTrue();
    team.connect();
    cat.restart();
    team.database(team.ann).members().grant("cat", Role.READ, List.of());
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("new")).isEmpty();
    assertThat(team.network.await(cat.pleach().replica().heads(source)).isEmpty()).isTrue();
  }

  @Test
  void eraseCollection_revoked_doesNotCopyRevokedWrites() {
    insertAfterCollectionErasure();
    team.database(team.ann).members().revoke("cat");

    demoteBob();
    team.connect();

    assertThat(team.collection(bob, "till").find().toList())
        .containsExactly(Document.of("_id", "x", "sum", 100));
  }

  @Test
  void eraseCollection_revoked_doesNotCopyWritesThatNoAdminHasDecided() {
    TestDevice dan = team.join("dan", Role.ADMIN, "none");
    team.join("host", Role.RELAY, "*").stop();
    insertAfterCollectionErasure();
    team.network.meet(bob, dan);
    team.database(dan).members().revoke("cat");

    demoteBob();
    team.network.meet(dan, bob);
    team.connect();

    assertThat(team.collection(bob, "till").findById("new")).isEmpty();
  }

  @Test
  void removal_revokesAWriteAfterTheAuthorsRebase_doesNotRepeatTheRebase() {
    insertAfterErasure(cat);
    demoteBob();
    team.connect();
    team.network.disconnectAll();
    team.collection(cat, "till").updateOne(Filter.eq("_id", "x"), Update.set("note", "late"));
    team.network.meet(cat, bob);

    team.database(team.ann).members().revoke("cat");
    team.connect();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "tags", List.of("a"), "visits", 1));
  }

  @Test
  void revert_beforeTheErasedNumberHasReturned_keepsAnIncrement() {
    insertAfterErasure(cat);
    team.collection(cat, "till").updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));

    removeBob();

    assertThat(team.sum(team.ann, "till")).isEqualTo(101);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void revert_afterTheAuthorHasBecomeAReader_mergesTheEditOnce(boolean stepsDown) {
    insertAfterErasure(cat);
    if (stepsDown) {
      team.database(cat).members().grant("cat", Role.READ, List.of());
    }
    demoteBob();
    if (!stepsDown) {
      team.database(team.ann).members().grant("cat", Role.READ, List.of());
    }
    team.network.meet(team.ann, cat);
    assertMergedOnce(cat);

    team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
    team.connect();
    assertMergedOnce(team.ann);
  }

  @Test
  void revert_laterRuleForbidsTheAuthorsCopy_returnsTheEdit() {
    insertAfterErasure(cat);
    demoteBob();
    team.database(team.ann).setRules("till", CollectionRules.NONE.withField("visits", Role.ADMIN));

    team.connect();
    team.ann.restart();
    List<Problem> problems = watchProblems(team.ann);
    team.connect();

    assertHasEditOnce(team.ann);
    assertHasEditOnce(cat);
    assertThat(problems).isEmpty();
  }

  @Test
  void revert_ofAnInsertOnlyDocument_returnsTheSecondInsert() {
    team.database(team.ann).setRules("till", CollectionRules.NONE.withInsertOnly());
    team.connect();
    String id = team.database(cat).members().self().orElseThrow().id() + ":1";
    team.collection(cat, "till").insertOne(Document.of("_id", id, "first", 1));
    team.connect();
    team.network.disconnectAll();
    team.collection(bob, "till").eraseById(id);
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", id, "second", 2));

    demoteBob();
    team.connect();

    assertThat(team.collection(cat, "till").findById(id))
        .contains(Document.of("_id", id, "first", 1, "second", 2));
  }

  @Test
  void revokedCopy_withAnEditOfItsElement_isReportedAfterAGrant() {
    insertAfterErasure(cat);
    copyOnBothDevices();
    team.collection(cat, "till").updateOne(Filter.eq("_id", "x"), Update.pull("tags", "a"));
    List<Problem> problems = watchProblems(cat);

    team.database(team.ann).members().grant("cat", Role.WRITE, List.of());
    team.connect();

    assertThat(problems)
        .extracting(Problem::document)
        .containsExactly(Optional.of(team.collection(cat, "till").documentId("x")));
  }
}
