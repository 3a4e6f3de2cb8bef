package dev.pleach.test.year;

import dev.pleach.docdb.Members;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.Problem;
import dev.pleach.test.TestDevice;
import java.util.ArrayList;
import java.util.List;

/** A user's device with its application, and the situation of the device. */
final class Device<A extends App> {
  final String user;
  final Rates.OfDevice rates;
  final TestDevice simulated;
  final Copy copy;

  /** The problems that earlier starts of the application have left unread. */
  final List<Problem> unreadProblems = new ArrayList<>();

  /** The application of the latest start. */
  A app;

  int lastDayAway = -1;
  int lastDayWithFullDisk = Integer.MIN_VALUE;
  int clockErrorSeconds;
  boolean hasFullDisk;
  boolean isConnected;

  /** True once a check has found the device synced with another copy. */
  boolean hasSynced;

  /** True once the device has signed out or is removed, so that warnings are justified. */
  boolean hasLostAccess;

  Device(String user, Rates.OfDevice rates, TestDevice simulated) {
    this.user = user;
    this.rates = rates;
    this.simulated = simulated;
    copy = new Copy(simulated.name());
  }

  boolean isAway(int day) {
    return day <= lastDayAway;
  }

  Members members() {
    return app.database().members();
  }

  SyncState syncState() {
    return app.database().syncState();
  }

  @Override
  public String toString() {
    return simulated.name();
  }
}
