package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Replays a {@link History} that edits maps, lists and trees. Each transaction of such a history
 * has one {@link Step}, which the transaction's writer performs on its own replica.
 */
final class Script {
  private Script() {}

  /**
   * The kinds of steps. Each comment names the arguments {@code index}, {@code a} and {@code b}.
   */
  enum Kind {
    /** Creates the writer's replica from the replica of writer 0. */
    FORK,
    /** Applies all commits of the writer {@code index}. */
    MERGE,
    /** Applies the oldest update that the writer {@code index} has sent. */
    RECEIVE,
    /** Reads the replica's version, as a sync does, which ends Pleach's current block. */
    SYNC,
    /** Sets the field "s{@code index}" to a map of six values, at x = {@code a}, y = {@code b}. */
    SHAPE,
    /** Moves the shape {@code index} to x = {@code a}, y = {@code b}. */
    DRAG,
    /** Inserts the number {@code a} into the list at {@code index}. */
    NUMBER,
    /** Inserts an empty map into the list at {@code index}. */
    ROW,
    /** Sets the key "c{@code a}" of the row {@code index} to {@code b}. */
    CELL,
    /** Adds the node {@code index} below the node {@code a}, or as a root if {@code a} is -1. */
    NODE,
    /** Moves the node {@code index} below the node {@code a}. */
    MOVE
  }

  /** A step of a script. Unused arguments are 0. */
  record Step(Kind kind, int index, int a, int b) {
    /** Returns the step as a patch that inserts the step's words. */
    Patch toPatch(boolean isSent) {
      return new Patch(0, 0, kind + " " + index + " " + a + " " + b + (isSent ? " sent" : ""));
    }
  }

  /**
   * A writer's replica.
   *
   * @param allUpdates encodes the commits since the creation of the replica
   * @param sent the single updates that no other writer has received
   */
  record Writer(MeasuredDocument document, Supplier<byte[]> allUpdates, Deque<byte[]> sent) {
    Writer(MeasuredDocument document) {
      this(document, document.trackUpdates(), new ArrayDeque<>());
    }
  }

  /** Performs the steps, and returns the writers. Writer 0 edits the given document. */
  static List<Writer> replay(
      MeasuredDocument empty,
      List<Transaction> transactions,
      UnaryOperator<MeasuredDocument> fork) {
    List<Writer> writers = new ArrayList<>(List.of(new Writer(empty)));
    for (Transaction transaction : transactions) {
      String[] words = transaction.patches().get(0).inserted().split(" ", -1);
      Step step =
          new Step(
              Kind.valueOf(words[0]),
              Integer.parseInt(words[1]),
              Integer.parseInt(words[2]),
              Integer.parseInt(words[3]));
      if (step.kind() == Kind.FORK) {
        writers.add(new Writer(fork.apply(empty)));
      } else if (words.length > 4) {
        Writer writer = writers.get(transaction.writer());
        Supplier<byte[]> update = writer.document().trackUpdates();
        writer.document().change(step);
        writer.sent().add(update.get());
      } else {
        perform(step, writers.get(transaction.writer()).document(), writers);
      }
    }
    return writers;
  }

  private static void perform(Step step, MeasuredDocument document, List<Writer> writers) {
    switch (step.kind()) {
      case MERGE -> document.apply(writers.get(step.index()).allUpdates().get());
      case RECEIVE -> document.apply(writers.get(step.index()).sent().remove());
      case SYNC -> document.endBlock();
      default -> document.change(step);
    }
  }
}
