package dev.pleach.test.year;

import static dev.pleach.test.year.StatusChecks.SYNC_TIMEOUT;

import account.Report;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.SyncResult.Outcome;
import dev.pleach.test.year.StatusChecks.Displayed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the status of each chat, and the results of {@code Pleach.sync} and {@code Database.sync}.
 *
 * <p>"Saved" and "delivered" make the ledger record that the host has the writes, so the other
 * members must receive the writes while their author stays offline. "Current" makes the ledger
 * record that the phone has the host's messages, which are compared at once.
 */
final class ChatStatusChecks {
  private final ChatYear year;
  private final Findings findings;

  ChatStatusChecks(ChatYear year) {
    this.year = year;
    findings = year.findings;
  }

  /** Checks the list of chats on a phone without any connection. */
  void checkOffline(Device<ChatApp> phone) {
    if (!year.devices.isReady(phone)) {
      return;
    }
    for (ChatRoom room : year.roomsOf(phone)) {
      findings.count("checks of the status bar");
      Optional<SyncState> shown = ChatYear.chat(phone, room).status;
      if (shown.filter(SyncState::isSaved).isPresent()) {
        acceptAsSaved(phone, room, shown);
      } else if (year.hasConfirmations(phone)
          && room.isHosted
          && room.unsent(phone.copy).isEmpty()) {
        boolean hasExpiry =
            year.members.mayHaveUnsentExpiry(phone, room)
                && shown.filter(state -> state.unsentDocuments() == 0).isPresent();
        Symptom symptom = hasExpiry ? Symptom.EXPIRY_UNSENT : Symptom.NOT_SAVED;
        findings.add(symptom, phone + " " + room, "offline without a write: " + shown);
      }
      if (shown.filter(SyncState::isCurrent).isPresent()) {
        findings.add(Symptom.FALSE_COMPLETE, phone + " " + room, "current, but offline: " + shown);
      }
    }
  }

  private void acceptAsSaved(Device<ChatApp> phone, ChatRoom room, Object claim) {
    if (!room.isHosted || room.unsent(phone.copy).stream().anyMatch(one -> !one.couldHaveLeft)) {
      String detail = "the work cannot have left the phone: " + claim;
      findings.add(Symptom.FALSE_SAVED, phone + " " + room, detail);
    } else {
      year.ledger.transfer(phone.copy, year.host.copy, room.name);
    }
  }

  /** Checks a chat whose link the user has opened offline. */
  void checkBeforeFirstContact(Device<ChatApp> phone, ChatRoom room) {
    year.devices.isReady(phone);
    SyncState state = ChatYear.chat(phone, room).database.syncState();
    if (state.isComplete()) {
      findings.add(Symptom.FALSE_COMPLETE, phone + " " + room, "before any contact: " + state);
    }
  }

  /** Checks the list of chats on a connected phone that has synced its whole account. */
  List<Finding> compareAfterSync(Device<ChatApp> phone) {
    List<Finding> found = new ArrayList<>();
    for (ChatRoom room : year.roomsOf(phone)) {
      String subject = phone + " " + room;
      SyncState state = watchedState(phone, room, found);
      if (!state.isSaved()) {
        found.add(new Finding(Symptom.NOT_SAVED, subject, state.toString()));
      }
      if (!state.isComplete() || !state.isCurrent()) {
        found.add(new Finding(Symptom.NOT_COMPLETE, subject, state.toString()));
      }
      if (state.reason().isPresent()) {
        found.add(new Finding(Symptom.NEEDLESS_REASON, subject, state.toString()));
      }
    }
    year.members
        .deadChats(phone)
        .forEach((room, reasons) -> compareDead(phone, room, reasons, found));
    return found;
  }

  private void compareDead(
      Device<ChatApp> phone, ChatRoom room, Set<SyncReason> reasons, List<Finding> found) {
    String subject = phone + " " + room;
    SyncState state = watchedState(phone, room, found);
    if (state.reason().filter(reasons::contains).isEmpty()) {
      found.add(new Finding(Symptom.WRONG_REASON, subject, "not " + reasons + ": " + state));
    }
    if (state.isCurrent()) {
      found.add(new Finding(Symptom.FALSE_COMPLETE, subject, "without access: " + state));
    }
    boolean hasRevokedWrite =
        Optional.ofNullable(room.removals.get(phone.user)).stream()
            .flatMap(removal -> removal.revoked().stream())
            .anyMatch(operation -> operation.state == Operation.State.VOID);
    if (hasRevokedWrite && state.isSaved()) {
      found.add(new Finding(Symptom.FALSE_SAVED, subject, "with a revoked write: " + state));
    }
  }

  /** Returns the state of a chat, which the chat's listener must have received. */
  private SyncState watchedState(Device<ChatApp> phone, ChatRoom room, List<Finding> found) {
    ChatApp.Chat chat = ChatYear.chat(phone, room);
    SyncState state = chat.database.syncState();
    if (!chat.status.map(Displayed::of).equals(Optional.of(Displayed.of(state)))) {
      String detail = chat.status + " instead of " + state;
      found.add(new Finding(Symptom.STALE_STATUS, phone + " " + room, detail));
    }
    return state;
  }

  /** Calls the account beside the host. Only a failed join may stay pending. */
  void callAccount(Device<ChatApp> phone, String description, Supplier<Report> call) {
    Report report = year.callConnected(phone, description, call);
    SyncState home = phone.app.account.home().syncState();
    List<String> failedJoins =
        year.members.deadChats(phone).keySet().stream()
            .filter(room -> !room.removals.containsKey(phone.user))
            .map(room -> room.address)
            .toList();
    if (!report.isHomeSynced()
        || !report.pending().stream().allMatch(id -> failedJoins.contains(id.address()))) {
      findings.add(Symptom.SYNC_INCOMPLETE, phone, description + ": " + report + " " + home);
    } else if (!home.isSaved()) {
      findings.add(Symptom.FALSE_SAVED, phone, description + " leaves the account in " + home);
    }
  }

  /** Calls {@code Database.sync} beside the host. No other chat may affect the result. */
  void syncChat(Device<ChatApp> phone, ChatRoom room) {
    SyncResult result = callDatabaseSync(phone, room);
    if (room.isHosted) {
      requireComplete(phone + " " + room, result);
    }
    acceptResult(phone, List.of(room), result);
  }

  /** Calls {@code Database.sync} to deliver the decision to leave. */
  void syncAfterLeaving(Device<ChatApp> phone, ChatRoom room) {
    SyncResult result = callDatabaseSync(phone, room);
    if (!result.isComplete() || !result.isDelivered()) {
      findings.add(Symptom.SYNC_INCOMPLETE, phone + " " + room, "after leaving: " + result);
    }
  }

  private SyncResult callDatabaseSync(Device<ChatApp> phone, ChatRoom room) {
    findings.count("calls of Database.sync");
    return year.callConnected(
        phone, "Database.sync", () -> ChatYear.chat(phone, room).database.sync(SYNC_TIMEOUT));
  }

  /**
   * Calls {@code Pleach.sync} beside the host. A chat without access or without a host makes the
   * result partial, but the call must not wait for such a chat. The result omits a chat that has no
   * host and only expired invites, because such a chat is a local database.
   */
  void syncDevice(Device<ChatApp> phone) {
    SyncResult result = callPleachSync(phone);
    List<ChatRoom> rooms = year.roomsOf(phone);
    Set<ChatRoom> dead = year.members.deadChats(phone).keySet();
    if (dead.isEmpty() && rooms.stream().allMatch(room -> room.isHosted) && phone.hasSynced) {
      requireComplete(phone.toString(), result);
    } else if (phone.hasSynced && result.outcome() != Outcome.PARTIAL && !result.isComplete()) {
      findings.add(Symptom.SYNC_INCOMPLETE, phone, "beside " + dead + ": " + result);
    }
    acceptResult(phone, rooms.stream().filter(year.members::mustBeShared).toList(), result);
  }

  /** Calls {@code Pleach.sync} while the host is down. */
  void syncWithoutPeer(Device<ChatApp> phone) {
    SyncResult result = callPleachSync(phone);
    if (result.outcome() != Outcome.NO_PEER || result.isCurrent() || result.isDelivered()) {
      findings.add(Symptom.FALSE_COMPLETE, phone, "while the host is down: " + result);
    }
  }

  private SyncResult callPleachSync(Device<ChatApp> phone) {
    findings.count("calls of sync");
    return year.callConnected(phone, "sync", () -> phone.app.pleach.sync(SYNC_TIMEOUT));
  }

  private void requireComplete(String subject, SyncResult result) {
    if (!result.isComplete() || !result.isDelivered() || !result.isCurrent()) {
      findings.add(Symptom.SYNC_INCOMPLETE, subject, result);
    }
  }

  private void acceptResult(Device<ChatApp> phone, List<ChatRoom> rooms, SyncResult result) {
    for (ChatRoom room : rooms) {
      if (result.isDelivered()) {
        acceptAsSaved(phone, room, result);
      }
      if (result.isCurrent()) {
        year.checks
            .compareReceived(phone, room)
            .forEach(finding -> findings.add(Symptom.FALSE_COMPLETE, phone + " " + room, finding));
      }
    }
  }
}
