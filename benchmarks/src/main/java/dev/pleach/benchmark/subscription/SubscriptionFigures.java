package dev.pleach.benchmark.subscription;

import dev.pleach.benchmark.subscription.SubscriptionRun.Kind;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import java.util.List;

/** Compares phones that subscribe to 1 % of a private collection with a full device. */
public final class SubscriptionFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("SubscriptionFigures", "Measures subscribers of a member and of a host.")
          .repeated("DOCUMENTS", "10000 100000", "the number of documents; each gives one table")
          .option("--devices LIST", "full,source,host,mixed", "the columns of a table")
          .details(
              """
              An office writes jobs into a private database with a host. The devices are:

                full    syncs all jobs with the host
                source  subscribes to 1 % of the jobs, and reaches only the office
                host    subscribes to the same jobs, and reaches only the host
                mixed   is like host, but also reaches the office during the first sync

              The program fails if a device lacks a job, or has an outdated or unwanted job.
              The figures of the heap need java -XX:+UseSerialGC -XX:MarkSweepDeadRatio=0.
              """)
          .build(SubscriptionFigures::execute);

  private SubscriptionFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    List<Integer> counts = arguments.counts("DOCUMENTS", 1);
    List<Kind> kinds =
        arguments.choose(
            "--devices", arguments.commaSeparated("--devices"), Kind.values(), Kind::id);
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "error");
    for (int count : counts) {
      try (SubscriptionRun run = new SubscriptionRun(count)) {
        System.out.println(run.measure(kinds).toMarkdown());
      }
    }
  }
}
