package account;

import static java.util.stream.Collectors.groupingBy;

import account.Home.DatabaseEntry;
import account.Home.Recipient;
import account.Home.SignInLink;
import account.Home.SpareLink;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.port.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps one encrypted device invite of a database for each recipient that lacks the database. The
 * recipients are the user's devices, the unused sign-in links, and the paper. An instance works
 * with the contents that the home database had when the instance was created.
 */
final class SpareLinks {
  private final Device device;
  private final Home home;
  private final Set<String> devices;
  private final List<Recipient> recipients;
  private final Set<String> signInKeys = new TreeSet<>();
  private final Map<String, List<SpareLink>> linksByDatabase;

  SpareLinks(Device device, Home home) {
    this.device = device;
    this.home = home;
    devices = home.devices();
    recipients = home.recipients().find().toList();
    linksByDatabase =
        home.spareLinks().find().toList().stream().collect(groupingBy(SpareLink::database));
    for (SignInLink link : home.signInLinks().find().toList()) {
      if (link.expires().isAfter(device.clock().get())) {
        signInKeys.add(link.id());
      }
    }
  }

  /** Revokes the obsolete links of a database, and adds the missing links. True means a change. */
  boolean update(DatabaseEntry entry, Members members, Member user) {
    Set<String> wanted = keysWithoutAccess(entry, user);
    Set<String> missing = new TreeSet<>(wanted);
    boolean hasChanged = false;
    for (SpareLink link : linksByDatabase.getOrDefault(entry.id(), List.of())) {
      boolean isOpen = user.invites().contains(link.id());
      if (isOpen && wanted.contains(link.key())) {
        missing.remove(link.key());
      } else if (link.member().equals(user.id())) {
        if (isOpen) {
          members.revoke(link.id());
        }
        home.spareLinks().deleteById(link.id());
        hasChanged = true;
      }
    }
    missing.forEach(key -> add(entry, members, key));
    return hasChanged || !missing.isEmpty();
  }

  private Set<String> keysWithoutAccess(DatabaseEntry entry, Member user) {
    Set<String> keys = new TreeSet<>(signInKeys);
    for (Recipient recipient : recipients) {
      String id = recipient.id();
      // The paper opens the user's own databases with their recovery links.
      // A device that an admin has removed gets no link, because the device may be stolen.
      if (id.equals(Home.PAPER)
          ? !entry.isOwned()
          : devices.contains(id) && !Users.hasHad(user, PeerId.parse(id))) {
        keys.add(recipient.key());
      }
    }
    return keys;
  }

  private void add(DatabaseEntry entry, Members members, String key) {
    Member before = members.self().orElseThrow();
    String link = members.inviteOwnDevice(Optional.empty()).link();
    List<String> added = new ArrayList<>(members.self().orElseThrow().invites());
    added.removeAll(before.invites());
    // If another device's invite has arrived meanwhile, the id is unknown. The next round retries.
    if (added.size() == 1) {
      String ciphertext = device.encrypt(key, link);
      home.spareLinks()
          .insertOne(new SpareLink(added.get(0), entry.id(), before.id(), key, ciphertext));
    }
  }
}
