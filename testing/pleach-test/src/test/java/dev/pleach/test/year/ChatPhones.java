package dev.pleach.test.year;

import account.Account;
import dev.pleach.docdb.Pleach;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Signs the users of the messenger up, and replaces their old and lost phones. */
final class ChatPhones {
  private static final int SECRET_BYTES = 32;

  private final ChatYear year;
  private final List<String> users = new ArrayList<>();
  private final Map<String, Device<ChatApp>> phones = new HashMap<>();
  private final Map<String, String> papers = new HashMap<>();

  /** The users whose phone has used the paper, so that only the paper can remove that phone. */
  private final Set<String> recovered = new HashSet<>();

  ChatPhones(ChatYear year) {
    this.year = year;
  }

  List<String> users() {
    return users;
  }

  Device<ChatApp> of(String user) {
    return phones.get(user);
  }

  private Device<ChatApp> install(String user) {
    Random random = new Random(year.world.nextSerial());
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    Device<ChatApp> phone =
        year.devices.install(
            user, Rates.Chat.PHONE, options -> {}, pleach -> start(pleach, user, secret, random));
    phones.put(user, phone);
    return phone;
  }

  private ChatApp start(Pleach pleach, String user, byte[] secret, Random random) {
    Account account =
        new Account(
            pleach,
            year.host.address(),
            user,
            secret,
            random::nextBytes,
            () -> of(user).simulated.now());
    return new ChatApp(pleach, account, user);
  }

  void signUp(String user) {
    users.add(user);
    Device<ChatApp> phone = install(user);
    phone.app.account.signUp(user, paper -> papers.put(user, paper));
    year.sync(List.of(phone));
  }

  /** Signs a new phone in with the paper or a link of the old phone, and removes the old phone. */
  void replace(Device<ChatApp> old, boolean isLost) {
    year.findings.countEvent(isLost ? "lost devices" : "replaced devices", old);
    String link = isLost ? papers.get(old.user) : createLink(old);
    List<Operation> unsent =
        year.roomsOf(old).stream().flatMap(room -> room.unsent(old.copy).stream()).toList();
    year.discard(old);
    year.members.forgetPhone(old);
    Device<ChatApp> phone = install(old.user);
    year.connect(List.of(phone));
    year.statuses.callAccount(phone, "signIn", () -> phone.app.signIn(link));
    if (isLost) {
      recovered.add(old.user);
    } else if (recovered.contains(old.user)) {
      year.statuses.callAccount(phone, "signIn", () -> phone.app.signIn(papers.get(old.user)));
    }
    year.statuses.callAccount(
        phone, "removeDevice", () -> phone.app.removePhone(old.simulated.peerId()));
    year.sync(List.of(phone));
    unsent.stream()
        .filter(operation -> !year.data.shows(phone, operation))
        .forEach(operation -> year.findings.add(Symptom.UNSAVED_WORK_LOST, old, operation));
  }

  private String createLink(Device<ChatApp> old) {
    year.connect(List.of(old));
    year.syncAccount(old);
    String link = year.devices.callUntilDone(old, "link", () -> old.app.account.link());
    year.syncAccount(old);
    return link;
  }
}
