package dev.pleach.node.internal.cli;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.text.StandardOutput;
import dev.pleach.simulator.CaseConditions;
import dev.pleach.simulator.CaseReport;
import dev.pleach.simulator.CaseResult;
import dev.pleach.simulator.CaseSummary;
import dev.pleach.simulator.CollectionRuns;
import dev.pleach.simulator.DocumentCase;
import dev.pleach.simulator.DocumentRuns;
import dev.pleach.simulator.NetworkCase;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements {@code pleach simulate}, which runs complete peers deterministically in virtual time.
 */
@Command(
    name = "simulate",
    description = {
      "Simulates complete peers (engine, store, network, clock) in one thread and in"
          + " virtual time.",
      "The same options and seed give the same result, byte for byte. Prints one JSON"
          + " object per run.",
      "The cases document and collection also print a table of medians, maxima and"
          + " target values on standard error.",
      "The exit code is 0 only if all runs converged."
    })
public final class SimulateCommand implements Callable<Integer> {
  private static final long RTT_MILLIS_MAX = 600_000;

  /** The scenario to simulate. */
  enum Case {
    DOCUMENT,
    COLLECTION,
    NETWORK
  }

  @Option(
      names = "--case",
      required = true,
      paramLabel = "CASE",
      description = {
        "document: two peers differ in one document.",
        "collection: two peers differ in some of many documents.",
        "network: peers write to documents while offline, and then connect."
      })
  private @Nullable Case scenario;

  @Option(
      names = "--blocks",
      defaultValue = "1000",
      description = "document: the number of shared blocks. Default: 1000.")
  private int blocks;

  @Option(
      names = "--diff",
      defaultValue = "10",
      description = "document: the total number of blocks by which the peers differ. Default: 10.")
  private int diff;

  @Option(
      names = "--authors",
      defaultValue = "1",
      description = "document: the total number of authors. Default: 1.")
  private int authors;

  @Option(
      names = "--changed-authors",
      description = "document: the number of authors of the differing blocks. Default: all.")
  private @Nullable Integer changedAuthors;

  @Option(
      names = "--behind",
      defaultValue = "one",
      description =
          "document: whether one peer or both peers are behind: one or both. Default: one.")
  private DocumentCase.Behind behind = DocumentCase.Behind.ONE;

  @Option(
      names = "--equivocators",
      defaultValue = "0",
      description =
          "document: the number of authors that fork in the differing blocks. Default: 0.")
  private int equivocators;

  @Option(
      names = "--documents",
      defaultValue = "100",
      description = "collection, network: the total number of documents. Default: 100.")
  private int documents;

  @Option(
      names = "--changed",
      defaultValue = "10",
      description = "collection: the number of documents that differ. Default: 10.")
  private int changed;

  @Option(
      names = "--peers",
      defaultValue = "2",
      description = "network: the number of peers. Default: 2.")
  private int peers;

  @Option(
      names = "--writes",
      defaultValue = "100",
      description = "network: the total number of writes. Default: 100.")
  private int writes;

  @Option(
      names = "--hostile",
      defaultValue = "0",
      description =
          "network: the number of additional peers that lie, stall, flood or forget data."
              + " Default: 0.")
  private int hostile;

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "The seed of all randomness. Default: 1.")
  private long seed;

  @Option(
      names = "--runs",
      defaultValue = "1",
      description = "The number of runs. Each run uses the next seed. Default: 1.")
  private int runs;

  @Option(
      names = "--rtt",
      defaultValue = "100",
      paramLabel = "MS",
      description = "The round-trip time in milliseconds. Default: 100.")
  private long rttMillis;

  @Option(
      names = "--loss",
      defaultValue = "0",
      paramLabel = "P",
      description = "The probability that a frame is lost. Default: 0.")
  private double loss;

  @Option(
      names = "--duplicate",
      defaultValue = "0",
      paramLabel = "P",
      description = "The probability that a frame arrives twice. Default: 0.")
  private double duplicate;

  @Option(
      names = "--warm",
      description = "Measures the second sync of the peers instead of the first.")
  private boolean warm;

  @Option(
      names = "--summary",
      description = "Prints one JSON object of medians and maxima instead of one per run.")
  private boolean summary;

  private @Nullable DocumentRuns document;
  private @Nullable CollectionRuns collection;
  private final CaseSummary measured = new CaseSummary();

  @Override
  public Integer call() {
    // Suppresses the log lines about injected faults. The level must be set before the engine first
    // logs.
    System.setProperty("org.slf4j.simpleLogger.log.dev.pleach.replica", "error");
    if (runs < 1) {
      throw new Failures.BadInputException("--runs is " + runs + ", must be at least 1");
    }
    if (rttMillis < 0 || rttMillis > RTT_MILLIS_MAX) {
      throw new Failures.BadInputException(
          "--rtt is " + rttMillis + ", must be 0.." + RTT_MILLIS_MAX + " milliseconds");
    }
    CaseConditions conditions =
        new CaseConditions(Duration.ofMillis(rttMillis), loss, duplicate, warm);
    PrintStream out = StandardOutput.stream();
    if (summary && scenario == Case.NETWORK) {
      throw new Failures.BadInputException(
          "--summary works only with --case document and collection");
    }
    boolean allConverged = true;
    for (int i = 0; i < runs; i++) {
      allConverged &= run(seed + i, conditions, out);
      out.flush();
    }
    if (scenario != Case.NETWORK) {
      System.err.print(measured.toText());
    }
    if (summary) {
      out.println(measured.toJson());
      out.flush();
    }
    return allConverged ? 0 : 1;
  }

  private boolean run(long runSeed, CaseConditions conditions, PrintStream out) {
    if (scenario == null) {
      throw new Failures.BadInputException("--case is needed: document, collection or network");
    }
    if (scenario == Case.NETWORK) {
      CaseResult result =
          new NetworkCase(runSeed, peers, documents, writes, hostile, conditions).run();
      out.println(result.toJson());
      return result.converged();
    }
    CaseReport report =
        scenario == Case.DOCUMENT ? document(runSeed, conditions) : collection(runSeed, conditions);
    measured.add(report);
    if (!summary) {
      out.println(report.toJson());
    }
    return report.result().converged();
  }

  private CaseReport document(long runSeed, CaseConditions conditions) {
    if (document == null) {
      int changedBy = changedAuthors == null ? authors : changedAuthors;
      document =
          new DocumentRuns(
              new DocumentCase(
                  runSeed, blocks, diff, authors, changedBy, behind, equivocators, conditions));
    }
    return document.run(runSeed);
  }

  private CaseReport collection(long runSeed, CaseConditions conditions) {
    if (collection == null) {
      collection = new CollectionRuns(documents, changed, conditions);
    }
    return collection.run(runSeed);
  }
}
