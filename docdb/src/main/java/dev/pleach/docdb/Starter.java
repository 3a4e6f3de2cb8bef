package dev.pleach.docdb;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes the adapters that a program leaves to {@link Pleach#open(java.nio.file.Path)}. The artifact
 * {@code dev.pleach:pleach} registers one with {@link java.util.ServiceLoader}; programs do not
 * call it.
 */
public interface Starter {
  /** Opens the store of a folder, making both if they are not there. */
  Store store(Path folder);

  /** Returns the keys of a folder. */
  KeyStore keys(Path folder);

  /** Returns where a device listens unless it is told. */
  List<PeerAddress> listen(SigningKey peerKey);

  /** Makes a transport that is not started yet. */
  Transport transport(SigningKey peerKey, List<PeerAddress> listen);
}
