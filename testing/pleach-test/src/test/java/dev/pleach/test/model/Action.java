package dev.pleach.test.model;

import dev.pleach.simulator.SeededRandom;
import java.io.IOException;
import java.util.Set;

/**
 * Lists the kinds of step that a scenario can contain. To add a feature to the model-based tester,
 * add a {@link Feature}, its actions here, and its checks.
 */
enum Action {
  WRITE(10, EditActions::write),
  MEET(9, NetworkActions::meet),
  MEET_CUT_OFF(3, NetworkActions::meetInterrupted),
  CHANGE_PARTITIONS(1, NetworkActions::changePartitions),
  RESTART(2, DeviceActions::restart),

  APPLY_OPERATOR(10, EditActions::applyOperator, Feature.OPERATORS),
  APPLY_DECIMAL_OPERATOR(6, EditActions::applyDecimalOperator, Feature.DECIMALS),
  APPLY_PIPELINE(10, EditActions::applyPipeline, Feature.EXPRESSIONS),
  DELETE_OR_INSERT(6, EditActions::deleteOrInsert, Feature.DELETE),
  EDIT_TEXT(8, EditActions::editText, Feature.TEXTS),
  EDIT_TREE(8, EditActions::editTree, Feature.TREES),
  TRANSFER(7, EditActions::transfer, Feature.TRANSACTIONS),
  UPDATE_FILLERS(4, LargeCallActions::updateFillers, Feature.LARGE_CALLS),
  UNDO_OR_REDO(7, UndoActions::undoOrRedo, Feature.UNDO),
  REVERT(6, UndoActions::revert, Feature.REVERT),

  ERASE(3, RemovalActions::erase, Feature.ERASE),
  ERASE_BLINDLY(4, RemovalActions::eraseBlindly, Feature.BLIND_ERASE),
  PURGE(6, PurgeActions::purge, Feature.PURGE),
  EDIT_BEFORE_PURGE(8, PurgeActions::editMemo, Feature.PURGE),
  PURGE_AND_LOSE_RIGHTS(1, PurgeActions::purgeAndLoseRights, Feature.PURGE, Feature.MEMBERS),
  PURGE_BESIDE_EDIT(1, PurgeActions::purgeBesideEdit, Feature.PURGE),
  SET_RETENTION(3, PurgeActions::setRetention, Feature.RETENTION),
  LET_VALUES_EXPIRE(3, PurgeActions::passTime, Feature.RETENTION),
  EDIT_BEFORE_EXPIRY(5, PurgeActions::editMemo, Feature.RETENTION),
  DROP_COLLECTION(3, RemovalActions::dropCollection, Feature.DROP_COLLECTION),
  DELETE_DATABASE(2, RemovalActions::deleteDatabase, Feature.DELETE_DATABASE),
  DROP_EVERYWHERE(2, RemovalActions::dropEverywhere, Feature.DROP_EVERYWHERE),
  ERASE_COLLECTION(2, RemovalActions::eraseCollection, Feature.ERASE_COLLECTION),

  FETCH_COLLECTION(1, SharingActions::fetchCollection, Feature.PARTIAL_DEVICE),
  SUBSCRIBE(5, SubscriptionActions::change, Feature.SUBSCRIPTIONS),
  ASK_PEERS(2, SubscriptionActions::askPeers, Feature.SUBSCRIPTIONS),
  CHANGE_ROLE(3, MemberActions::changeRole, Feature.MEMBERS),
  ATTACH(4, SharingActions::attach, Feature.ATTACHMENTS),
  BACK_UP(4, SharingActions::backUp, Feature.BACKUPS),
  SYNC_FOLDER(7, SharingActions::syncFolder, Feature.FOLDER),
  MEET_HOST(7, SharingActions::meetHost, Feature.HOSTING),
  JOIN_LATE(2, SharingActions::joinLate, Feature.LATE_JOINERS),
  COPY_STORE(2, SharingActions::copyStore, Feature.COPIED_STORES),

  SET_SCHEMA(4, QueryChecks::setSchema, Feature.SCHEMAS),
  CHANGE_INDEX(4, QueryChecks::changeIndex, Feature.INDEXES),

  SNAPSHOT_OR_RESTORE(5, DeviceActions::snapshotOrRestore, Feature.SNAPSHOTS),
  CRASH(5, DeviceActions::crash, Feature.CRASHES),
  START_ON_OLD_FORMAT(4, DeviceActions::startOnOldFormat, Feature.OLD_FORMAT),
  FILL_OR_FREE_DISK(4, DeviceActions::fillOrFreeDisk, Feature.FULL_DISK),
  CHANGE_TIME(3, DeviceActions::changeTime, Feature.CLOCKS),
  DEGRADE_NETWORK(3, NetworkActions::degrade, Feature.FRAME_LOSS),
  UPSERT(7, EditActions::upsert, Feature.UPSERTS),
  REPLACE(6, EditActions::replace, Feature.REPLACEMENTS),
  TYPE_WITH_MARK(7, EditActions::typeWithMark, Feature.MARKS),
  EDIT_TAGS(12, ConflictHandlers::editTags, Feature.CONFLICT_HANDLER),
  MEET_RELAY(7, NetworkActions::meetRelay, Feature.RELAY),
  ADD_OWN_DEVICE(2, MemberActions::addOwnDevice, Feature.OWN_DEVICES),
  CHANGE_ROLE_AS_ADMIN(3, MemberActions::changeRoleAsAdmin, Feature.ADMINS),
  SET_PRICE(4, MemberActions::setPrice, Feature.WRITE_RULES),
  RESTRICT_REPLICATOR(3, NetworkActions::restrictReplicator, Feature.REPLICATORS),
  WAIT(8, WaitActions::await, Feature.WAITS),
  FAIL_AFTER_WRITE(4, DeviceActions::failAfterWrite, Feature.IN_DOUBT_COMMITS),
  LIMIT_BANDWIDTH(3, NetworkActions::limitBandwidth, Feature.BANDWIDTH),
  SET_RULES(4, RuleActions::setRules, Feature.STORED_RULES),
  WRITE_UNDER_RULES(14, RuleActions::write, Feature.STORED_RULES),
  ADD_DEVICE(2, AccountActions::addDevice, Feature.ADDED_DEVICES),
  SIGN_OUT(2, AccountActions::signOut, Feature.SIGN_OUTS),
  SIGN_IN(3, AccountActions::signIn, Feature.SIGN_OUTS),
  REMOVE_DEVICE(2, AccountActions::removeDevice, Feature.DEVICE_REMOVALS),
  JOIN_AFTER_REMOVAL(3, AccountActions::signIn, Feature.DEVICE_REMOVALS),
  ACCEPT_WRITES(1, AccountActions::acceptWrites, Feature.DEVICE_REMOVALS),
  LEAVE_OR_STEP_DOWN(2, AccountActions::leaveOrStepDown, Feature.LEAVING),
  REINSTATE(1, AccountActions::reinstate, Feature.LEAVING),
  JOIN_AFTER_LEAVING(1, AccountActions::signIn, Feature.LEAVING),
  RECOVER(1, AccountActions::recover, Feature.RECOVERY),
  SYNC_WITH_HOST(7, HostActions::sync, Feature.PRIVATE_HOST),
  MEET_HOST_CUT_OFF(3, HostActions::meetInterrupted, Feature.PRIVATE_HOST),
  WRITE_BETWEEN_SIGN_INS(6, EditActions::write, Feature.SIGN_OUTS),
  RESTORE_HOST(3, HostLossActions::restore, Feature.HOST_LOSS),
  EMPTY_HOST(1, HostLossActions::empty, Feature.HOST_LOSS),
  REPLACE_HOST(1, HostLossActions::replace, Feature.HOST_LOSS),
  PAUSE(3, DeviceActions::pause, Feature.LONG_PAUSES),
  INVITE_FOR_LATER(1, JoinActions::inviteForLater, Feature.DELAYED_JOINS),
  USE_INVITE(2, JoinActions::useInvite, Feature.DELAYED_JOINS),
  JOIN_THROUGH_FOLDER(2, JoinActions::joinThroughFolder, Feature.FOLDER_JOINS),
  ATTACH_BESIDE_LIMITS(4, SharingActions::attach, Feature.ATTACHMENTS, Feature.STORAGE_LIMITS),
  OPEN_ATTACHMENTS(4, StorageActions::openAttachments, Feature.STORAGE_LIMITS),
  FREE_SPACE(4, StorageActions::freeSpace, Feature.STORAGE_LIMITS),
  CHANGE_SELECTION(4, StorageActions::changeSelection, Feature.SELECTIONS),
  REMOVE_LOST_PHONE_AS_MEMBER(3, TheftActions::removeAsMember, Feature.THEFT),
  REMOVE_LOST_PHONE_AS_ADMIN(4, TheftActions::removeAsAdmin, Feature.THEFT),
  ADD_ADMIN_AFTER_THEFT(1, TheftActions::addAdmin, Feature.THEFT),
  RECOVER_AFTER_THEFT(1, TheftActions::recover, Feature.THEFT, Feature.RECOVERY),
  WRITE_AFTER_THEFT(3, TheftActions::writeAsMember, Feature.THEFT),
  THIEF_WRITES(4, ThiefActions::write, Feature.THEFT),
  THIEF_ADDS_DEVICE(3, ThiefActions::addDevice, Feature.THEFT),
  THIEF_REMOVES_DEVICE(3, ThiefActions::removeDevice, Feature.THEFT),
  THIEF_LEAVES(1, ThiefActions::leaveOrStepDown, Feature.THEFT),
  THIEF_SIGNS_OUT(1, ThiefActions::signOut, Feature.THEFT),
  THIEF_RESTORES_COPY(1, ThiefActions::restoreCopy, Feature.THEFT),
  THIEF_CONNECTS(3, ThiefActions::connect, Feature.THEFT),
  SCAN_HOST(15, HostScanActions::scan, Feature.HOST_SCANS),
  WRITE_AND_UPLOAD(10, HostScanActions::writeAndUpload, Feature.HOST_SCANS),
  WRITE_AND_MEET_SUBSCRIBER(6, HostScanActions::writeAndMeetSubscriber, Feature.HOST_SCANS),
  UPLOAD(5, HostScanActions::upload, Feature.HOST_SCANS),
  MOVE_BOUND(4, HostScanActions::moveBound, Feature.HOST_SCANS),
  SWITCH_SCANS(2, HostScanActions::switchScans, Feature.HOST_SCANS),
  CRASH_HOST(1, HostScanActions::crashHost, Feature.HOST_SCANS),
  RESTORE_BETWEEN_SCANS(
      3, HostScanActions::restoreBetweenScans, Feature.HOST_SCANS, Feature.HOST_LOSS);

  /** Performs an action, and chooses the action's arguments with the given random generator. */
  interface Body {
    void perform(Run run, SeededRandom random) throws IOException;
  }

  private final int weight;

  @SuppressWarnings("ImmutableEnumChecker") // Each body is a reference to a static method.
  private final Body body;

  @SuppressWarnings("ImmutableEnumChecker") // The set is immutable.
  private final Set<Feature> required;

  Action(int weight, Body body, Feature... required) {
    this.weight = weight;
    this.body = body;
    this.required = Set.of(required);
  }

  /** Returns the relative frequency of this action in a scenario with the given features. */
  int weight(Set<Feature> features) {
    boolean isRedundant =
        features.contains(Feature.SEQUENTIAL)
            && Set.of(MEET, MEET_CUT_OFF, MEET_RELAY).contains(this);
    boolean isPossible =
        features.containsAll(required)
            && (!required.contains(Feature.HOST_SCANS) || features.containsAll(Feature.SCANS));
    return isPossible && !isRedundant ? weight : 0;
  }

  void perform(Run run, SeededRandom random) throws IOException {
    body.perform(run, random);
  }
}
