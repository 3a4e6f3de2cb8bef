package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the recording of one writer into two offline branches. The common text has two sections.
 * One writer replays the first part of the recording in the first section. The other writer replays
 * the following part in the second section, which starts with the result of the first part.
 */
final class RecordedBranches {
  private static final String SEPARATOR = "\n";

  private RecordedBranches() {}

  /** Returns two branches that together have at most the given number of recorded transactions. */
  static History of(History recording, int transactionsMax) {
    int count = Math.min(transactionsMax, recording.transactions().size());
    List<Transaction> first = recording.transactions().subList(0, count / 2);
    List<Transaction> second = recording.transactions().subList(count / 2, count);
    String firstText = apply(first, "");
    List<Transaction> all = new ArrayList<>();
    all.add(new Transaction(0, List.of(), List.of(new Patch(0, 0, SEPARATOR + firstText))));
    int firstHead = addBranch(all, 0, first, 0);
    int secondHead = addBranch(all, 1, second, SEPARATOR.length());
    all.add(new Transaction(0, List.of(firstHead, secondHead), List.of()));
    return TransactionSplitter.split(
        new History(all, firstText + SEPARATOR + apply(second, firstText)));
  }

  /** Appends a branch that starts at transaction 0, and returns the index of the branch's head. */
  private static int addBranch(
      List<Transaction> all, int writer, List<Transaction> recorded, int offset) {
    int head = 0;
    for (Transaction transaction : recorded) {
      List<Patch> patches =
          transaction.patches().stream()
              .map(patch -> new Patch(patch.position() + offset, patch.deleted(), patch.inserted()))
              .toList();
      all.add(new Transaction(writer, List.of(head), patches));
      head = all.size() - 1;
    }
    return head;
  }

  private static String apply(List<Transaction> transactions, String start) {
    StringBuilder text = new StringBuilder(start);
    for (Transaction transaction : transactions) {
      for (Patch patch : transaction.patches()) {
        text.replace(patch.position(), patch.position() + patch.deleted(), patch.inserted());
      }
    }
    return text.toString();
  }
}
