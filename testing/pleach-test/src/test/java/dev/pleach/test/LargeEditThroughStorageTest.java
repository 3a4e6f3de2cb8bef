package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a large edit without a connected peer, whose report could also end a wait. */
@Tag("long")
class LargeEditThroughStorageTest extends MemberFixture {
  @Test
  void sync_editWithSeveralContinuedBlocks_showsTheEdit() {
    fill(owner.pleach().privateDatabase("db"));
    TestDevice bob = add("bob", Role.WRITE);
    network.disconnectAll();
    String book = "word ".repeat(120_000);

    notes(owner).updateOne(Filter.eq("_id", "first"), Update.text("text", book));
    owner.pleach().syncThrough("s3://bucket");
    bob.pleach().syncThrough("s3://bucket");
    network.pass(Duration.ofMinutes(1));

    assertThat(notes(bob).findById("first").orElseThrow().text("text").map(book::equals))
        .contains(true);
  }
}
