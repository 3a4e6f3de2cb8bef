package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Founding;
import dev.pleach.dag.member.MemberEntries;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures the overhead of a private database compared with a public database. The measured value
 * is the processor time that complete in-memory nodes need to write documents, one commit each, and
 * to fetch all of them. The two kinds of database alternate in one process, and their medians are
 * compared. The program first measures how long the member log takes to authorize one block.
 */
public final class PrivateDatabaseFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("PrivateDatabaseFigures", "Compares a private database with a public database.")
          .positional("DOCUMENTS", "10000", "the number of documents")
          .positional("ROUNDS", "9", "the number of measured rounds")
          .option("--checks N", "5000000", "the number of timed authorizations")
          .build(PrivateDatabaseFigures::execute);

  private PrivateDatabaseFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws InterruptedException {
    int documents = arguments.count("DOCUMENTS");
    int rounds = arguments.count("ROUNDS");
    System.out.printf(
        Locale.ROOT,
        "authorizing one block with the member log: %.3f µs%n",
        authorizationMicros(arguments.count("--checks")));
    List<Round> publicSamples = new ArrayList<>();
    List<Round> privateSamples = new ArrayList<>();
    for (int i = -(rounds / 3); i < rounds; i++) {
      Round first = round(i % 2 == 0, documents);
      Round second = round(i % 2 != 0, documents);
      if (i >= 0) {
        publicSamples.add(i % 2 == 0 ? second : first);
        privateSamples.add(i % 2 == 0 ? first : second);
      }
    }
    print(
        "written",
        publicSamples.stream().map(Round::write),
        privateSamples.stream().map(Round::write));
    print(
        "fetched",
        publicSamples.stream().map(Round::fetch),
        privateSamples.stream().map(Round::fetch));
  }

  /** The processor time of one round, in seconds. */
  private record Round(double write, double fetch) {}

  private static void print(
      String label, Stream<Double> publicSeconds, Stream<Double> privateSeconds) {
    Samples publicSamples = new Samples("s", publicSeconds.toList());
    Samples privateSamples = new Samples("s", privateSeconds.toList());
    System.out.printf(
        Locale.ROOT,
        "%s: public %s %s, private %s %s, private ÷ public %.2f%n",
        label,
        publicSamples.formatMedian(),
        publicSamples.formatSpread(),
        privateSamples.formatMedian(),
        privateSamples.formatSpread(),
        privateSamples.median() / publicSamples.median());
  }

  private static double cpuSeconds() {
    return CpuClock.processNow() / 1e9;
  }

  private static double authorizationMicros(int checks) {
    KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
    AuthorId author = AuthorId.of(keys.authorKey().publicKey());
    Founding genesis =
        MemberEntries.found(keys.peerKey(), author, "Alice", SystemPorts.entropy()::fill);
    MemberLog log = new MemberLog(genesis.database());
    log.add(
        Block.append(
            author,
            DocumentId.of(new byte[32]),
            Optional.empty(),
            List.of(),
            Block.TYPE_MEMBERS,
            1,
            genesis.entry()));
    List<Cid> heads = log.heads();
    ScopeId scope = ScopeId.of(new byte[32]);
    double startSeconds = 0;
    long allowed = 0;
    for (int i = -checks; i < checks; i++) {
      startSeconds = i == 0 ? cpuSeconds() : startSeconds;
      allowed += log.knows(heads) && log.at(heads).mayWrite(author, scope) ? 1 : 0;
    }
    if (allowed != 2L * checks) {
      throw new IllegalStateException("the founder must be allowed to write");
    }
    return (cpuSeconds() - startSeconds) / checks * 1e6;
  }

  private static Round round(boolean isPrivate, int documents) throws InterruptedException {
    InMemNetwork network = InMemNetwork.create();
    try (Pleach alice = open(network);
        Pleach bob = open(network)) {
      Database aliceDatabase =
          isPrivate ? alice.createPrivateDatabase("Alice") : alice.createDatabase();
      Collection todos = aliceDatabase.createCollection("todos");
      System.gc();
      double startSeconds = cpuSeconds();
      AsyncBatchRunner.run(
          500,
          documents,
          i -> todos.insertOneAsync(Document.of("_id", "todo" + i).with("title", "number " + i)));
      double write = cpuSeconds() - startSeconds;
      Database bobDatabase =
          isPrivate
              ? bob.join(aliceDatabase.members().invite(InviteTerms.of(Role.WRITE)))
              : bob.join(aliceDatabase.invite());
      Collection bobTodos = bobDatabase.awaitCollection("todos", Device.TIMEOUT);
      Device.await(() -> bobTodos.countDocuments(Filter.all()) == documents);
      return new Round(write, cpuSeconds() - startSeconds - write);
    }
  }

  private static Pleach open(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()))
            .build());
  }
}
