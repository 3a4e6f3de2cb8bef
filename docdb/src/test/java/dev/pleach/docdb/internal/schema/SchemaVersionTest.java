package dev.pleach.docdb.internal.schema;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.WriteModel;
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
  private final BlockingQueue<Integer> reportedVersions = new LinkedBlockingQueue<>();

  private void askToUpdate(int version) {
    reportedVersions.add(version);
  }

  @Test
  void newestVersion_isSyncedAndReportedToOlderApplications_butIsNotADocument() throws Exception {
    try (NodePair pair = new NodePair()) {
      Collection jobs = pair.aliceCollection();
      pair.bobCollection().setSchema(json("{'version':3}"));
      jobs.setSchema(Document.of("version", 2));
      Watch watch = jobs.watchNewerSchema(version -> askToUpdate(version));
      assertThat(jobs.newestSchemaVersion()).isEqualTo(2);
      pair.sync();
      assertThat(reportedVersions.poll(60, TimeUnit.SECONDS)).isEqualTo(3);
      watch.close();

      jobs.setSchema(json("{'version':1}"));
      assertThat(jobs.newestSchemaVersion()).isEqualTo(3);
      jobs.watchNewerSchema(reportedVersions::add);
      assertThat(reportedVersions.poll(60, TimeUnit.SECONDS)).isEqualTo(3);
      assertThat(jobs.find().toList()).isEmpty();
      assertThat(jobs.countDocuments()).isZero();
      assertThat(jobs.deletedIds(Filter.all())).isEmpty();
      jobs.createIndex(Index.ascending("name"));
      assertThat(jobs.schemaViolations()).isEmpty();
    }
  }

  @Test
  void version_survivesRestart_andMustBePositiveInteger() {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Document schema = json("{'version':2,'required':['name']}");
      database.createCollection("jobs").setSchema(schema);
      Collection jobs = node.restart().database(database.id()).collection("jobs");
      for (Object invalidVersion : List.of(0, "2", 1.5, 1L << 31)) {
        assertThatThrownBy(() -> jobs.setSchema(Document.of("version", invalidVersion)))
            .isInstanceOf(InvalidQueryException.class);
      }
      assertThat(jobs.schema()).isEqualTo(schema);
      jobs.setSchema(Document.EMPTY);
      assertThat(jobs.newestSchemaVersion()).isEqualTo(2);
    }
  }

  @Test
  void limitedReader_setsVersionOnlyLocally_andIsNotifiedOfNewerVersion() throws Exception {
    ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(networkExecutor);
    try (Node alice = new Node(network);
        Node eve = new Node(network)) {
      Database ownerDatabase =
          ApiBridge.createPrivateDatabaseWithKeyPerCollection(alice.pleach(), "Alice");
      Collection jobs = ownerDatabase.createCollection("jobs");
      jobs.insertOne(json("{'_id':1,'name':'tap'}"));
      InviteTerms terms = InviteTerms.of(Role.READ).withCollections(List.of("jobs"));
      Collection eveJobs =
          eve.pleach()
              .join(ownerDatabase.members().invite(terms))
              .awaitCollection("jobs", Duration.ofSeconds(60));
      eveJobs.setSchema(json("{'version':5}"));
      eveJobs.watchNewerSchema(reportedVersions::add);
      await().until(() -> eveJobs.findById(1).isPresent());
      assertThat(eveJobs.as(Mapping.of(Document.class).withRenamed("name", "title")).findById(1))
          .hasValue(json("{'_id':1,'title':'tap'}"));
      assertThat(jobs.newestSchemaVersion()).isZero();
      jobs.setSchema(json("{'version':6}"));
      assertThat(reportedVersions.poll(60, TimeUnit.SECONDS)).isEqualTo(6);
    } finally {
      networkExecutor.shutdown();
    }
  }

  @Test
  void replaceOne_versionedSchema_preservesFieldsNotInSchema() {
    try (Node node = Node.isolated()) {
      Collection jobs = ApiBridge.createDatabase(node.pleach()).createCollection("jobs");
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
      Document replacement =
          json("{'free':{},'at':{'n':2},'all':[{'id':7,'n':9},{'n':1},{'n':3}]}");
      jobs.bulkWrite(List.of(WriteModel.replaceOne(Filter.eq("_id", 1), replacement)));
      jobs.replaceOne(Filter.all(), replacement);
      assertThat(jobs.findById(1))
          .hasValue(
              json(
                  "{'_id':1,'x':1,'free':{},'at':{'n':2,'x':2},"
                      + "'all':[{'id':7,'n':9,'x':4},{'n':1,'x':3},{'n':3,'x':5}]}"));
      jobs.setSchema(schema);
      jobs.replaceOne(Filter.all(), replacement);
      assertThat(jobs.findById(1)).hasValue(replacement.with("_id", 1));
    }
  }
}
