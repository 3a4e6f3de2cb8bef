package dev.pleach.test.year;

/**
 * Lists how often things happen. The figures are assumptions about ordinary use, and not
 * measurements. {@link Plan#factor} multiplies the rates per year, except where a rate says
 * otherwise, but not the probabilities.
 */
final class Rates {
  private Rates() {}

  /**
   * The events per device and year.
   *
   * @param absences periods of one to three weeks without any connection; raised at most twofold
   * @param kills ends of the idle process; never raised
   * @param crashes ends of the process during a write to the store
   * @param losses losses of the device without warning
   * @param replacements planned moves to a new device
   * @param restores resets to a backup that is up to a week old
   * @param fullDisks days with a full disk
   */
  record OfDevice(
      double absences,
      double kills,
      double crashes,
      double losses,
      double replacements,
      double restores,
      double fullDisks) {}

  static final OfDevice PHONE = new OfDevice(2, 50, 6, 0.15, 0.35, 0.25, 0.5);
  static final OfDevice LAPTOP = new OfDevice(3, 25, 3, 0.05, 0.2, 0.25, 0.5);
  static final OfDevice DESKTOP = new OfDevice(0, 25, 4, 0.1, 0, 0.25, 0.5);
  static final OfDevice TILL = new OfDevice(0.5, 50, 4, 0.1, 0.1, 0.25, 0.25);

  static final double CLOCK_CHANGES_PER_YEAR = 2;
  static final double WRONG_CLOCK_PROBABILITY = 0.25;
  static final int CLOCK_ERROR_SECONDS_MAX = 300;
  static final double HOST_OUTAGES_PER_YEAR = 3;
  static final int PHOTO_BYTES = 20_000;

  /** The rates of the personal notes. A visit is one of the two uses of a device on a day. */
  static final class Notes {
    private Notes() {}

    static final double PHONE_ONLINE_PROBABILITY = 0.9;
    static final double LAPTOP_ONLINE_PROBABILITY = 0.7;
    static final double SAME_NETWORK_PROBABILITY = 0.5;
    static final int ACTIONS_PER_VISIT_MAX = 3;
    static final double UNDO_PROBABILITY = 0.1;

    /** The rate is higher than in real life, so that a soak run has enough recoveries. */
    static final double LOSSES_OF_ALL_DEVICES_PER_YEAR = 0.3;

    /** The user enters the recovery link while the sync tool still downloads the folder. */
    static final double EARLY_RECOVERY_PROBABILITY = 0.5;

    // The shares of the actions. All other actions edit a text.
    static final double ADD_SHARE = 0.15;
    static final double RESTORE_SHARE = 0.01;
    static final double BIN_SHARE = 0.04;
    static final double RENAME_SHARE = 0.05;
    static final double PHOTO_SHARE = 0.07;
  }

  /** The rates of the field team. The probabilities apply to a working day. */
  static final class Field {
    private Field() {}

    static final int TECHNICIANS = 7;
    static final double STAFF_CHANGES_PER_YEAR = 2;
    static final double JOB_PROBABILITY = 0.6;
    static final double FINISH_PROBABILITY = 0.8;
    static final double PHOTO_PROBABILITY = 0.4;
    static final double REASSIGN_PROBABILITY = 0.3;
    static final double DELIVERY_PROBABILITY = 0.2;
    static final double MORNING_ONLINE_PROBABILITY = 0.9;
    static final double LATER_ONLINE_PROBABILITY = 0.25;
    static final double SYNC_BUTTON_PROBABILITY = 0.05;

    /** The probability that a technician hands an open job over to a colleague. */
    static final double HANDOVER_PROBABILITY = 0.1;

    /** The probability that a connection with the host alone begins with a call of {@code sync}. */
    static final double BACKGROUND_SYNC_PROBABILITY = 0.15;

    // A phone turns the scans off for some days. The rate is raised at most fivefold.
    static final double METERED_PERIODS_PER_PHONE_AND_YEAR = 6;
    static final int METERED_DAYS_MAX = 7;

    // These rates apply only to the runs in which the office closes.
    static final double CLOSURE_PROBABILITY = 0.12;
    static final int CLOSURE_DAYS_MIN = 3;
    static final int CLOSURE_DAYS_MAX = 9;
    static final double JOIN_AT_HOST_PROBABILITY = 0.5;
  }

  /** The rates of the farm. The probabilities apply to a day or to a write. */
  static final class Farm {
    private Farm() {}

    static final int WORKERS = 4;
    static final int WRITES_PER_DAY_MAX = 2;
    static final double BRIEF_SIGNAL_PROBABILITY = 0.2;
    static final double EVENING_SYNC_PROBABILITY = 0.4;
    static final double SYNC_CALL_PROBABILITY = 0.5;
    static final double BACKGROUND_START_PROBABILITY = 0.2;
    static final double UNDO_PROBABILITY = 0.1;

    // The kinds of writes are drawn in this order. All other writes edit an animal.
    static final double NEW_ANIMAL_PROBABILITY = 0.04;
    static final double PLACE_PROBABILITY = 0.08;
    static final double STOCK_PROBABILITY = 0.35;
  }

  /** The rates of the diary. */
  static final class Diary {
    private Diary() {}

    /** The phone is lost more often than in real life, so that each year has recoveries. */
    static final OfDevice PHONE = new OfDevice(2, 50, 6, 4, 0, 0, 0.5);

    static final int WRITES_PER_DAY_MAX = 2;
    static final double EDIT_PROBABILITY = 0.3;
    static final double PHOTO_PROBABILITY = 0.3;
    static final double BRIEF_CONNECTION_PROBABILITY = 0.5;
    static final double BACKUP_PROBABILITY_PER_DAY = 0.3;
  }

  /** The rates of the tills. The probabilities apply to half a day. */
  static final class Tills {
    private Tills() {}

    static final int SALES_PER_TILL_AND_HALF_DAY = 2;
    static final double ONLINE_PROBABILITY = 0.97;
    static final double DELIVERY_PROBABILITY = 0.15;
    static final double PRICE_CHANGE_PROBABILITY = 0.1;
  }

  /** The rates of the club. */
  static final class Club {
    private Club() {}

    static final double EXPENSES_PER_MEMBER_AND_YEAR = 24;
    static final double CORRECTIONS_PER_MEMBER_AND_YEAR = 6;
    static final double BORROWED_TABLETS_PER_YEAR = 4;
    static final double BOOKS_PER_YEAR = 4;
    static final double ATTENDANCE_PROBABILITY = 0.75;
    static final double HOST_ONLINE_PROBABILITY_PER_DAY = 0.5;
    static final double VISIT_PROBABILITY_PER_DAY = 0.2;
    static final double EVICTION_PROBABILITY_PER_MEETING = 0.5;

    // The storage limits, which the treasurer reaches within a year, and a phone within months.
    static final int TREASURER_RECEIPTS_MAX = 60;
    static final int MEMBER_RECEIPTS_MAX = 15;
  }

  /** The rates of the messenger. A session is one use of the application with a connection. */
  static final class Chat {
    static final long FREE_QUOTA_BYTES = 100_000_000;
    static final int FIRST_DAY_WITH_BLOCKS = 4;
    static final int DAYS_BETWEEN_BLOCKS = 30;

    private Chat() {}

    static final int MEMBERS = 30;

    /** An ordinary phone that is never restored, because a user recovers with the paper instead. */
    static final OfDevice PHONE = new OfDevice(2, 50, 6, 0.15, 0.35, 0, 0.5);

    // Every tenth member uses the messenger often, and the others once a week.
    static final int MEMBERS_PER_FREQUENT_USER = 10;
    static final double FREQUENT_SESSION_PROBABILITY_PER_DAY = 0.6;
    static final double SESSION_PROBABILITY_PER_DAY = 0.14;
    static final double OFFLINE_USE_PROBABILITY_PER_DAY = 0.04;
    static final int WRITES_PER_USE_MAX = 4;
    static final int DAYS_PER_DIAGNOSIS = 30;

    // The shares of the sessions. In all other sessions, one phone syncs its whole account.
    static final double INTERRUPTED_SHARE = 0.12;
    static final double ONE_CHAT_SHARE = 0.15;
    static final double TWO_PHONES_SHARE = 0.08;
    static final double SYNC_BUTTON_PROBABILITY = 0.15;

    // The shares of the writes. All other writes send a text.
    static final double EDIT_SHARE = 0.08;
    static final double DELETE_SHARE = 0.04;
    static final double PHOTO_SHARE = 0.04;

    // The events of all members together. The rate of new chats is raised at most fivefold.
    static final double NEW_CHATS_PER_YEAR = 50;
    static final double ADDITIONS_PER_YEAR = 15;
    static final double DEPARTURES_PER_YEAR = 10;
    static final double REMOVALS_PER_YEAR = 10;

    static final double GROUP_PROBABILITY = 0.3;
    static final double LATE_INVITE_PROBABILITY = 0.12;
    static final double SECOND_INVITE_PROBABILITY = 0.6;

    /** The probability that a session deletes a chat to which the phone has no access. */
    static final double CLEANUP_PROBABILITY = 0.1;
  }
}
