package inspection;

import static org.junit.jupiter.api.Assertions.*;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.*;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import inspection.Inspections.*;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the inspection app with several devices. Ann runs the office, and Bob has a tablet. Each
 * device has its own folder, and all devices connect over loopback.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InspectionsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final byte[] JPEG = {(byte) 0xFF, (byte) 0xD8, 1, 2, 3};

  @TempDir private Path folder;
  private final Map<String, Pleach> devices = new HashMap<>();
  private Database firm;
  private Inspections ann;
  private Inspections bob;

  @BeforeEach
  void setUp() {
    firm = Inspections.createFirm(open("Ann", true), "Ann");
    ann = new Inspections(devices.get("Ann"), firm);
    ann.addFlat("a1", "Zollweg 1");
    ann.addFlat("a2", "Überweg 2");
    bob = join("Bob", Role.WRITE);
  }

  @AfterEach
  void tearDown() {
    devices.values().forEach(Pleach::close);
  }

  private Pleach open(String name, boolean isOnline) {
    if (devices.containsKey(name)) {
      devices.get(name).close();
    }
    String[] loopback = {"/ip4/127.0.0.1/tcp/0"};
    Path deviceFolder = folder.resolve(name);
    devices.put(
        name, Pleach.open(deviceFolder, isOnline ? o -> o.listen(loopback) : o -> o.offline()));
    return devices.get(name);
  }

  private Inspections join(String name, Role role) {
    String link = firm.members().invite(InviteTerms.of(role).withName(name)).link();
    Database joined = open(name, true).join(link).setName("firm");
    joined.awaitCollection("defects", TIMEOUT);
    CompletableFuture<Boolean> hasFlats = new CompletableFuture<>();
    Find flats = joined.awaitCollection("flats", TIMEOUT).find();
    try (Watch watch = flats.watch((all, changes) -> completeIf(all.size() == 2, hasFlats))) {
      hasFlats.join();
    }
    return new Inspections(devices.get(name), joined);
  }

  private static void completeIf(boolean condition, CompletableFuture<Boolean> result) {
    if (condition) {
      result.complete(true);
    }
  }

  private Inspections restartBob(boolean isOnline) {
    Pleach tablet = open("Bob", isOnline);
    return new Inspections(tablet, tablet.database("firm"));
  }

  private void awaitAcknowledgement(WriteResult bobsWrite) {
    assertTrue(devices.get("Bob").database("firm").awaitPeers(bobsWrite, 1, TIMEOUT));
  }

  private static WriteResult report(Inspections app, String flat, String title, String cost)
      throws IOException {
    return app.report(flat, title, cost, new ByteArrayInputStream(JPEG));
  }

  @Test
  void defects_reachTheOfficeWithPhotosAndCosts() throws IOException {
    CompletableFuture<Boolean> isDisplayed = new CompletableFuture<>();
    ann.watchMostExpensive(
        list -> completeIf(list.size() == 3 && list.get(0).title().equals("Roof"), isDisplayed));

    report(bob, "a1", "Damp wall", "120.10");
    report(bob, "a2", "Roof", "900");
    assertThrows(IllegalArgumentException.class, () -> report(bob, "a9", "Door", "1"));
    awaitAcknowledgement(report(bob, "a1", "Wallpaper", "0.20"));

    isDisplayed.join();
    assertEquals(2, ann.flat("a1").defects());
    assertEquals(0, new BigDecimal("120.30").compareTo(ann.costs().get("Zollweg 1")));
    assertEquals(List.of("Überweg 2", "Zollweg 1"), ann.addresses());
    List<Defect> found = ann.search("wal");
    assertEquals(List.of("Damp wall", "Wallpaper"), found.stream().map(Defect::title).toList());
    Attachment photo = found.get(0).photo();
    assertArrayEquals(JPEG, devices.get("Ann").attachments().open(photo).readAllBytes());
  }

  @Test
  void offlineEdits_syncThroughAFolder_andUndoKeepsRemoteEdits() throws IOException {
    bob = restartBob(false);
    bob.saveNotes(bob.flat("a1"), "Notes: smells damp");
    bob.tick("a1", "stove");
    ann.addCheck("a1", "sink", "kitchen");
    ann.saveNotes(ann.flat("a1"), "Urgent! Notes:");

    String stick = "folder:" + Files.createDirectory(folder.resolve("stick"));
    devices.get("Bob").via(stick).sync().toCompletableFuture().join();
    devices.get("Ann").via(stick).sync().toCompletableFuture().join();

    assertEquals("Urgent! Notes: smells damp", ann.flat("a1").notes());
    List<Check> kitchen = ann.flat("a1").checks().get(0).children();
    assertEquals(List.of(true, false), kitchen.stream().map(Check::done).toList());
    assertTrue(ann.authorsOfNotes("a1").containsAll(List.of("Ann", "Bob")));
    assertTrue(ann.undo());
    assertEquals("Notes: smells damp", ann.flat("a1").notes());
  }

  @Test
  void tenant_readsAndCannotWrite() {
    Inspections tenant = join("Tom", Role.READ);

    assertEquals("Zollweg 1", tenant.flat("a1").address());
    assertThrows(NotAllowedException.class, () -> tenant.tick("a1", "stove"));
  }

  @Test
  void removedDevice_earlierWritesRemain_laterWritesHaveNoEffect() throws IOException {
    awaitAcknowledgement(report(bob, "a1", "Damp wall", "120"));
    Inspections thief = restartBob(false);
    report(thief, "a1", "Gold taps", "9000");
    firm.members().removeDevice(devices.get("Bob").replica().peerId());

    Inspections spare = join("Bea", Role.WRITE);
    Path backup = folder.resolve("thief.car");
    devices.get("Bob").database("firm").backup(backup);
    devices.get("Ann").restore(backup);

    assertEquals(1, spare.flat("a1").defects());
    assertEquals(List.of(), ann.search("gold"));
    assertEquals(1, ann.search("damp").size());
  }

  @Test
  void officeOffline_reportsDialFailureAndNoAcknowledgement() {
    CompletableFuture<Boolean> isReported = new CompletableFuture<>();
    devices.get("Ann").close();
    bob = restartBob(true);
    devices
        .get("Bob")
        .watchProblems(p -> completeIf(p.kind() == Problem.Kind.DIAL_FAILED, isReported));

    WriteResult write = bob.tick("a1", "stove");

    isReported.join();
    assertFalse(devices.get("Bob").database("firm").awaitPeers(write, 1, Duration.ZERO));
  }
}
