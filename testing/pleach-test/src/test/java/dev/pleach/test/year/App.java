package dev.pleach.test.year;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Provides what all applications have: a status bar, a list of problems, and photos. Each start of
 * a device creates a new instance.
 */
abstract class App {
  final Pleach pleach;

  /** The problems that the user has not read yet. */
  final Queue<Problem> problems = new ArrayDeque<>();

  /** Receives each problem at the moment of its report, after {@link #problems} has the problem. */
  Consumer<Problem> problemListener = problem -> {};

  private Optional<Database> database = Optional.empty();
  private Optional<SyncState> statusBar = Optional.empty();

  App(Pleach pleach) {
    this.pleach = pleach;
    pleach.watchProblems(
        problem -> {
          if (problem.kind() != Problem.Kind.DIAL_FAILED) {
            problems.add(problem);
            problemListener.accept(problem);
          }
        });
  }

  /** Opens the collections if they have arrived, and returns true if the screens can be shown. */
  abstract boolean openScreens();

  final void use(Database opened) {
    database = Optional.of(opened);
    opened.watchSyncState(state -> statusBar = Optional.of(state));
  }

  final void closeDatabase() {
    database = Optional.empty();
  }

  final boolean hasDatabase() {
    return database.isPresent();
  }

  final Database database() {
    return database.orElseThrow();
  }

  final Optional<SyncState> statusBar() {
    return statusBar;
  }

  final Attachment storePhoto(byte[] photo) {
    try {
      return pleach.attachments().put(new ByteArrayInputStream(photo), "image/jpeg");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  final byte[] readPhoto(Attachment photo) throws IOException {
    try (InputStream in = pleach.attachments().open(photo)) {
      return in.readAllBytes();
    }
  }
}
