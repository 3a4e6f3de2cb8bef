package dev.pleach.adapter.ipfs;

import dev.pleach.dag.Cid;
import dev.pleach.port.NameSystem;
import dev.pleach.port.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores records as files in a folder of the IPFS node, and publishes the folder under the IPNS
 * name of this device. The records of other devices are read from the folders that those devices
 * publish. The version of a record is its CID.
 *
 * <p>A device writes and deletes only its own records. If another device has published a record
 * with the same name, that record is listed under a distinct name.
 */
final class IpfsRecordStore implements NameSystem {
  private static final Logger LOG = LoggerFactory.getLogger(IpfsRecordStore.class);
  private static final Pattern FOLDER_NAME = Pattern.compile("[a-z0-9-]+");
  private static final String TIMEOUT = "30s";

  private final KuboClient node;
  private final String key;
  private final IpnsPublisher publisher;
  private final List<FollowedDevice> followed;

  private record RemoteRecord(FollowedDevice writer, String cid) {}

  /** The records of other devices by name, as of the most recent listing. */
  private final Map<String, RemoteRecord> remoteRecords = new ConcurrentHashMap<>();

  private Optional<String> ownName = Optional.empty();
  private volatile boolean isClosed;

  IpfsRecordStore(KuboClient node, String key, List<String> followed, Duration refreshInterval) {
    this.node = node;
    this.key = key;
    this.publisher = new IpnsPublisher(node, key);
    this.followed =
        followed.stream().map(name -> new FollowedDevice(node, name, refreshInterval)).toList();
  }

  /** Returns the IPNS name of this device. The first call creates the name if necessary. */
  private synchronized String ensureStarted() {
    if (isClosed) {
      throw new StorageException(node + " is closed");
    }
    String name = ownName.orElseGet(this::createName);
    ownName = Optional.of(name);
    return name;
  }

  private String createName() {
    if (findKey().isEmpty()) {
      node.call(
          "key/gen", "arg", key, "type",
          "ed25519"); // May fail if another client creates the key at the same time.
    }
    String name =
        findKey()
            .orElseThrow(() -> new StorageException(node + " cannot create the key '" + key + "'"));
    node.callOrThrow("files/mkdir", "arg", "/" + key, "parents", "true");
    LOG.info(
        "this device publishes in IPFS as {}: other devices read it with the address ipfs:{}",
        name,
        name);
    return name;
  }

  private Optional<String> findKey() {
    // Kubo 0.40 has deprecated "key/list", but earlier versions lack its successor "key/ls".
    return node.callOrThrow("key/list", "ipns-base", "base36").objects().stream()
        .filter(keyInfo -> key.equals(keyInfo.get("Name")))
        .flatMap(keyInfo -> Optional.ofNullable(keyInfo.get("Id")).stream())
        .findFirst();
  }

  private String path(String name) {
    return "/" + key + "/" + name;
  }

  /** Returns the CIDs of this device's records in a folder, keyed by full record name. */
  private Map<String, String> listOwn(String folder) {
    KuboClient.Response response = node.call("files/ls", "arg", path(folder), "long", "true");
    Map<String, String> found = new HashMap<>();
    if (!response.isMissing()) {
      for (Map<String, String> entry : node.requireSuccess("files/ls", response).objects()) {
        if (entry.containsKey("Name") && "0".equals(entry.get("Type"))) {
          found.put(folder + "/" + entry.get("Name"), entry.getOrDefault("Hash", ""));
        }
      }
    }
    return found;
  }

  private Optional<String> ownVersion(String name) {
    return Optional.ofNullable(listOwn(folderOf(name)).get(name));
  }

  private static String folderOf(String name) {
    return name.replaceFirst("/.*", "");
  }

  @Override
  public SortedMap<String, String> list(String folder) {
    String self = ensureStarted();
    if (!FOLDER_NAME.matcher(folder).matches()) {
      return new TreeMap<>();
    }
    publisher.publish();
    SortedMap<String, String> found = new TreeMap<>(listOwn(folder));
    for (FollowedDevice other : followed) {
      if (!other.name().equals(self)) {
        other
            .files(folder)
            .forEach(
                (file, cid) -> {
                  String name = folder + "/" + file;
                  boolean isTaken = !cid.equals(found.getOrDefault(name, cid));
                  String uniqueName = isTaken ? name + " (" + other.name() + ")" : name;
                  found.put(uniqueName, cid);
                  remoteRecords.put(uniqueName, new RemoteRecord(other, cid));
                });
      }
    }
    return found;
  }

  @Override
  public Map<String, String> unreachableWriters(String folder) {
    Map<String, String> writers = new TreeMap<>();
    for (FollowedDevice other : followed) {
      if (other.isUnread(folder)) {
        writers.put(
            other.name(),
            "the device cannot be found in IPFS; start Pleach and Kubo on that device, or remove"
                + " its name from the address");
      }
    }
    return writers;
  }

  @Override
  public Optional<Named> read(String name) {
    ensureStarted();
    Optional<RemoteRecord> remote = Optional.ofNullable(remoteRecords.get(name));
    Optional<String> cid = ownVersion(name).or(() -> remote.map(RemoteRecord::cid));
    if (cid.isEmpty()) {
      return Optional.empty();
    }
    String length = String.valueOf(RECORD_BYTES_MAX + 1);
    KuboClient.Response response =
        node.call("cat", "arg", "/ipfs/" + cid.get(), "length", length, "timeout", TIMEOUT);
    if (response.isMissing()) {
      remote.ifPresent(one -> one.writer().onReadFailed(folderOf(name), response));
      return Optional.empty();
    }
    byte[] bytes = node.requireSuccess("cat", response).body();
    return bytes.length > RECORD_BYTES_MAX
        ? Optional.empty()
        : Optional.of(new Named(bytes, cid.get()));
  }

  @Override
  public Optional<String> write(String name, byte[] bytes, Optional<String> expectedVersion) {
    ensureStarted();
    NameSystem.requireWritable(name, bytes);
    synchronized (IpfsRecordStore.class) { // The node has no compare-and-set operation.
      if (!ownVersion(name).equals(expectedVersion)) {
        return Optional.empty();
      }
      String cid = Cid.ofRaw(bytes).toString();
      node.putBlock(bytes, "cid-codec", "raw", "mhtype", "sha2-256");
      // The timeout ends the search for a block that the garbage collector has just deleted.
      node.callOrThrow(
          "files/cp",
          "arg",
          "/ipfs/" + cid,
          "arg",
          path(name),
          "parents",
          "true",
          "force",
          "true",
          "timeout",
          TIMEOUT);
    }
    publisher.publish();
    return Optional.of(Cid.ofRaw(bytes).toString());
  }

  @Override
  public void delete(String name) {
    ensureStarted();
    if (ownVersion(name).isPresent()) {
      node.callOrThrow("files/rm", "arg", path(name));
      publisher.publish();
    }
  }

  /** Waits up to one minute until the latest changes are published. */
  @Override
  public void close() {
    isClosed = true;
    publisher.close();
  }
}
