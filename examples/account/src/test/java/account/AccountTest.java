package account;

import static org.junit.jupiter.api.Assertions.assertEquals;

import account.Phones.Phone;
import dev.pleach.dag.DatabaseId;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests single uses of an account. Bob owns a diary, and writes in Ann's club. */
class AccountTest {
  private final Phones phones = new Phones(1);
  private final Phone ann = phones.signUp("ann");
  private final Phone bob = phones.signUp("bob");
  private final DatabaseId club = ann.account.create("club").id();
  private final DatabaseId diary = bob.account.create("diary").id();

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

  @Test
  void signIn_withLinkOrPaper_bringsAllDatabases() {
    Phone second = phones.link(bob);
    Phone recovered = phones.recover("bob");
    System.out.println(recovered.remove(bob));
    System.out.println(recovered.remove(second));
    for (Phone phone : new Phone[] {second, recovered, phones.recover("bob")}) {
      assertEquals(Set.of("before"), phone.read(club));
      assertEquals(Set.of("before"), phone.read(diary));
    }
  }
}
