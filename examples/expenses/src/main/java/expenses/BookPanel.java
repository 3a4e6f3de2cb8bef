package expenses;

import static java.awt.EventQueue.invokeLater;

import expenses.ExpenseBook.Choice;
import expenses.ExpenseBook.Row;
import expenses.ExpenseBook.Snapshot;
import java.awt.image.BufferedImage;
import java.io.*;
import java.nio.file.*;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.*;
import java.util.function.Consumer;
import javax.imageio.ImageIO;
import javax.swing.*;

/** Displays one member's book. Background threads call the book, because the calls block. */
final class BookPanel extends BookLayout {
  /** The dialogs, which a test without a display replaces. */
  interface Dialogs {
    Optional<Path> chooseFile();

    void showImage(BufferedImage image);
  }

  private final ExecutorService worker = Executors.newSingleThreadExecutor();
  private final ExpenseBook book;
  private final Dialogs dialogs;
  private Snapshot shown = new Snapshot(false, false, false, "", List.of());
  private Expense edited; // The version that was copied into the form, or null.
  private boolean isDisplaying;

  BookPanel(String member, ExpenseBook book, Dialogs dialogs) {
    super(member);
    this.book = book;
    this.dialogs = dialogs;
    table.getSelectionModel().addListSelectionListener(event -> fillForm(false));
    offline.addActionListener(event -> run(offline.isSelected(), off -> book.setOnline(!off)));
    invite.addActionListener(event -> run("Bob", this::createInvite));
    join.addActionListener(event -> run(link.getText(), book::join));
    add.addActionListener(event -> submitForm(Expense.blank()));
    change.addActionListener(event -> submitForm(edited));
    attach.addActionListener(event -> attachReceipt(selectedExpense()));
    showReceipt.addActionListener(event -> startDownload(selectedExpense()));
    approve.addActionListener(event -> run(selectedExpense(), book::approve));
    undo.addActionListener(event -> run(book, ExpenseBook::undo));
    display(shown);
    run(book, any -> book.start(() -> invokeLater(this::refresh), this::showError));
  }

  /** Stops the worker. The result completes after the user's last action has ended. */
  CompletableFuture<Void> stop() {
    CompletableFuture<Void> idle = CompletableFuture.runAsync(() -> {}, worker);
    worker.shutdown();
    return idle;
  }

  /** Runs a user's action with a value from the window, and then displays the result. */
  private <T> void run(T input, Consumer<T> action) {
    error.setText("");
    worker.execute(() -> runOrShowError(input, action));
    refresh();
  }

  private void refresh() {
    if (!worker.isShutdown()) {
      worker.execute(() -> runOrShowError(book, this::loadSnapshot));
    }
  }

  private void loadSnapshot(ExpenseBook source) {
    Snapshot next = source.read();
    invokeLater(() -> display(next));
  }

  private <T> void runOrShowError(T input, Consumer<T> task) {
    try {
      task.accept(input);
    } catch (RuntimeException e) {
      showError(Messages.describe(e));
    }
  }

  private void showError(String message) {
    invokeLater(() -> error.setText(message));
  }

  private void createInvite(String name) {
    String text = book.invite(name);
    invokeLater(
        () -> {
          link.setText(text);
          link.selectAll();
          link.requestFocusInWindow();
        });
  }

  /** Saves the form, which keeps its text if the write fails. */
  private void submitForm(Expense seen) {
    run(
        formText(),
        typed -> {
          book.save(seen, seen.withInput(typed.get(0), typed.get(1)));
          invokeLater(
              () -> {
                if (formText().equals(typed)) {
                  table.clearSelection();
                  fillForm(true);
                }
              });
        });
  }

  private void attachReceipt(Expense expense) {
    Consumer<Path> store =
        file -> {
          try (InputStream in = Files.newInputStream(file)) {
            decodeImage(in, "A receipt must be a JPEG or PNG image. Choose another file.");
            book.attachReceipt(expense, file);
          } catch (IOException e) {
            throw new RefusalException("The file cannot be read. Choose another file.", e);
          }
        };
    dialogs.chooseFile().ifPresent(file -> run(file, store));
  }

  /** Uses another thread, because a download waits for the network and must not delay edits. */
  private void startDownload(Expense expense) {
    error.setText("");
    showReceipt.setText("Loading...");
    CompletableFuture.runAsync(() -> runOrShowError(expense, this::loadReceipt))
        .thenRun(() -> invokeLater(() -> showReceipt.setText("Show receipt")));
  }

  private void loadReceipt(Expense expense) {
    try (InputStream in = book.openReceipt(expense)) {
      BufferedImage image =
          decodeImage(in, "The receipt is not an image. Ask the member who paid for a new photo.");
      invokeLater(() -> dialogs.showImage(image));
    } catch (IOException e) {
      throw new RefusalException(
          "The receipt has not reached this device. Go online, and try again.", e);
    }
  }

  /** Throws an IOException if the stream fails, and the refusal if the content is no image. */
  private static BufferedImage decodeImage(InputStream in, String refusal) throws IOException {
    InputStream content = new ByteArrayInputStream(in.readAllBytes());
    try {
      return Optional.ofNullable(ImageIO.read(content)).orElseThrow(IOException::new);
    } catch (IOException e) {
      throw new RefusalException(refusal, e);
    }
  }

  /** Displays a snapshot, and keeps the selection and the text that the user is typing. */
  private void display(Snapshot next) {
    isDisplaying = true;
    shown = next;
    cells.setRowCount(0);
    for (Row row : next.rows()) {
      Expense expense = row.expense();
      String receipt = expense.receipt().isPresent() ? "yes" : "";
      String state = !row.choices().isEmpty() ? "Conflict" : row.isApproved() ? "Approved" : "Open";
      cells.addRow(new Object[] {expense.title(), row.payer(), expense.amount(), receipt, state});
      if (edited != null && edited.id().equals(expense.id())) {
        table.setRowSelectionInterval(cells.getRowCount() - 1, cells.getRowCount() - 1);
      }
    }
    isDisplaying = false;
    if (formText().equals(textOf(edited)) && !Objects.equals(edited, selectedExpense())) {
      fillForm(false);
    }
    status.setText(next.status());
    updateButtons();
  }

  /** Copies the selected expense into the form, unless the form has text that is not stored. */
  private void fillForm(boolean isStored) {
    if (!isDisplaying) {
      boolean mayReplace =
          isStored || formText().equals(textOf(edited)) || formText().equals(textOf(null));
      edited = selectedExpense();
      if (mayReplace) {
        title.setText(textOf(edited).get(0));
        amount.setText(textOf(edited).get(1));
      }
      updateButtons();
    }
  }

  private void updateButtons() {
    Optional<Row> row = selectedRow();
    List<Choice> values = row.map(Row::choices).orElse(List.of());
    invite.setVisible(shown.isAdmin());
    join.setVisible(!shown.isAdmin());
    join.setEnabled(!shown.isJoined());
    add.setEnabled(shown.isJoined());
    undo.setEnabled(shown.canUndo());
    change.setEnabled(row.isPresent());
    attach.setEnabled(row.isPresent());
    showReceipt.setEnabled(row.flatMap(one -> one.expense().receipt()).isPresent());
    // Bob can click this button too, to demonstrate that Pleach enforces the rules.
    approve.setEnabled(row.isPresent() && !row.get().isApproved() && values.isEmpty());
    choices.removeAll();
    for (Choice choice : values) {
      JButton keep = new JButton("Keep " + choice.label());
      keep.addActionListener(event -> run(selectedExpense(), seen -> book.resolve(seen, choice)));
      choices.add(keep);
    }
    choices.revalidate();
    choices.repaint();
  }

  private Optional<Row> selectedRow() {
    return Optional.of(table.getSelectedRow()).filter(index -> index >= 0).map(shown.rows()::get);
  }

  private Expense selectedExpense() {
    return selectedRow().map(Row::expense).orElse(null);
  }

  private List<String> formText() {
    return List.of(title.getText(), amount.getText());
  }

  private static List<String> textOf(Expense expense) {
    return expense == null ? List.of("", "") : List.of("" + expense.title(), "" + expense.amount());
  }
}
