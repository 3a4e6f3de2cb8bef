package account;

import account.Phones.Phone;
import dev.pleach.dag.DatabaseId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Sets up two users. Bob owns a diary, and writes in Ann's club. */
abstract class ClubFixture {
  final Phones phones = new Phones(1);
  final Phone ann = phones.signUp("ann");
  final Phone bob = phones.signUp("bob");
  final DatabaseId club = ann.account.create("club").id();
  final DatabaseId diary = bob.account.create("diary").id();

  @BeforeEach
  void joinClub() {
    ann.write(club, "before");
    bob.write(diary, "before");
    ann.sync();
    bob.account.join(ann.invite(club, "bob"), "club");
    ann.sync();
    bob.sync();
  }

  @AfterEach
  void close() {
    phones.close();
  }
}
