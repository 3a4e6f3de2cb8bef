/**
 * Runs seven applications through a year of ordinary use, and counts the faults and false alarms
 * that their users would meet.
 *
 * <p>Each application has two classes. An {@code App}, such as {@code NotesApp}, is the program: it
 * makes only the calls that the guides recommend. A {@code Year}, such as {@code NotesYear}, is the
 * daily routine of the users. {@code DeviceEvents} adds crashes, restores and lost devices at the
 * {@code Rates}.
 *
 * <p>The {@code Ledger} records what the users did and which devices were connected, without
 * calling Pleach. {@code DataChecks} and {@code StatusChecks} compare the screens with the ledger.
 * A difference is a {@code Finding}, which fails the test unless it is a {@code KnownFailure}.
 */
package dev.pleach.test.year;
