package dev.pleach.test.year;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.Problem;
import dev.pleach.test.year.ChatApp.Chat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Imitates faults in a chat of two members, and expects the messenger's checks to report them. */
class ChatChecksTest {
  private static final Plan ONE_DAY = new Plan(Application.CHAT, 1, 1, 1);

  /** A messenger whose only day lets the guest join, and then runs a fault. */
  private static final class TwoMembers extends ChatYear {
    private final Consumer<TwoMembers> fault;

    TwoMembers(World world, Consumer<TwoMembers> fault) {
      super(world, 2);
      this.fault = fault;
    }

    @Override
    int drawDaysUntilLinkIsOpened() {
      return 0;
    }

    @Override
    void spendDay() {
      sync(List.of(guest()));
      sync(List.of(owner()));
      fault.accept(this);
    }

    Device<ChatApp> owner() {
      return devices.all().get(0);
    }

    Device<ChatApp> guest() {
      return devices.all().get(1);
    }

    ChatRoom room() {
      return rooms.get(0);
    }

    Chat chatOf(Device<ChatApp> phone) {
      return chat(phone, room());
    }

    void send() {
      work.write(owner(), room());
    }

    void showAsSaved() {
      devices.passSeconds(1);
      SyncState saved =
          new SyncState(
              0,
              0,
              0,
              List.of(),
              true,
              true,
              Optional.empty(),
              Optional.empty(),
              false,
              false,
              false);
      chatOf(owner()).status = Optional.of(saved);
      statuses.checkOffline(owner());
    }

    void loseMessage() {
      send();
      chatOf(owner()).messages().deleteById(room().messages.firstKey());
    }

    void showOfflineMessageAsSaved() {
      send();
      showAsSaved();
    }

    /** The connection is too short for the message, which only the guest's sync can reveal. */
    void showInterruptedMessageAsSaved() {
      send();
      connect(List.of(owner()));
      devices.afterTimeHasPassed();
      devices.disconnectAll();
      showAsSaved();
      connect(List.of(guest()));
      statuses.syncChat(guest(), room());
    }

    void removeGuest() {
      chatOf(owner()).remove(guest().user);
      sync(List.of(owner()));
      connect(List.of(guest()));
      statuses.syncChat(guest(), room());
    }

    void recoverAfterUnseenRemoval() {
      connect(List.of(owner()));
      members.remove(owner(), room(), guest().user);
      sync(List.of(owner()));
      replace(guest(), true);
      connect(List.of(guest()));
      statuses.syncDevice(guest());
    }

    void deleteChatOnHost() {
      Database database = chatOf(owner()).database;
      host.simulated.pleach().deleteDatabase(database.id(), UnsentChanges.DISCARD);
      send();
      connect(List.of(owner()));
      devices.passSeconds(10);
      statuses.compareAfterSync(owner()).forEach(findings::add);
    }

    /** The owner creates a second chat offline, and calls {@code sync} after the given days. */
    void syncUnhostedChat(int days) {
      work.write(owner(), members.create(owner(), List.of(guest().user)));
      suspendForDays(days);
      connect(List.of(owner()));
      statuses.syncDevice(owner());
      goOffline(List.of(owner()));
    }

    /** The ledger expects an open invite, which the owner's phone has cancelled. */
    void deliverUnhostedChat() {
      ChatRoom unhosted = members.create(owner(), List.of(guest().user));
      work.write(owner(), unhosted);
      chat(owner(), unhosted).remove(guest().user);
      connect(List.of(owner()));
      statuses.syncDevice(owner());
    }

    /** The invite expires while the timers stand still, and the phone records the expiry later. */
    void recordExpiryAfterSync() {
      members.create(owner(), List.of(guest().user));
      sync(List.of(owner()));
      suspendForDays(8);
      sync(List.of(owner()));
      devices.pass(Duration.ofHours(1));
      goOffline(List.of(owner()));
    }

    private void suspendForDays(int days) {
      devices.suspendUntil(days * 24 + 12);
    }

    void reportRevokedWrite() {
      onProblem(owner(), Problem.of(Problem.Kind.MEMBER_WRITES_REVOKED, "without a removal"));
    }
  }

  private static List<Symptom> symptomsOf(Consumer<TwoMembers> fault) {
    Findings findings = ONE_DAY.run(world -> new TwoMembers(world, fault));
    return findings.cases().stream().map(one -> one.kind.symptom()).toList();
  }

  private static Arguments fault(String name, Symptom symptom, Consumer<TwoMembers> fault) {
    return Arguments.of(Named.of(name, fault), symptom);
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        fault("lost message", Symptom.DOCUMENT_MISSING, TwoMembers::loseMessage),
        fault("saved offline", Symptom.FALSE_SAVED, TwoMembers::showOfflineMessageAsSaved),
        fault("saved too early", Symptom.FALSE_COMPLETE, TwoMembers::showInterruptedMessageAsSaved),
        fault("delivered without a host", Symptom.FALSE_SAVED, TwoMembers::deliverUnhostedChat),
        fault("unrecorded removal", Symptom.SYNC_INCOMPLETE, TwoMembers::removeGuest),
        fault("not saved", Symptom.NOT_SAVED, TwoMembers::deleteChatOnHost),
        fault("problem", Symptom.NEEDLESS_PROBLEM, TwoMembers::reportRevokedWrite));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void run_withFault_findsItsSymptom(Consumer<TwoMembers> fault, Symptom symptom) {
    assertThat(symptomsOf(fault)).contains(symptom);
  }

  @Test
  void run_withoutFault_findsNothing() {
    assertThat(symptomsOf(TwoMembers::send)).isEmpty();
  }

  @Test
  void run_phoneIsLostBeforeItLearnsOfARemoval_findsNothing() {
    assertThat(symptomsOf(TwoMembers::recoverAfterUnseenRemoval)).isEmpty();
  }

  @Test
  void run_unhostedChatWithOpenInvite_findsNothing() {
    assertThat(symptomsOf(year -> year.syncUnhostedChat(1))).isEmpty();
  }

  @Test
  void run_unhostedChatWithExpiredInvite_findsNothing() {
    assertThat(symptomsOf(year -> year.syncUnhostedChat(8))).isEmpty();
  }

  @Test
  void run_expiryIsRecordedAfterSync_findsOnlyExpectedSymptom() {
    assertThat(symptomsOf(TwoMembers::recordExpiryAfterSync))
        .containsExactly(Symptom.EXPIRY_UNSENT);
  }
}
