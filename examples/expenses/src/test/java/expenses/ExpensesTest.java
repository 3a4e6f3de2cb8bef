package expenses;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.*;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.replica.NotAllowedException;
import java.awt.EventQueue;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import javax.swing.AbstractButton;
import javax.swing.JButton;
import javax.swing.JComponent;
import javax.swing.plaf.basic.BasicHTML;
import javax.swing.text.JTextComponent;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/** Operates the components of both members, whose devices sync through a host on loopback. */
@Timeout(180)
class ExpensesTest implements BookPanel.Dialogs {
  @TempDir private Path folder;
  private final List<String> recoveryLinks = new ArrayList<>();
  private final List<Integer> shownPixels = new ArrayList<>();
  private Path chosenFile;
  private int port;
  private Devices devices;
  private BookPanel alice;
  private BookPanel bob;

  @BeforeEach
  void startOnFreePort() throws IOException {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = probe.getLocalPort();
    }
    start();
  }

  @AfterEach
  void stop() {
    get(() -> CompletableFuture.allOf(alice.stop(), bob.stop())).join();
    devices.close();
  }

  @Test
  void approval_needsAnAdmin_andCoversOnlyTheSeenVersion() {
    joinAndAddBalls();
    selectAndClick(bob, bob.approve);
    awaitText(bob.error, "Only the treasurer can approve an expense. Ask");
    selectAndClick(alice, alice.approve);
    awaitBoth("[Balls, Bob, 12.50, , Approved]");

    Collection approvals = devices.bob().findDatabase("club").orElseThrow().collection("approvals");
    assertThrows(
        NotAllowedException.class,
        () -> approvals.updateOne(Filter.all(), Update.set("expense.amount", 99)));
    assertThrows(NotAllowedException.class, () -> approvals.deleteOne(Filter.all()));

    change(bob, "Balls", "99");
    awaitBoth("[Balls, Bob, 99.00, , Open]");
    click(bob.undo);
    awaitBoth("[Balls, Bob, 12.50, , Approved]");

    change(bob, "Balls", "13");
    awaitBoth("[Balls, Bob, 13.00, , Open]");
    goOffline(bob);
    change(bob, "Balls", "130");
    selectAndClick(alice, alice.approve);
    awaitRows(alice, "[Balls, Bob, 13.00, , Approved]");
    click(bob.offline);
    awaitBoth("[Balls, Bob, 130.00, , Open]");
  }

  @Test
  void concurrentEdits_showAConflictToBoth_andEitherMemberResolvesTheConflict() {
    joinAndAddBalls();
    goOffline(bob);
    change(bob, "Red balls", "14");
    awaitText(bob.status, "Not saved");
    change(alice, "Blue balls", "15");
    click(bob.offline);

    for (BookPanel panel : List.of(alice, bob)) {
      awaitChoices(
          panel,
          "Alice's amount: 15.00",
          "Alice's title: Blue balls",
          "Bob's amount: 14.00",
          "Bob's title: Red balls");
      awaitEquals("Conflict", () -> panel.table.getValueAt(0, 4));
      assertFalse(get(panel.approve::isEnabled));
    }
    choose(alice, "Keep Bob's amount: 14.00");
    choose(bob, "Keep Alice's title: Blue balls");

    awaitBoth("[Blue balls, Bob, 14.00, , Open]");
    awaitText(bob.status, "All saved");

    type(bob, "Green balls", "14.00");
    change(alice, "Blue balls", "16");
    awaitBoth("[Blue balls, Bob, 16.00, , Open]");
    click(bob.change);
    awaitBoth("[Green balls, Bob, 16.00, , Open]");
  }

  @Test
  void conflict_overwrittenValuesAndReceipts_namesTheAuthorOfEachCurrentValue() throws IOException {
    joinAndAddBalls();
    goOffline(bob);
    change(alice, "Balls", "14");
    change(alice, "Balls", "15");
    change(bob, "Balls", "15");
    change(bob, "Balls", "14");
    for (BookPanel panel : List.of(alice, bob)) {
      chosenFile = folder.resolve("receipt.png");
      int width = panel == alice ? 1 : 2;
      ImageIO.write(
          new BufferedImage(width, 1, BufferedImage.TYPE_INT_RGB), "png", chosenFile.toFile());
      selectAndClick(panel, panel.attach);
      awaitEquals("yes", () -> panel.table.getValueAt(0, 3));
    }
    click(bob.offline);

    for (BookPanel panel : List.of(alice, bob)) {
      awaitChoices(
          panel,
          "Alice's amount: 15.00",
          "Alice's receipt",
          "Bob's amount: 14.00",
          "Bob's receipt");
    }

    goOffline(bob);
    choose(alice, "Keep Alice's amount: 15.00");
    choose(bob, "Keep Bob's amount: 14.00");
    awaitChoices(alice, "Alice's receipt", "Bob's receipt");
    awaitChoices(bob, "Alice's receipt", "Bob's receipt");
    click(bob.offline);
    awaitChoices(
        alice, "Alice's amount: 15.00", "Alice's receipt", "Bob's amount: 14.00", "Bob's receipt");
  }

  @Test
  void recoveryLink_copiedInGroups_makesANewDeviceAnOwner() {
    joinAndAddBalls();
    String paper = recoveryLinks.get(0);
    assertTrue(paper.matches("pleach:(\n[a-z2-7]{1,4}( [a-z2-7]{1,4}){0,6})+"), paper);

    try (Pleach replacement = Pleach.open(folder.resolve("new"), options -> options.listen())) {
      Database recovered = replacement.join(paper.toUpperCase(Locale.ROOT));
      replacement.join(club().invite()); // The recovery link lacks the address of the host.

      awaitEquals(Optional.of(Role.OWNER), () -> recovered.members().self().flatMap(Member::role));
    }
  }

  @Test
  void schemaRoleAndRemoval_areExplainedWithARemedy() {
    joinAndAddBalls();
    club()
        .collection("expenses")
        .setSchema(Document.parse("{\"properties\": {\"title\": {\"maxLength\": 9}}}"));
    type(alice, "A very long title", "1");
    click(alice.add);
    awaitText(alice.error, "The book does not accept these values");

    club().members().grant("Bob", Role.READ, List.of());
    Database ofBob = devices.bob().findDatabase("club").orElseThrow();
    awaitEquals(Optional.of(Role.READ), () -> ofBob.members().self().flatMap(Member::role));
    select(bob);
    type(bob, "Net", "40");
    for (JButton button : List.of(bob.add, bob.change, bob.approve, bob.undo)) {
      click(button);
      awaitText(bob.error, "You can only read the book. Ask the treasurer");
    }

    club().members().revoke("Bob");
    awaitText(bob.status, "removed from the club. Ask the treasurer for a new invite");
    assertFalse(get(bob.add::isEnabled));
    selectAndClick(bob, bob.change);
    awaitText(bob.error, "removed from the club");
    join(inviteToAnotherClub());
    awaitText(bob.error, "This invite is for another club");
    inviteBob();
    click(bob.add);
    awaitBoth("[Balls, Bob, 12.50, , Open]", "[Net, Bob, 40.00, , Open]");
  }

  @Test
  void open_folderOrPortInUse_isExplained() {
    Exception twice =
        assertThrows(RuntimeException.class, () -> Devices.open(folder, port, link -> {}));
    assertTrue(Messages.describe(twice).contains("already running"), twice::toString);

    Path other = folder.resolve("other");
    Exception taken =
        assertThrows(RuntimeException.class, () -> Devices.open(other, port, link -> {}));
    assertTrue(Messages.describe(taken).contains("-Dport="), taken::toString);
  }

  @Test
  void receiptAndOfflineEdit_surviveARestart() throws IOException {
    joinAndAddBalls();
    chosenFile = Files.writeString(folder.resolve("receipt.png"), "no image");
    selectAndClick(bob, bob.attach);
    awaitText(bob.error, "JPEG or PNG");
    Files.delete(chosenFile);
    click(bob.attach);
    awaitText(bob.error, "The file cannot be read");
    BufferedImage photo = new BufferedImage(4, 4, BufferedImage.TYPE_INT_RGB);
    photo.setRGB(0, 0, 0xFF123456);
    ImageIO.write(photo, "png", chosenFile.toFile());
    click(bob.attach);
    awaitBoth("[Balls, Bob, 12.50, yes, Open]");
    awaitText(bob.status, "All saved");
    selectAndClick(alice, alice.approve);
    goOffline(bob);
    type(bob, "Net", "40");
    click(bob.add);

    stop();
    start();

    awaitBoth("[Balls, Bob, 12.50, yes, Approved]", "[Net, Bob, 40.00, , Open]");
    assertEquals(1, recoveryLinks.size());
    goOffline(bob);
    goOffline(alice);
    selectAndClick(alice, alice.showReceipt);
    awaitText(alice.error, "The receipt has not reached this device");
    click(alice.offline);
    awaitText(alice.status, "All saved");
    selectAndClick(alice, alice.showReceipt);
    awaitEquals(List.of(0xFF123456), () -> List.copyOf(shownPixels));
  }

  @Test
  void wrongInput_isExplained_andMarkupStaysText() {
    join("hello");
    awaitText(bob.error, "incomplete or mistyped");
    join(recoveryLinks.get(0));
    awaitText(bob.error, "the treasurer's recovery link");
    join(club().invite().link());
    awaitText(bob.error, "no invite to a club");
    join(club().members().invite(InviteTerms.of(Role.WRITE)).link().replaceFirst(":.", ":0"));
    awaitText(bob.error, "the digits 2 to 7");
    join(devices.alice().publicDatabase("public").invite().link());
    awaitText(bob.error, "no invite to a club");
    join(inviteToAnotherClub());
    awaitText(bob.status, "Joining");
    inviteBob();
    click(alice.add);
    awaitText(alice.error, "what the expense was for");
    for (String wrong : List.of("", "ten", "-5", "1,250", "1.250,00", "1e9")) {
      type(alice, "Tea", wrong);
      click(alice.add);
      awaitText(alice.error, "Enter an amount");
      assertEquals(wrong, get(alice.amount::getText));
    }

    type(alice, "<html><b>Tea", " 3.5 ");
    click(alice.add);
    awaitBoth("[<html><b>Tea, Alice, 3.50, , Open]");
    var cell = get(() -> bob.table.prepareRenderer(bob.table.getCellRenderer(0, 0), 0, 0));
    assertNull(((JComponent) cell).getClientProperty(BasicHTML.propertyKey));

    selectAndClick(alice, alice.approve);
    awaitBoth("[<html><b>Tea, Alice, 3.50, , Approved]");
    assertFalse(get(alice.undo::isEnabled));

    type(bob, "Coffee", "4");
    select(bob);
    assertEquals("Coffee", get(bob.title::getText));
    click(bob.change);
    awaitText(bob.error, "Only the member who paid and the treasurer can change");
  }

  @Override
  public Optional<Path> chooseFile() {
    return Optional.of(chosenFile);
  }

  @Override
  public void showImage(BufferedImage image) {
    shownPixels.add(image.getRGB(0, 0));
  }

  private void start() {
    devices = Devices.open(folder, port, recoveryLinks::add);
    alice = get(() -> new BookPanel("Alice", new ExpenseBook(devices.alice()), this));
    bob = get(() -> new BookPanel("Bob", new ExpenseBook(devices.bob()), this));
  }

  private Database club() {
    return devices.alice().findDatabase("club").orElseThrow();
  }

  private String inviteToAnotherClub() {
    Database other = devices.alice().privateDatabase("another club");
    return other.members().invite(InviteTerms.of(Role.WRITE)).link();
  }

  private void inviteBob() {
    run(() -> alice.link.setText(""));
    click(alice.invite);
    awaitText(alice.link, "pleach:");
    join(get(alice.link::getText));
  }

  private void join(String link) {
    run(() -> bob.link.setText(link));
    click(bob.join);
  }

  private void joinAndAddBalls() {
    inviteBob();
    type(bob, "Balls", "12,50");
    click(bob.add);
    awaitBoth("[Balls, Bob, 12.50, , Open]");
  }

  private static void goOffline(BookPanel panel) {
    click(panel.offline);
    awaitText(panel.status, "offline");
  }

  private static void change(BookPanel panel, String title, String amount) {
    select(panel);
    type(panel, title, amount);
    click(panel.change);
    awaitEquals("", panel.title::getText);
  }

  private static void type(BookPanel panel, String title, String amount) {
    run(
        () -> {
          panel.title.setText(title);
          panel.amount.setText(amount);
        });
  }

  private static void select(BookPanel panel) {
    run(() -> panel.table.setRowSelectionInterval(0, 0));
  }

  private static void selectAndClick(BookPanel panel, JButton button) {
    select(panel);
    click(button);
  }

  private static void awaitChoices(BookPanel panel, String... sortedLabels) {
    select(panel);
    awaitEquals(
        Stream.of(sortedLabels).map(label -> "Keep " + label).toList(),
        () ->
            Stream.of(panel.choices.getComponents())
                .map(button -> ((JButton) button).getText())
                .sorted()
                .toList());
  }

  private static void choose(BookPanel panel, String label) {
    Stream<JButton> buttons = Stream.of(get(panel.choices::getComponents)).map(JButton.class::cast);
    click(buttons.filter(button -> button.getText().equals(label)).findFirst().orElseThrow());
  }

  private static void click(AbstractButton button) {
    awaitEquals(true, () -> button.isVisible() && button.isEnabled());
    run(() -> button.doClick(0));
  }

  private void awaitBoth(String... rows) {
    awaitRows(alice, rows);
    awaitRows(bob, rows);
  }

  private static void awaitRows(BookPanel panel, String... rows) {
    awaitEquals(List.of(rows).toString(), () -> panel.cells.getDataVector().toString());
  }

  private static void awaitText(JTextComponent field, String part) {
    awaitEquals(part, () -> field.getText().contains(part) ? part : field.getText());
  }

  private static void awaitEquals(Object expected, Supplier<?> actual) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertEquals(expected, get(actual)));
  }

  private static void run(Runnable action) {
    CompletableFuture.runAsync(action, EventQueue::invokeLater).join();
  }

  private static <T> T get(Supplier<T> query) {
    return CompletableFuture.supplyAsync(query, EventQueue::invokeLater).join();
  }
}
