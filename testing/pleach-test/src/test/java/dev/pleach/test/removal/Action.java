package dev.pleach.test.removal;

import dev.pleach.simulator.SeededRandom;
import java.io.IOException;

/** Lists the kinds of step of a history. No action erases data, or deletes with {@code DISCARD}. */
enum Action {
  INSERT(5, DataActions::insert),
  UPDATE(3, DataActions::update),
  ADD_PHOTOS(9, DataActions::addPhotos),
  OPEN_PHOTOS(7, DataActions::openPhotos),
  REMOVE_PHOTO(1, DataActions::removePhoto),

  EVICT(9, SelectionActions::evict),
  REQUEST(4, SelectionActions::request),
  SELECT(2, SelectionActions::select),
  SUBSCRIBE(3, SelectionActions::subscribe),
  DROP(2, SelectionActions::drop),
  DELETE(4, SelectionActions::delete),
  LEAVE(3, SelectionActions::leave),
  JOIN(6, SelectionActions::join),

  RESET(7, DeviceActions::reset),
  RESTORE_ELSEWHERE(2, DeviceActions::restoreElsewhere),
  MOVE_BY_BACKUP(2, DeviceActions::moveByBackup),
  RESTART(2, DeviceActions::restart),
  SCHEDULE_CRASH(2, DeviceActions::scheduleCrash),
  COMPACT(4, DeviceActions::compact),
  PARTITION(4, DeviceActions::partition),
  HEAL(4, DeviceActions::heal),
  PASS_A_DAY(1, DeviceActions::passADay);

  /** Performs an action, and chooses the action's arguments with the given random generator. */
  interface Body {
    void perform(Simulation simulation, SeededRandom random) throws IOException;
  }

  /** The relative frequency of this action. */
  final int weight;

  @SuppressWarnings("ImmutableEnumChecker") // Each body is a reference to a static method.
  final Body body;

  Action(int weight, Body body) {
    this.weight = weight;
    this.body = body;
  }
}
