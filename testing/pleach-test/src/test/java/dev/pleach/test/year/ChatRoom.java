package dev.pleach.test.year;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records what the users have done to one chat. The {@link Ledger} has the messages, in a
 * collection with the name of the chat.
 */
final class ChatRoom {
  /**
   * The removal of a member by the owner.
   *
   * @param decision an operation without facts, which reaches the other phones as a message does
   * @param revoked the writes of the member that the host lacked, including the later writes
   */
  record Removal(Operation decision, List<Operation> revoked) {}

  final String name;
  final String address;
  final String owner;
  final boolean isGroup;

  /** The users who have joined, and have neither left nor been removed. */
  final Set<String> members = new LinkedHashSet<>();

  /** The users who were ever chosen as members. Nobody is chosen twice. */
  final Set<String> chosen = new HashSet<>();

  /** The removed users who have not deleted the chat from their phones yet. */
  final Map<String, Removal> removals = new LinkedHashMap<>();

  /** The operations that have sent the messages, by the message ids, from the newest message. */
  final NavigableMap<String, Operation> messages =
      new TreeMap<>(
          Comparator.comparing(ChatApp::orderOf)
              .thenComparing(id -> id, String::compareTo)
              .reversed());

  /** True once the owner's account has synced with the host. */
  boolean isHosted;

  ChatRoom(String name, String address, String owner, boolean isGroup) {
    this.name = name;
    this.address = address;
    this.owner = owner;
    this.isGroup = isGroup;
    members.add(owner);
    chosen.add(owner);
  }

  /** Returns the acknowledged writes of a copy to this chat that the host need not have. */
  List<Operation> unsent(Copy copy) {
    List<Operation> unsent = new ArrayList<>(copy.unsent);
    unsent.removeIf(one -> !copy.mustShow(one) || !one.collection.orElseThrow().equals(name));
    return unsent;
  }

  @Override
  public String toString() {
    return name;
  }
}
