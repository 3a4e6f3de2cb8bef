package dev.pleach.test.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.file.FolderStorageProvider;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.StorageSync;
import dev.pleach.simulator.internal.storage.DiskContents;
import dev.pleach.test.NetworkInspector;
import dev.pleach.test.TestDevice;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs scenarios of the model-based tester, and saves their data together with what the devices
 * show. ScenarioStoresTest compiles this file against the earlier build and that build's tester, so
 * no change of today's code affects the result.
 *
 * <p>The first argument is the output folder, and the other arguments are seeds. Each seed gets a
 * folder with these contents:
 *
 * <ul>
 *   <li>{@code NAME/} is the data folder of a device, and {@code shared/} is the sync folder.
 *   <li>{@code devices.txt} lists the devices, and {@code time.txt} has the time of their clocks.
 *   <li>{@code NAME.txt} has what a device shows after a restart without connections.
 *   <li>{@code from-folder.txt} has what a new device shows that joins with {@code link.txt}, and
 *       reads only the sync folder. Both files exist only if the scenario has a sync folder.
 *   <li>{@code from-peers.txt} has what a new device shows after all devices have synced.
 *   <li>{@code steps.txt} lists the steps, and {@code events.txt} lists what the steps achieved.
 * </ul>
 */
final class ScenarioWriter {
  private static final String NEW_MEMBER = "new member";

  /** Scenarios with these features get no random feature that needs a private database. */
  private static final Set<Feature> PUBLIC_FEATURES =
      Set.of(Feature.FOLDER, Feature.ERASE, Feature.PURGE);

  /** The features that are added to the random features of consecutive seeds. */
  private static final List<Set<Feature>> ADDED_FEATURES =
      List.of(
          Set.of(Feature.MEMBERS, Feature.ERASE),
          Set.of(Feature.DEVICE_REMOVALS, Feature.PURGE),
          PUBLIC_FEATURES,
          Set.of(Feature.FOLDER, Feature.MEMBERS));

  /** The features that exclude removals, or that need options which no store records. */
  private static final Set<Feature> UNSUPPORTED_FEATURES =
      Set.of(Feature.SEQUENTIAL, Feature.WRITE_RULES, Feature.STORAGE_LIMITS);

  /** The features that take much time, and that mainly test the network or the running program. */
  private static final Set<Feature> SLOW_FEATURES =
      Set.of(
          Feature.BACKUPS,
          Feature.BANDWIDTH,
          Feature.FRAME_LOSS,
          Feature.HOSTING,
          Feature.HOST_LOSS,
          Feature.HOST_SCANS,
          Feature.LIVE_QUERIES,
          Feature.WAITS);

  private static final int STEPS = 30;

  private final Run run;
  private final Path folder;

  private ScenarioWriter(Run run, Path folder) {
    this.run = run;
    this.folder = folder;
  }

  public static void main(String[] arguments) throws IOException {
    for (String argument : List.of(arguments).subList(1, arguments.length)) {
      long seed = Long.parseLong(argument);
      Set<Feature> features = featuresOf(seed);
      Scenario scenario = Scenario.draw(seed, features).withoutOperations(STEPS, Integer.MAX_VALUE);
      Path output = Files.createDirectories(Path.of(arguments[0]));
      Path folder = Files.createTempDirectory(output, "incomplete");
      Outcome outcome = Run.execute(scenario, run -> new ScenarioWriter(run, folder).write(seed));
      if (!Files.exists(folder.resolve("from-peers.txt"))) {
        throw new IllegalStateException("the seed " + seed + " failed: " + outcome.violations());
      }
      Files.writeString(
          folder.resolve("steps.txt"), features + "\n" + String.join("\n", outcome.steps()));
      Files.move(folder, output.resolve(argument));
    }
  }

  private static Set<Feature> featuresOf(long seed) {
    Set<Feature> added = ADDED_FEATURES.get(Math.floorMod(seed, ADDED_FEATURES.size()));
    Set<Feature> features = EnumSet.copyOf(Scenario.featuresOf(seed));
    if (added == PUBLIC_FEATURES) {
      features.retainAll(EnumSet.range(Feature.OPERATORS, Feature.MARKS));
      features.remove(Feature.MEMBERS);
    }
    features.addAll(added);
    features.removeAll(UNSUPPORTED_FEATURES);
    features.removeAll(SLOW_FEATURES);
    return features;
  }

  private void write(long seed) {
    run.network.recover();
    run.network.disconnectAll();
    Optional<String> link =
        run.usesFolder() ? Optional.of(inviteThroughFolder()) : Optional.empty();
    List<TestDevice> devices = run.network.devices();
    devices.forEach(seed % 3 == 0 ? TestDevice::crash : TestDevice::stop);
    devices.forEach(this::saveDevice);
    save("devices", devices.stream().map(TestDevice::name).toList());
    save("time", List.of(run.owner().device.now().toString()));
    link.ifPresent(this::saveSyncFolder);

    devices.forEach(TestDevice::start);
    run.network.settle();
    devices.forEach(device -> save(device.name(), describeWithAttachments(device.pleach())));
    List<String> events = events();

    if (link.isPresent()) {
      TestDevice reader = run.network.device("from-folder");
      reader.pleach().join(link.orElseThrow());
      reader.pleach().syncThrough(SharingActions.FOLDER);
      run.network.settle();
      save(reader.name(), describe(reader.pleach()));
      if (documents(reader.pleach()).findAny().isPresent()) {
        events.add(run.isPrivate() ? "private folder" : "public folder");
      }
      reader.stop();
    }
    save("events", events);

    run.network.heal();
    run.network.settle();
    TestDevice newcomer = run.network.device("from-peers");
    newcomer.pleach().join(invite(NEW_MEMBER));
    run.network.settle();
    save(newcomer.name(), describe(newcomer.pleach()));
  }

  private String inviteThroughFolder() {
    String link = invite(NEW_MEMBER + " of the folder");
    try (StorageSync sync = run.owner().device.pleach().syncThrough(SharingActions.FOLDER)) {
      run.network.settle();
    }
    return link;
  }

  private String invite(String name) {
    Database database = run.owner().database();
    return database.isPrivate()
        ? database.members().invite(InviteTerms.of(Role.WRITE).withName(name)).link()
        : database.invite().link();
  }

  /** Lists the kinds of steps that have taken effect in a store. */
  private List<String> events() {
    List<String> events = new ArrayList<>();
    if (run.isPrivate()
        && run.owner().database().members().list().stream()
            .anyMatch(
                member ->
                    member.role().isEmpty()
                        || member.devices().stream().anyMatch(Member.Device::isOut))) {
      events.add("removal");
    }
    if (!run.model.erased.isEmpty()) {
      events.add("erasure");
    }
    if (run.network.devices().stream()
        .flatMap(device -> NetworkInspector.disk(device).blocks().values().stream())
        .anyMatch(signed -> signed.block().isStub())) {
      events.add("purge");
    }
    return events;
  }

  /** Copies the simulated disk and the keys of a device into a real data folder. */
  private void saveDevice(TestDevice device) {
    Path data = folder.resolve(device.name());
    KeyStore keys = field(device, "keys");
    keyFiles(data, keys.peerKey()).peerKey();
    keyFiles(data, keys.authorKey()).authorKey();

    DiskContents disk = field(NetworkInspector.disk(device), "contents");
    Map<?, SignedBlock> blocks = field(disk, "blocks");
    List<HeadMove> heads = new ArrayList<>();
    disk.heads.forEach((id, frontier) -> heads.add(new HeadMove(id, Frontier.EMPTY, frontier)));
    List<IndexRow> rows = new ArrayList<>();
    disk.indexes.forEach(
        (index, table) -> table.forEach((key, value) -> rows.add(IndexRow.put(index, key, value))));
    List<StateRecord> states = new ArrayList<>();
    disk.states.forEach(
        (name, value) -> states.add(StateRecord.put(new String(name, UTF_8), value)));
    try (Store store = SqliteStore.open(data.resolve("pleach.db"))) {
      store.commit(new Batch(List.copyOf(blocks.values()), heads, rows, states));
    }
  }

  /** Returns a key store that generates the given key. */
  private static KeyStore keyFiles(Path data, SigningKey key) {
    return FileKeyStore.in(data, bytes -> System.arraycopy(key.seed(), 0, bytes, 0, bytes.length));
  }

  private void saveSyncFolder(String link) {
    save("link", List.of(link));
    Map<String, Object> folders = field(field(run.network, "environment"), "folders");
    Map<String, NameSystem.Named> files = field(folders.get(SharingActions.FOLDER), "files");
    try (RemoteStorage storage =
        new FolderStorageProvider().open("folder:" + folder.resolve("shared"))) {
      files.forEach(
          (path, file) -> {
            if (path.startsWith("records/")) {
              String name = path.substring("records/".length());
              storage.names().write(name, file.bytes(), Optional.empty()).orElseThrow();
            } else {
              storage.contents().put(file.bytes());
            }
          });
    }
  }

  /** Describes a device with the same lines as the class VisibleState of today's tests. */
  private static List<String> describe(Pleach pleach) {
    List<String> lines = new ArrayList<>();
    for (Database database : pleach.databases()) {
      lines.add("database " + database.address());
      if (database.isPrivate()) {
        database.members().list().stream()
            .filter(member -> !member.name().startsWith(NEW_MEMBER))
            .forEach(member -> describe(member, lines));
      }
      database.collectionNames().forEach(name -> lines.add("collection " + name));
      database.localCollections().forEach(name -> describe(database.collection(name), lines));
    }
    return lines;
  }

  private static void describe(Member member, List<String> lines) {
    String role = member.role().map(Role::name).orElse("removed");
    lines.add("member " + member.id() + " " + member.name() + " " + role + member.collections());
    for (Member.Device device : member.devices()) {
      lines.add("device " + device.peer() + " of " + member.id() + (device.isOut() ? " out" : ""));
    }
  }

  private static void describe(Collection collection, List<String> lines) {
    for (Document document : collection.find().toList()) {
      lines.add("document " + collection.name() + " " + document.toJson());
      Value id = document.id().orElseThrow();
      if (document.text("text").isPresent()) {
        List<String> spans = collection.spans(id, "text").stream().map(Document::toJson).toList();
        lines.add("spans " + collection.name() + " " + Document.of("_id", id).toJson() + spans);
      }
    }
    for (var conflict : collection.conflicts(Filter.all()).toList()) {
      Document values = Document.of("_id", conflict.id(), "values", conflict.values());
      lines.add("conflict " + collection.name() + " " + conflict.path() + " " + values.toJson());
    }
  }

  private static List<String> describeWithAttachments(Pleach pleach) {
    List<String> lines = describe(pleach);
    List<Attachment> photos =
        documents(pleach)
            .flatMap(document -> document.attachment("photo").stream())
            .filter(pleach.attachments()::isLocal)
            .toList();
    for (Attachment photo : photos) {
      try (InputStream in = pleach.attachments().open(photo)) {
        lines.add("attachment " + Digest.sha256(in.readAllBytes()).hex());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return lines;
  }

  private static Stream<Document> documents(Pleach pleach) {
    return pleach.databases().stream()
        .flatMap(database -> database.localCollections().stream().map(database::collection))
        .flatMap(collection -> collection.find().toList().stream());
  }

  private void save(String name, List<String> lines) {
    try {
      Files.write(folder.resolve(name + ".txt"), lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a private field, which is safe because the earlier build never changes. */
  @SuppressWarnings("unchecked")
  private static <T> T field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return (T) field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
