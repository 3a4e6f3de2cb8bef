package dev.pleach.adapter.ipfs;

import dev.pleach.port.RemoteStorage;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Provides an IPFS node for tests, by default a fake Kubo server on loopback. Set the system
 * property {@code pleach.ipfs} to the URL of a real node, such as {@code http://127.0.0.1:5001}, to
 * use that node instead.
 */
final class IpfsNodeFixture implements AutoCloseable {
  private static final String REAL_NODE_URL = System.getProperty("pleach.ipfs", "");

  /** A unique prefix for key names, because keys in a real node outlive a test run. */
  private final String keyPrefix = UUID.randomUUID() + "-";

  private final FakeKuboServer fakeServer = new FakeKuboServer();

  IpfsNodeFixture() throws IOException {}

  String api() {
    return REAL_NODE_URL.isEmpty() ? fakeServer.api() : REAL_NODE_URL;
  }

  /** Opens the storage of one device, which follows other devices by their IPNS names. */
  RemoteStorage open(String key, String... followed) {
    return IpfsStorageProvider.open(
        "ipfs:" + String.join(",", List.of(followed)) + "?api=" + api() + "&key=" + keyPrefix + key,
        Duration.ZERO);
  }

  /** Returns the IPNS name under which a device publishes. */
  String nameOf(String key) {
    return nameOf(api(), keyPrefix + key);
  }

  /** Creates the key of a device that has published nothing, and returns its IPNS name. */
  String createKey(String key) {
    new KuboClient(URI.create(api())).callOrThrow("key/gen", "arg", keyPrefix + key);
    return nameOf(key);
  }

  static String nameOf(String api, String key) {
    return new KuboClient(URI.create(api))
        .callOrThrow("key/list", "ipns-base", "base36").objects().stream()
            .filter(keyInfo -> key.equals(keyInfo.get("Name")))
            .map(keyInfo -> keyInfo.getOrDefault("Id", ""))
            .findFirst()
            .orElseThrow();
  }

  @Override
  public void close() {
    fakeServer.close();
  }
}
