package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteRule;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the problem that reports the earlier writes that a new write rule forbids. */
class VoidedWritesTest {
  private static final WriteRule PRICES = adminsOnly("price");
  private static final WriteRule PRICES_AND_TAXES = adminsOnly("price", "tax");

  private final TestNetwork network = TestNetwork.of(1);
  private Optional<WriteRule> rule = Optional.of(adminsOnly().withVersion(1));
  private final TestDevice ann = network.device("ann", options -> rule.ifPresent(options::rule));
  private final DatabaseId id = ann.pleach().privateDatabase("farm").id();

  /** This writer has no rule, like a web page. */
  private final TestDevice bob = network.device("bob");

  private static WriteRule adminsOnly(String... fields) {
    return write ->
        write.role().mayInvite() || List.of(fields).stream().noneMatch(write.fields()::contains);
  }

  @BeforeEach
  void shareCollection() {
    database(ann).createCollection("stock");
    join(bob, Role.WRITE);
  }

  @AfterEach
  void close() {
    network.close();
  }

  private void join(TestDevice device, Role role) {
    device.pleach().join(database(ann).members().invite(InviteTerms.of(role)));
    network.settle();
  }

  private Database database(TestDevice device) {
    return device.pleach().database(id);
  }

  private Collection stock(TestDevice device) {
    return database(device).collection("stock");
  }

  private void insert(Document document) {
    stock(bob).insertOne(document);
    network.heal();
    network.pass(Duration.ofMinutes(1)); // Bob dials again after a restart of Ann's device.
    network.settle();
  }

  /** Registers the listener only after the start has ended. */
  private List<Problem> restartWith(WriteRule next) {
    rule = Optional.of(next);
    ann.restart();
    return problemsOf(ann);
  }

  private List<Problem> problemsOf(TestDevice device) {
    network.settle();
    List<Problem> problems = new ArrayList<>();
    device.pleach().watchProblems(problems::add);
    network.settle();
    return problems.stream()
        .filter(problem -> problem.kind() == Problem.Kind.WRITES_VOIDED_BY_RULE)
        .toList();
  }

  private static void assertReports(List<Problem> problems, int count, String... parts) {
    assertThat(problems).hasSize(1);
    assertThat(problems.get(0).count()).isEqualTo(count);
    assertThat(problems.get(0).message()).contains(parts).contains("higher version", "setRules");
  }

  @Test
  void stricterRule_isReportedOnce_andALaterRuleRestoresTheWrites() {
    for (int item = 0; item < 40; item++) {
      stock(bob).insertOne(Document.of("_id", item, "price", 3));
    }
    insert(Document.of("_id", "allowed"));

    assertReports(restartWith(PRICES.withVersion(2)), 40, "40 documents", "collection 'stock'");
    assertThat(stock(ann).countDocuments()).isOne();
    assertThat(restartWith(PRICES.withVersion(2))).isEmpty();
    assertThat(ann.pleach().diagnose().toText()).contains("rule_violated");
    assertThat(restartWith(adminsOnly().withVersion(3))).isEmpty();
    assertThat(stock(ann).countDocuments()).isEqualTo(41);
  }

  @Test
  void stricterRule_reportsOnlyTheWritesThatHadEffect() {
    assertThat(restartWith(PRICES.withVersion(2))).isEmpty();
    assertThat(stock(ann).countDocuments()).isZero();
    insert(Document.of("_id", "never shown", "price", 3));
    insert(Document.of("_id", "hay", "tax", 1));
    assertThat(stock(ann).countDocuments()).isOne();

    assertThat(restartWith(PRICES.withVersion(3))).isEmpty();
    assertReports(restartWith(PRICES_AND_TAXES.withVersion(4)), 1, "\"hay\"");
  }

  @Test
  void stricterRule_largeDocument_isReported() {
    insert(Document.of("_id", "hay", "notes", "x".repeat(70_000)));
    stock(bob).updateOne(Filter.eq("_id", "hay"), Update.set("price", 3));
    network.settle();

    assertReports(restartWith(PRICES.withVersion(2)), 1, "\"hay\"");
  }

  @Test
  void stricterRule_writeArrivedWhileTheCollectionWasClosed_isReported() {
    insert(Document.of("_id", "hay"));
    ann.restart();
    stock(bob).updateOne(Filter.eq("_id", "hay"), Update.set("price", 3));
    insert(Document.of("_id", "straw", "price", 3));

    assertReports(restartWith(PRICES.withVersion(2)), 2, "2 documents, such as {");
  }

  @Test
  void stricterRule_creationOfACollection_isReported() {
    database(bob).createCollection("private");
    network.settle();

    WriteRule onlyAdmins = write -> write.role().mayInvite();
    assertReports(restartWith(onlyAdmins.withVersion(2)), 1, "\"private\"", "list of collections");
  }

  @Test
  void ruleWithoutVersion_isReportedOnlyAfterItsChange() {
    rule = Optional.of(adminsOnly());
    ann.restart();
    database(ann).recordWriteRule();
    network.heal();
    network.pass(Duration.ofMinutes(1));
    insert(Document.of("_id", "hay", "price", 3));
    assertThat(stock(ann).countDocuments()).isOne();

    restartWith(PRICES);
    assertThat(stock(ann).countDocuments()).isZero();
    assertReports(problemsOf(ann), 1, "\"hay\"");

    restartWith(PRICES);
    assertThat(stock(ann).countDocuments()).isZero();
    assertThat(problemsOf(ann)).isEmpty();
  }

  @Test
  void deviceThatJoinsLater_reportsNothing() {
    insert(Document.of("_id", "hay", "price", 3));
    restartWith(PRICES.withVersion(2));
    TestDevice carol = network.device("carol", options -> rule.ifPresent(options::rule));
    join(carol, Role.ADMIN);

    assertThat(stock(carol).countDocuments()).isZero();
    assertThat(problemsOf(carol)).isEmpty();
  }

  @Test
  void stricterStoredRules_voidNothing() {
    insert(Document.of("_id", "hay", "price", 3));
    database(ann).setRules("stock", CollectionRules.NONE.withField("price", Role.ADMIN));

    assertThat(restartWith(adminsOnly().withVersion(2))).isEmpty();
    assertThat(stock(ann).countDocuments()).isOne();
  }
}
