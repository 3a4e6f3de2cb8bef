package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the hosts of a database from a member state. Immutable. */
public final class Hosts {
  private static final int KEY_BYTES = 32;
  private static final int ADDRESS_BYTES_MAX = 512;

  /** The addresses in the order of the log. The address of a former host is empty. */
  private final Map<PublicKey, String> addresses = new LinkedHashMap<>();

  private final Set<PublicKey> listedByAdmin = new HashSet<>();
  private final MemberState state;

  /** Reads the extensions of a state, and ignores invalid extensions. */
  public Hosts(MemberState state) {
    this.state = state;
    Accounts accounts = new Accounts(state);
    state
        .adminRecords()
        .extensions()
        .forEach(
            (node, extension) -> {
              int length = extension.payload().length() - KEY_BYTES;
              if (extension.type() != Extension.Type.HOST
                  || length < 0
                  || length > ADDRESS_BYTES_MAX) {
                return;
              }
              byte[] payload = extension.payload().bytes();
              PublicKey host = PublicKey.of(Arrays.copyOf(payload, KEY_BYTES));
              Authorization author = node.authorization().orElseThrow();
              if (author.role().mayInvite()) {
                listedByAdmin.add(host);
              }
              Optional<Cid> account = accounts.idOf(host);
              if (author.role().mayInvite()
                  || account.equals(Optional.of(accounts.idOf(author.member())))) {
                boolean isRemoved = account.isPresent() && state.role(host).isEmpty();
                addresses.remove(host);
                addresses.put(
                    host,
                    isRemoved
                        ? ""
                        : new String(payload, KEY_BYTES, length, StandardCharsets.UTF_8));
              }
            });
  }

  /** Returns the payload that sets the address of a host. An empty address ends the hosting. */
  public static byte[] encode(PublicKey host, String address) {
    byte[] text = address.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(KEY_BYTES + text.length).put(host.bytes()).put(text).array();
  }

  /** Returns the addresses of the current hosts, the oldest first. */
  public Map<PublicKey, String> current() {
    Map<PublicKey, String> found = new LinkedHashMap<>(addresses);
    found.values().removeIf(String::isEmpty);
    return found;
  }

  /** Returns the hosts that were removed, or whose hosting has ended. */
  public List<PublicKey> former() {
    return addresses.entrySet().stream()
        .filter(one -> one.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns true if the hosting by a device has ended, and the database has another host. */
  public boolean isReplaced(PublicKey host) {
    return former().contains(host) && !current().isEmpty();
  }

  /**
   * Returns true if two relays may copy attachments to each other: both belong to one account, or
   * admins have listed both.
   */
  public boolean mayExchange(PublicKey first, PublicKey second) {
    Accounts accounts = new Accounts(state);
    List<PublicKey> both = List.of(first, second);
    return both.stream().allMatch(key -> state.role(key).equals(Optional.of(Role.RELAY)))
        && (accounts.idOf(first).equals(accounts.idOf(second)) || listedByAdmin.containsAll(both));
  }

  /** Returns true if a device is a current host, and another device is an older host or none. */
  public boolean isNewer(PublicKey host, PublicKey other) {
    List<PublicKey> all = List.copyOf(current().keySet());
    return all.indexOf(host) > all.indexOf(other);
  }
}
