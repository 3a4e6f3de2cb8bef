package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.dag.Digest;
import dev.pleach.port.Topic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The mDNS records with which a peer announces itself on the local network. As the libp2p
 * specification defines, a PTR record maps {@code _p2p._udp.local} to the peer's name, and a TXT
 * record of that name contains {@code dnsaddr=} and a multiaddr for each address. Pleach adds
 * strings that consist of {@code pleach=} and up to 31 tags of 8 bytes, with one tag per topic.
 *
 * @param name a random name, which changes at each start
 * @param ttlSeconds how long the announcement is valid; 0 withdraws it (an mDNS goodbye)
 * @param addresses the peer's multiaddrs
 * @param tags the values by which other peers that know a topic recognise the topic
 * @see <a href="https://github.com/libp2p/specs/blob/master/discovery/mdns.md">mDNS in libp2p</a>
 */
record Announcement(String name, long ttlSeconds, List<String> addresses, Set<Long> tags) {
  static final String SERVICE = "_p2p._udp.local";

  /** The maximum number of announced topics. More would make the message too long. */
  static final int TAGS_MAX = 512;

  /** The maximum number of announced addresses. */
  static final int ADDRESSES_MAX = 16;

  private static final String ADDRESS = "dnsaddr=";
  private static final String TAGS = "pleach=";
  private static final int TAGS_PER_STRING = (DnsMessage.TEXT_BYTES_MAX - TAGS.length()) / 8;

  /** Copies the collections. */
  Announcement {
    addresses = List.copyOf(addresses);
    tags = Set.copyOf(tags);
  }

  /**
   * Returns the first 8 bytes of the HMAC-SHA-256 of the name, with the topic as the key. The tag
   * reveals nothing about the topic to outsiders, not even that two peers or two runs of one peer
   * share a topic.
   */
  static long tag(Topic topic, String name) {
    byte[] tag =
        Digest.hmacSha256(
                topic.text().getBytes(StandardCharsets.UTF_8),
                "pleach/mdns/1/".getBytes(StandardCharsets.US_ASCII),
                name.getBytes(StandardCharsets.US_ASCII))
            .bytes();
    return ByteBuffer.wrap(tag).getLong();
  }

  DnsMessage message() {
    String fullName = name + "." + SERVICE;
    List<DnsMessage.ResourceRecord> records = new ArrayList<>();
    records.add(
        new DnsMessage.ResourceRecord(SERVICE, DnsMessage.PTR, ttlSeconds, List.of(fullName)));
    List<String> strings = txtStrings();
    if (!strings.isEmpty()) {
      records.add(new DnsMessage.ResourceRecord(fullName, DnsMessage.TXT, ttlSeconds, strings));
    }
    return DnsMessage.response(records);
  }

  private List<String> txtStrings() {
    List<String> strings = new ArrayList<>();
    addresses.stream()
        .map(address -> ADDRESS + address)
        .filter(text -> text.length() <= DnsMessage.TEXT_BYTES_MAX)
        .limit(ADDRESSES_MAX)
        .forEach(strings::add);
    List<Long> includedTags = tags.stream().sorted().limit(TAGS_MAX).toList();
    for (int from = 0; from < includedTags.size(); from += TAGS_PER_STRING) {
      List<Long> group =
          includedTags.subList(from, Math.min(includedTags.size(), from + TAGS_PER_STRING));
      ByteBuffer bytes = ByteBuffer.allocate(8 * group.size());
      group.forEach(bytes::putLong);
      strings.add(TAGS + new String(bytes.array(), StandardCharsets.ISO_8859_1));
    }
    return strings;
  }

  /**
   * Returns the announcements in a message, or an empty list if the message is about other
   * services.
   */
  static List<Announcement> read(DnsMessage message) {
    Map<String, List<String>> strings = new HashMap<>();
    for (DnsMessage.ResourceRecord item : message.records()) {
      if (item.type() == DnsMessage.TXT) { // Some peers send one record per address.
        strings.computeIfAbsent(item.name(), _ -> new ArrayList<>()).addAll(item.strings());
      }
    }
    List<Announcement> all = new ArrayList<>();
    for (DnsMessage.ResourceRecord item : message.records()) {
      String fullName = item.strings().isEmpty() ? "" : item.strings().get(0);
      boolean isPeer = item.type() == DnsMessage.PTR && item.name().equals(SERVICE);
      if (isPeer && fullName.endsWith("." + SERVICE)) {
        String name = fullName.substring(0, fullName.length() - SERVICE.length() - 1);
        all.add(of(name, item.ttlSeconds(), strings.getOrDefault(fullName, List.of())));
      }
    }
    return all;
  }

  private static Announcement of(String name, long ttlSeconds, List<String> strings) {
    List<String> addresses = new ArrayList<>();
    Set<Long> tags = new HashSet<>();
    for (String text : strings) {
      if (text.startsWith(ADDRESS) && addresses.size() < ADDRESSES_MAX) {
        addresses.add(text.substring(ADDRESS.length()));
      } else if (text.startsWith(TAGS)) {
        ByteBuffer bytes =
            ByteBuffer.wrap(text.substring(TAGS.length()).getBytes(StandardCharsets.ISO_8859_1));
        while (bytes.remaining() >= 8) {
          tags.add(bytes.getLong());
        }
      }
    }
    return new Announcement(name, ttlSeconds, addresses, tags);
  }
}
