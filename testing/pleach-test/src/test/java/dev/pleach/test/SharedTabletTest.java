package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Revision;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a data directory that two users sign in with, one after the other. */
@Tag("long")
class SharedTabletTest extends AlbumFixture {
  @Test
  void history_formerUserIsRemovedConcurrently_namesTheNewUser() {
    create(true);
    TestDevice admin = add("admin", invite(Role.ADMIN), options -> {});
    TestDevice tablet = add("bob", inviteWriter("bob"), options -> {});
    network.partition(admin);
    database(tablet).members().signOut();
    network.pass(TIMEOUT);
    tablet.pleach().join(inviteWriter("cat"));
    network.pass(TIMEOUT);
    notes(tablet).insertOne(Document.of("_id", "of cat"));
    network.pass(TIMEOUT);
    assertThat(notes(ann).history("of cat")).extracting(Revision::member).containsExactly("cat");

    database(admin).members().revoke("bob");
    network.heal();
    network.settle();

    assertThat(notes(ann).history("of cat")).extracting(Revision::member).containsExactly("cat");
  }

  private Invite inviteWriter(String name) {
    return database(ann).members().invite(InviteTerms.of(Role.WRITE).withName(name));
  }
}
