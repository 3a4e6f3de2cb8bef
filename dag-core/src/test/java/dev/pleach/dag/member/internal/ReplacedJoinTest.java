package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests a first join that its device has discarded, and that a member has received after all. */
class ReplacedJoinTest {
  @Test
  void join_namesTheDiscardedJoin_winsInEachOrder() {
    for (boolean isDiscardedJoinFirst : List.of(true, false)) {
      for (boolean isCancelled : List.of(true, false)) {
        TestDevice ann = TestDevice.founder("ann");
        Cid bob = invite(ann, "bob");
        Cid cat = invite(ann, "cat");
        TestDevice first = ann.newNonMember("tablet");
        TestDevice second = ann.newNonMember("tablet");
        TestDevice later = ann.restored();
        later.write(later.entries.author());
        (isDiscardedJoinFirst ? second : first).receiveFrom(later);
        Cid discarded = first.write(first.entries.join(first.log, digest("bob"), "")).cid();
        second.write(second.entries.join(second.log, digest("cat"), "", List.of(discarded)));
        if (isCancelled) {
          ann.write(ann.entries.takeBack(ann.state(), bob, Set.of(MemberActions.BOOK)));
        }

        ann.syncWith(first, second);

        assertThat(ann.state().memberId(second.author)).contains(cat);
        assertThat(ann.role(second)).contains(Role.WRITE);
        assertThat(MemberActions.writesCount(ann.state(), second)).isTrue();
      }
    }
  }

  private static Cid invite(TestDevice admin, String name) {
    return admin
        .write(
            admin.entries.invite(
                admin.state(), Role.WRITE, Set.of(), OptionalLong.empty(), name, digest(name)))
        .cid();
  }
}
