package account;

import static java.util.stream.Collectors.toMap;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import dev.pleach.replica.NotAllowedException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The node, the host and the key pair that an account uses on this device. */
record Device(
    Pleach pleach,
    String host,
    String token,
    LinkCipher cipher,
    Entropy entropy,
    Supplier<Instant> clock) {

  PeerId peerId() {
    return pleach.replica().peerId();
  }

  String encrypt(String publicKey, String link) {
    return cipher.encrypt(publicKey, link, entropy);
  }

  /** Returns the databases on this device by address. */
  Map<String, Database> databases() {
    return pleach.databases().stream().collect(toMap(Database::address, database -> database));
  }

  /** Joins with a spare link. A refused link leaves the database pending. */
  void tryToJoin(String link) {
    try {
      pleach.join(link);
    } catch (NotAllowedException e) {
      // The device belongs to another member of the database.
    }
  }

  /** Joins one of the user's own databases. A recovery link lacks the address of the host. */
  Database joinAtHost(Invite invite) {
    var addresses = List.of(new PeerAddress(host));
    return pleach.join(
        new Invite(invite.database(), addresses).withSecret(invite.secret().orElseThrow()));
  }

  /**
   * Asks the host to store a database. Returns false if the host is unreachable or refuses.
   *
   * @param onRefusal receives the reason of a refusal
   */
  boolean tryToHost(Database database, Consumer<String> onRefusal) {
    for (int attempt = 0; attempt < 2; attempt++) {
      try {
        database.hostAt(host, token);
        return true;
      } catch (TransportException e) {
        return false;
      } catch (NotHostedException e) {
        // The first call after an interrupted call can time out while the upload continues.
        if (attempt > 0) {
          onRefusal.accept(e.getMessage());
        }
      }
    }
    return false;
  }
}
