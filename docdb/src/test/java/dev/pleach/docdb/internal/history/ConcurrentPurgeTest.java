package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that purges on disconnected devices lose no edit, also with deletes, evictions and removed
 * members.
 */
@Tag("long")
@Tag("extended")
class ConcurrentPurgeTest {
  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final List<Device> devices = new ArrayList<>();
  private final Device ann = new Device();
  private final Device bob = new Device();
  private final Device cat = new Device();

  private final class Device {
    private final Node node = new Node(network);

    Device() {
      devices.add(this);
    }

    Database database() {
      return node.pleach().databases().get(0);
    }

    Collection jobs() {
      return database().collection("jobs");
    }

    void update(String update) {
      jobs().updateOne(Filter.all(), json(update));
    }

    void purge() {
      jobs().purgeHistory(Filter.all());
    }

    Replica replica() {
      return node.pleach().replica();
    }

    /** A new peer is reported as in sync until the peer has named its scopes. */
    long peersInSync() {
      ScopeId jobs = database().scope("jobs").scopeId();
      return replica().status().toCompletableFuture().join().peers().stream()
          .filter(peer -> peer.isInSync() && peer.shared().contains(jobs))
          .count();
    }
  }

  @AfterEach
  void close() {
    devices.forEach(device -> device.node.close());
    networkExecutor.shutdown();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  /**
   * Shares one document that has a former value. The database is private if the roles of Bob and
   * Cat are given.
   */
  private void share(String fields, Role... roles) {
    Database database =
        roles.length == 0
            ? ApiBridge.createDatabase(ann.node.pleach())
            : ApiBridge.createPrivateDatabase(ann.node.pleach(), "ann");
    database
        .createCollection("jobs")
        .insertOne(json("{'_id':'j','former':'value'," + fields + "}"));
    ann.update("{'$unset':{'former':''}}");
    for (int i = 0; i < 2; i++) {
      Node node = devices.get(i + 1).node;
      Database joined =
          roles.length == 0
              ? node.pleach().join(database.invite())
              : node.pleach()
                  .join(
                      database
                          .members()
                          .invite(InviteTerms.of(roles[i]).withName(i == 0 ? "bob" : "cat")));
      Eventually.contains(
          joined.awaitCollection("jobs", Duration.ofSeconds(60)),
          json("{'_id':'j'," + fields + "}"));
    }
    sync(ann, bob, cat);
  }

  /** Connects the first device to the others. The connections stay open. */
  private void connect(Device first, Device... others) {
    for (Device other : others) {
      network.mend(first.node.peerId(), other.node.peerId());
    }
    for (Device other : others) {
      await("the devices are connected")
          .until(
              () ->
                  first
                          .replica()
                          .connect(other.replica().listenAddresses().get(0))
                          .handle((peer, failure) -> failure == null)
                          .toCompletableFuture()
                          .join()
                      && other.peersInSync() > 0);
    }
  }

  /** Syncs the first device with the others, and then disconnects all devices. */
  private void sync(Device first, Device... others) {
    connect(first, others);
    await("the devices are in sync")
        .until(
            () ->
                first.peersInSync() == others.length
                    && Arrays.stream(others).allMatch(other -> other.peersInSync() > 0));
    for (Device one : devices) {
      devices.stream()
          .filter(other -> other != one)
          .forEach(other -> network.cut(one.node.peerId(), other.node.peerId()));
    }
    await("the devices are disconnected")
        .until(() -> devices.stream().allMatch(one -> one.peersInSync() == 0));
  }

  private void assertShown(String fields, Device first, Device... others) {
    connect(first, others);
    Document expected = json("{'_id':'j'," + fields + "}");
    Eventually.contains(first.jobs(), expected);
    Arrays.stream(others).forEach(other -> Eventually.contains(other.jobs(), expected));
    assertThat(first.jobs().conflicts(Filter.all())).isEmpty();
  }

  @Test
  void editAndPurge_onTwoDevices_keepsAllEdits() {
    share("'n':10,'log':['start'],'note':'oak shelf','state':'open','pin':'4711'");
    ann.update(
        "{'$inc':{'n':1},'$set':{'state':'done'},'$unset':{'pin':''},'$pull':{'log':'start'}}");
    ann.jobs().updateOne(Filter.all(), Update.text("note", "big oak shelf"));
    bob.update("{'$inc':{'n':2},'$push':{'log':'b'}}");
    bob.jobs().updateOne(Filter.all(), Update.text("note", "oak shelf, oiled"));
    ann.purge();
    bob.purge();
    assertShown("'n':13,'log':['b'],'note':'big oak shelf, oiled','state':'done'", ann, bob, cat);
  }

  @Test
  void purgeAndEdit_onTwoDevices_keepsAllEdits() {
    share("'list':['eggs'],'text':'Dear '");
    ann.purge();
    bob.purge();
    ann.jobs()
        .updateOne(
            Filter.all(),
            Update.combine(Update.push("list", "milk"), Update.editText("text", 5, 0, "Al")));
    bob.jobs()
        .updateOne(
            Filter.all(),
            Update.combine(Update.push("list", "milk"), Update.editText("text", 0, 0, "My ")));
    assertShown("'list':['eggs','milk','milk'],'text':'My Dear Al'", ann, bob, cat);
  }

  @Test
  void increment_seenByOnlyOneOfTwoPurgingDevices_countsOnce() {
    share("'sum':100");
    bob.update("{'$inc':{'sum':5}}");
    sync(ann, bob);
    cat.purge();
    sync(bob, cat);
    ann.purge();
    assertShown("'sum':105", ann, bob, cat);
  }

  @Test
  void purge_afterAnUpdateHasOverruledADelete_changesNothing() {
    share("'sum':100,'sales':['tea']");
    ann.update("{'$inc':{'sum':1}}");
    bob.jobs().deleteOne(Filter.all());
    sync(ann, bob);
    cat.purge();
    sync(ann, cat);
    assertShown("'sum':101,'sales':['tea']", ann, bob, cat);
  }

  @Test
  void purge_concurrentWithUpdateAndDelete_keepsTheUpdate() {
    share("'item':'spade','n':10");
    ann.update("{'$inc':{'n':1}}");
    bob.jobs().deleteOne(Filter.all());
    cat.purge();
    sync(bob, cat);
    assertShown("'item':'spade','n':11", ann, bob, cat);
  }

  @Test
  void purge_concurrentWithAnEditAndItsCorrection_keepsTheCorrection() {
    share("'state':'new','crew':['al']");
    ann.update("{'$set':{'state':'open'},'$push':{'crew':'mo'}}");
    sync(ann, bob);
    bob.update("{'$set':{'state':'done'},'$pull':{'crew':'mo'}}");
    cat.purge();
    sync(bob, cat);
    assertShown("'state':'done','crew':['al']", ann, bob, cat);
  }

  @Test
  void purge_concurrentWithAnEditWhoseAuthorNeverReturns_keepsTheEdit() {
    share("'n':1");
    bob.update("{'$set':{'report':'sound'}}");
    sync(ann, bob);
    bob.database().evictCollection("jobs");
    cat.purge();
    assertShown("'n':1,'report':'sound'", ann, cat);
  }

  @Test
  void purge_thenEviction_convergesAfterRestarts() {
    share("'title':'hedge'");
    bob.purge();
    bob.database().evictCollection("jobs");
    bob.database().createCollection("jobs");
    sync(ann, bob);
    ann.update("{'$set':{'title':'gate'}}");
    ann.node.restart();
    bob.node.restart();
    assertShown("'title':'gate'", ann, bob, cat);
  }

  @Test
  void purge_whileAWriterIsDemoted_keepsTheRevokedEdit() {
    share("'n':1", Role.WRITE, Role.WRITE);
    bob.update("{'$set':{'report':'long'}}");
    ann.database().members().grant("bob", Role.READ, List.of());
    ann.purge();
    sync(ann, bob);
    assertThat(bob.jobs().findById("j")).contains(json("{'_id':'j','n':1,'report':'long'}"));
    await()
        .untilAsserted(
            () ->
                assertThat(bob.database().members().revokedLocalWrites())
                    .containsEntry("jobs", List.of(Value.of("j"))));
    ann.database().members().grant("bob", Role.WRITE, List.of());
    assertShown("'n':1,'report':'long'", ann, bob, cat);
  }

  @Test
  void removalOfAnAdmin_whosePurgeTheOwnerHasReceived_keepsTheDocument() {
    share("'by':'ann'", Role.ADMIN, Role.WRITE);
    bob.purge();
    sync(cat, ann, bob);
    ann.database().members().revoke("bob");
    assertShown("'by':'ann'", ann, cat);
  }

  @Test
  void removalOfAnAdmin_whosePurgeTheOwnerHasNotReceived_keepsEditsAndReversesThePurge() {
    share("'title':'roof'", Role.ADMIN, Role.WRITE);
    cat.update("{'$set':{'before':'monday'}}");
    sync(bob, cat);
    bob.purge();
    sync(bob, cat);
    await().until(() -> cat.jobs().history("j").stream().anyMatch(Revision::isPurged));
    cat.update("{'$set':{'after':'tuesday'}}");
    ann.database().members().revoke("bob");
    assertShown("'title':'roof','before':'monday','after':'tuesday'", ann, cat);
    await().until(() -> cat.jobs().history("j").stream().noneMatch(Revision::isPurged));
  }
}
