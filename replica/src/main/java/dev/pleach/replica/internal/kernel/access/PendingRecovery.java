package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.MemberEntries;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.dag.member.MemberState;
import java.util.Optional;

/**
 * Keeps a recovery secret in memory until this device has written its recovery. The secret is never
 * stored, because a thief of the device could use the secret. Must be used only on the engine
 * thread.
 */
public final class PendingRecovery {
  private Optional<InviteSecret> secret = Optional.empty();
  private String deviceName = "";
  private boolean isLogReceived;
  private Optional<String> failure = Optional.empty();

  PendingRecovery() {}

  /**
   * Starts a recovery.
   *
   * @param hasLog false if the recovery must wait for the log, because a part of the log may lack
   *     earlier recoveries
   */
  public void start(InviteSecret newSecret, String name, boolean hasLog) {
    secret = Optional.of(newSecret);
    deviceName = name;
    isLogReceived = hasLog;
    failure = Optional.of("no member of the database has been reached yet");
  }

  /** Records that a peer has the same log. */
  public void onLogReceived() {
    isLogReceived = true;
  }

  public boolean isReady() {
    return secret.isPresent() && isLogReceived;
  }

  /** Returns the entry of a recovery that is ready, for a state of the log. */
  public byte[] createEntry(MemberEntries entries, MemberLog log, MemberState state) {
    return entries.recover(log, state, secret.orElseThrow().bytes(), deviceName);
  }

  /** Discards the secret, and records the reason if the recovery has failed. */
  public void finish(Optional<String> reason) {
    secret = Optional.empty();
    failure = reason;
  }

  Optional<String> failure() {
    return failure;
  }
}
