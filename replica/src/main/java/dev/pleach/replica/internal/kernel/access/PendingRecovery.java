package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.internal.MemberEntries;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.WrittenRecovery;
import java.util.Optional;

/**
 * Keeps a recovery secret in memory until this device has written its recovery, and expects no late
 * entries that require a repetition. The secret is never stored, because a thief of the device
 * could use the secret. Must be used only on the engine thread.
 */
public final class PendingRecovery {
  private Optional<InviteSecret> secret = Optional.empty();
  private String deviceName = "";

  /** True if this device must write a recovery now. */
  private boolean isDue;

  /** The first recovery that this device has written with the current secret. */
  private Optional<WrittenRecovery> written = Optional.empty();

  /** True if another device has had the same log since the recovery was written. */
  private boolean isInSync;

  private Optional<String> failure = Optional.empty();

  PendingRecovery() {}

  /**
   * Starts a recovery.
   *
   * @param hasLog false if the recovery must wait for the log, because a part of the log may lack
   *     earlier recoveries
   */
  public void start(InviteSecret newSecret, String name, boolean hasLog) {
    finish(Optional.of("no member of the database has been reached yet"));
    secret = Optional.of(newSecret);
    deviceName = name;
    isDue = hasLog;
  }

  /** Returns true if the recovery has started, and still waits for the log. */
  public boolean awaitsLog() {
    return secret.isPresent() && !isDue && !isWritten();
  }

  /** Ends the wait for the log. */
  public void onLogReceived() {
    isDue = true;
  }

  /**
   * Records that another device has the same log. Returns true if the next {@link
   * #checkLateEntries} is the last check.
   */
  public boolean onLogInSync() {
    isInSync = isWritten();
    return isInSync;
  }

  public boolean isReady() {
    return secret.isPresent() && isDue;
  }

  /** Returns true if the recovery is in the log, and the secret is kept for a repetition. */
  public boolean isWritten() {
    return written.isPresent();
  }

  /** Returns the entry of a recovery that is ready, for a state of the log. */
  public byte[] createEntry(MemberEntries entries, MemberLog log, MemberState state) {
    return entries.recover(log, state, secret.orElseThrow().bytes(), deviceName);
  }

  /** Records that this device has committed its recovery, or a repetition. */
  public void onWritten(LocalMemberLog log) {
    written = written.or(() -> WrittenRecovery.findLatest(log.log(), log.self()));
    isDue = false;
    failure = Optional.empty();
  }

  /**
   * Makes a written recovery ready again if late entries require a repetition. Discards the secret
   * if no repetition can follow.
   */
  public void checkLateEntries(LocalMemberLog log) {
    written.ifPresent(
        first -> {
          boolean isSuperseded = first.isSuperseded(log.log());
          isDue = !isSuperseded && first.isOutdated(log.log(), log.keys());
          if (isSuperseded || (isInSync && !isDue)) {
            discardSecret();
          }
        });
  }

  /** Discards the secret, and records the reason if the recovery has failed. */
  public void finish(Optional<String> reason) {
    discardSecret();
    failure = reason;
  }

  /** Discards the secret, and keeps the reason for a failure. */
  public void discardSecret() {
    secret = Optional.empty();
    written = Optional.empty();
    isDue = false;
    isInSync = false;
  }

  Optional<String> failure() {
    return failure;
  }
}
