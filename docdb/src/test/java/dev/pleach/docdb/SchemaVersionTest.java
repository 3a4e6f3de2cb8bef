package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests how the schema version of a collection is stored, synced and reported, and how the version
 * affects replacements.
 */
class SchemaVersionTest {
  private final BlockingQueue<Integer> told = new LinkedBlockingQueue<>();

  private void askToUpdate(int version) {
    told.add(version);
  }

  @Test
  void greatestVersion_travels_isToldToOlderPrograms_andIsNoDocument() throws Exception {
    try (Pair pair = new Pair()) {
      Collection jobs = pair.hers();
      pair.his().setSchema(json("{'version':3}"));
      jobs.setSchema(Document.of("version", 2));
      Watch watch = jobs.watchNewerSchema(version -> askToUpdate(version));
      assertThat(jobs.newestSchemaVersion()).isEqualTo(2);
      pair.meet();
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo(3);
      watch.close();

      jobs.setSchema(json("{'version':1}"));
      assertThat(jobs.newestSchemaVersion()).isEqualTo(3);
      jobs.watchNewerSchema(told::add);
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo(3);
      assertThat(jobs.find().toList()).isEmpty();
      assertThat(jobs.countDocuments()).isZero();
      assertThat(jobs.deletedIds(Filter.all())).isEmpty();
      jobs.createIndex(Index.ascending("name"));
      assertThat(jobs.misfits()).isEmpty();
    }
  }

  @Test
  void version_outlastsARestart_andIsAWholeNumber() {
    try (Node node = Node.alone()) {
      Database database = node.pleach().createDatabase();
      Document schema = json("{'version':2,'required':['name']}");
      database.createCollection("jobs").setSchema(schema);
      Collection jobs = node.restart().database(database.id()).collection("jobs");
      for (Object wrong : List.of(0, "2", 1.5, 1L << 31)) {
        assertThatThrownBy(() -> jobs.setSchema(Document.of("version", wrong)))
            .isInstanceOf(InvalidQueryException.class);
      }
      assertThat(jobs.schema()).isEqualTo(schema);
      jobs.setSchema(Document.EMPTY);
      assertThat(jobs.newestSchemaVersion()).isEqualTo(2);
    }
  }

  @Test
  void readerOfOneCollection_setsItsVersionForItself_andIsTold() throws Exception {
    ExecutorService wires = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(wires);
    try (Node alice = new Node(network);
        Node eve = new Node(network)) {
      Database firm = alice.pleach().createClosedDatabaseWithKeyPerCollection("Alice");
      Collection jobs = firm.createCollection("jobs");
      jobs.insertOne(json("{'_id':1,'name':'tap'}"));
      InviteTerms terms = InviteTerms.of(Role.READ).withCollections(List.of("jobs"));
      Collection hers =
          eve.pleach()
              .join(firm.members().invite(terms))
              .awaitCollection("jobs", Duration.ofSeconds(60));
      hers.setSchema(json("{'version':5}"));
      hers.watchNewerSchema(told::add);
      await().until(() -> hers.findById(1).isPresent());
      assertThat(hers.as(Mapping.of(Document.class).withRenamed("name", "title")).findById(1))
          .hasValue(json("{'_id':1,'title':'tap'}"));
      assertThat(jobs.newestSchemaVersion()).isZero();
      jobs.setSchema(json("{'version':6}"));
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo(6);
    } finally {
      wires.shutdown();
    }
  }

  @Test
  void replacement_keepsWhatASchemaWithAVersionDoesNotName() {
    try (Node node = Node.alone()) {
      Collection jobs = node.pleach().createDatabase().createCollection("jobs");
      Document schema =
          json(
              "{'properties':{'gone':{},'free':{},'at':{'$ref':'#/$defs/a'},"
                  + "'all':{'items':{'$ref':'#/$defs/a'}}},"
                  + "'$defs':{'a':{'properties':{'id':{},'n':{}}}}}");
      jobs.setSchema(schema.with("version", 1));
      jobs.insertOne(
          json(
              "{'_id':1,'gone':1,'x':1,'free':{'x':1},'at':{'n':1,'x':2},"
                  + "'all':[{'n':1,'x':3},{'id':7,'x':4},{'n':2,'x':5}]}"));
      Document given = json("{'free':{},'at':{'n':2},'all':[{'id':7,'n':9},{'n':1},{'n':3}]}");
      jobs.bulkWrite(List.of(WriteModel.replaceOne(Filter.eq("_id", 1), given)));
      jobs.replaceOne(Filter.all(), given);
      assertThat(jobs.findById(1))
          .hasValue(
              json(
                  "{'_id':1,'x':1,'free':{},'at':{'n':2,'x':2},"
                      + "'all':[{'id':7,'n':9,'x':4},{'n':1,'x':3},{'n':3,'x':5}]}"));
      jobs.setSchema(schema);
      jobs.replaceOne(Filter.all(), given);
      assertThat(jobs.findById(1)).hasValue(given.with("_id", 1));
    }
  }
}
