package dev.pleach.replica.internal.feature.member;

import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import java.util.List;
import java.util.function.Function;

/**
 * A change of the members that is appended to a member log atomically.
 *
 * @param requests the payloads of the requests to other members of this device's account
 * @param entries creates the entries that follow the requests
 */
public record MemberLogChange(
    List<byte[]> requests, Function<LocalMemberLog, List<byte[]>> entries) {
  static MemberLogChange of(Function<LocalMemberLog, List<byte[]>> entries) {
    return new MemberLogChange(List.of(), entries);
  }
}
