package account;

import account.Home.SpareLink;
import account.Phones.Phone;
import dev.pleach.dag.DatabaseId;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The holder of a removed phone, who tries links on that phone and on a second device. */
final class Thief {
  private final Phone phone;
  private final Phone secondDevice;
  private final Set<String> links = new LinkedHashSet<>();
  private final Set<String> tried = new HashSet<>();

  /** The notes that were written after the removal. */
  final Set<String> forbidden = new HashSet<>();

  Thief(Phones phones, Phone phone) {
    this.phone = phone;
    secondDevice = phones.new Phone("thief");
  }

  void learn(String link) {
    links.add(link);
  }

  /** Learns each of the links that one of the keys decrypts. */
  void learn(Collection<SpareLink> spareLinks, List<LinkCipher> ciphers) {
    for (SpareLink link : spareLinks) {
      ciphers.stream()
          .filter(cipher -> cipher.publicKey().equals(link.key()))
          .map(cipher -> cipher.decrypt(link.ciphertext()))
          .map(Optional::orElseThrow)
          .forEach(links::add);
    }
  }

  /** Tries the new links, and returns the forbidden notes that either device can read. */
  Set<String> readForbiddenNotes(Collection<SpareLink> allLinks, List<DatabaseId> databases) {
    learn(allLinks, List.of(new LinkCipher(phone.secret)));
    List<String> untried = links.stream().filter(tried::add).toList();
    Set<String> notes = new HashSet<>();
    for (Phone one : List.of(secondDevice, phone)) {
      one.online(
          () -> {
            untried.forEach(one::tryLink);
            return one.device.pleach().sync(Phones.TIMEOUT);
          });
      databases.forEach(id -> notes.addAll(one.read(id)));
    }
    notes.retainAll(forbidden);
    return notes;
  }

  int linksTried() {
    return tried.size();
  }
}
