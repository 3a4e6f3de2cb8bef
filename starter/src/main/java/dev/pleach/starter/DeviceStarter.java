package dev.pleach.starter;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.adapter.sqlite.SqliteStoreProvider;
import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.Starter;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Provider;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreProvider;
import dev.pleach.port.Transport;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Documents in SQLite, keys in files, peers over libp2p. Found by {@link java.util.ServiceLoader};
 * programs call {@link dev.pleach.docdb.Pleach#open(Path)}.
 */
public final class DeviceStarter implements Starter {
  private static final String LISTEN = "pleach.listen";

  /** Ports below those that systems hand out by themselves: 32768 and up on Linux. */
  private static final int PORT_MIN = 20_000;

  private static final int PORTS = 12_000;

  /** For {@link java.util.ServiceLoader}. */
  public DeviceStarter() {}

  /** A folder in which a node has kept its documents opens with them, in RocksDB. */
  @Override
  public Store store(Path folder) {
    if (Files.isRegularFile(folder)) {
      throw new StoreException(
          folder + " is a file: name a folder; a copy of a store goes into it as pleach.db");
    }
    boolean isOfNode =
        Files.exists(folder.resolve("store").resolve("CURRENT"))
            && !Files.exists(folder.resolve("pleach.db"));
    return (isOfNode ? rocksDb(folder) : new SqliteStoreProvider())
        .open(Settings.NONE.with(StoreProvider.DIRECTORY, folder.toString()));
  }

  private static StoreProvider rocksDb(Path folder) {
    try {
      return Provider.named(StoreProvider.class, "rocksdb");
    } catch (IllegalArgumentException e) {
      throw new StoreException(
          "the documents in "
              + folder
              + " are in RocksDB: add the dependency dev.pleach:pleach-adapters-rocksdb",
          e);
    }
  }

  @Override
  public KeyStore keys(Path folder) {
    return FileKeyStore.in(folder);
  }

  /**
   * Returns the addresses in the system property {@code pleach.listen}, with commas between them,
   * or else all IPv4 interfaces. The port follows from the key, so that links which were handed out
   * lead here after a restart too; while another program has that port, any will do.
   */
  @Override
  public List<PeerAddress> listen(SigningKey peerKey) {
    String told = System.getProperty(LISTEN);
    if (told != null) {
      return Stream.of(told.split(","))
          .map(String::trim)
          .filter(address -> !address.isEmpty())
          .map(PeerAddress::new)
          .collect(Collectors.toList());
    }
    return List.of(new PeerAddress("/ip4/0.0.0.0/tcp/" + ifFree(port(peerKey))));
  }

  static int port(SigningKey peerKey) {
    return PORT_MIN + ByteBuffer.wrap(peerKey.publicKey().bytes()).getChar() % PORTS;
  }

  private static int ifFree(int port) {
    try (ServerSocket probe = new ServerSocket(port)) {
      return probe.getLocalPort();
    } catch (IOException e) {
      return 0;
    }
  }

  @Override
  public Transport transport(SigningKey peerKey, List<PeerAddress> listen) {
    return Libp2pTransports.create(
        peerKey, Libp2pOptions.defaults().withListen(listen.toArray(new PeerAddress[0])));
  }
}
