package dev.pleach.docdb.internal.network;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the request for the usage of a token's user, which changes nothing on the host. The
 * request is a DAG-CBOR list of {@code "usage"} and the token. The response is that of a {@link
 * HostRequest}.
 */
final class UsageRequest {
  private static final Value KIND = Value.of("usage");

  private UsageRequest() {}

  static byte[] encode(String token) {
    return DagCbor.encode(Value.of(List.of(KIND, Value.of(token))));
  }

  /** Returns the token of an untrusted request, or empty if the bytes are no such request. */
  static Optional<String> decodeToken(byte[] bytes) {
    List<Value> items = HostRequest.decodeList(bytes);
    return items.size() >= 2
            && items.get(0).equals(KIND)
            && items.get(1) instanceof Value.Text token
        ? Optional.of(token.value())
        : Optional.empty();
  }
}
