package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the allocation of all devices, which the network runs on the thread of the test. */
@Tag("long")
@Tag("extended")
class SharedDeviceCostTest extends MemberFixture {
  private final ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final TestDevice tablet = network.device("tablet");

  @Test
  void signIn_afterManyEarlierSignIns_allocatesAboutAsMuch() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("host", Role.RELAY);
    add("user 0", Role.WRITE).stop();
    add("user 1", Role.ADMIN).stop();

    long early = runShiftsAndFindCheapest(0, 10);
    runShiftsAndFindCheapest(10, 40);
    long late = runShiftsAndFindCheapest(40, 50);

    assertThat(late).isLessThan(early * 3 / 2);
    assertThat(notes(owner).countDocuments()).isEqualTo(51);
  }

  /** Returns the minimum, because some shifts also pack a history. */
  private long runShiftsAndFindCheapest(int from, int to) {
    return IntStream.range(from, to).mapToLong(this::runShift).min().orElseThrow();
  }

  private long runShift(int shift) {
    long before = thread.getCurrentThreadAllocatedBytes();
    join(tablet, members(owner).inviteDevice("user " + shift % 2, Optional.empty()));
    insert(tablet, "shift " + shift);
    tablet.pleach().sync(Duration.ofMinutes(1));
    members(tablet).signOut();
    tablet.pleach().sync(Duration.ofMinutes(1));
    network.settle();
    return thread.getCurrentThreadAllocatedBytes() - before;
  }
}
