package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.internal.NewerVersionException;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.Invite;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * Encodes an {@link Invite} as a link and decodes such links, as specified in docs/spec/invites.md.
 */
public final class InviteCodec {
  private static final String PREFIX = "pleach";
  private static final String ADDRESS_MARKER = "1";

  /** The maximum length of the input string, including the ignored characters. */
  private static final int CHARS_MAX = 4_096;

  /**
   * The version, which is the high four bits of the first byte. Earlier releases have written 0,
   * with the same layout.
   */
  private static final int VERSION = 2;

  /**
   * The format of a public database, in the low four bits of the first byte. The next two formats
   * are for a private database, and for a private database with the invite secret after the id.
   */
  private static final int FORMAT_PUBLIC = 1;

  private static final int FORMAT_PRIVATE = 2;
  private static final int FORMAT_PRIVATE_WITH_SECRET = 3;

  /** The kinds of secrets, in the order of their formats. */
  private static final List<InviteSecret.Kind> KINDS =
      List.of(
          InviteSecret.Kind.INVITE,
          InviteSecret.Kind.INVITE_TO_RECOVERABLE,
          InviteSecret.Kind.RECOVERY);

  private static final int HEADER_BYTES = 1 + 32;
  private static final int CHECKSUM_BYTES = 4;

  /** The number of characters after the prefix of the shortest link. An address is shorter. */
  private static final int BASE32_CHARS_MIN = ((HEADER_BYTES + CHECKSUM_BYTES) * 8 + 4) / 5;

  // The type byte that starts each entry.
  private static final char PEER = 1;
  private static final char SIGNAL = 2;
  private static final char TOPIC = 3;

  // The bytes that abbreviate a peer id or a common substring inside an entry.
  private static final int NEW_ID = 4;
  private static final int KNOWN_ID = 5;
  private static final int FIRST_DICTIONARY_CODE = 0x10;
  private static final List<String> DICTIONARY =
      List.of(
          "/ip4/192.168.",
          "/ip4/",
          "/ip6/",
          "/dns/",
          "/dns4/",
          "/dns6/",
          "/tcp/",
          "/p2p-circuit",
          "/wss",
          "/ws",
          "/tls/ws",
          "wss://",
          "ws://");

  private static final String PEER_ID_PREFIX = "/p2p/";
  private static final Pattern COMPRESSIBLE =
      Pattern.compile(
          PEER_ID_PREFIX
              + "(12D3KooW[1-9A-HJ-NP-Za-km-z]{44})(?![1-9A-Za-z])|"
              + DICTIONARY.stream().map(Pattern::quote).collect(Collectors.joining("|")));

  private static final Pattern ENTRY = Pattern.compile("([\1-\3])([^\1-\3]+)");

  /**
   * Matches the characters that programs add to a link in transit: escapes, line breaks, brackets
   * and quotation marks.
   */
  private static final Pattern IGNORED = Pattern.compile("%[0-9A-Fa-f]{2}|[^A-Za-z0-9]");

  /** Matches the characters before a link, such as the JSON in which the shell prints the link. */
  private static final Pattern BEFORE_LINK =
      Pattern.compile("^.*?(?=" + PREFIX + "[:1])", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  private InviteCodec() {}

  // ---- Encoding

  public static String encode(Invite invite) {
    StringBuilder entries = new StringBuilder();
    invite.peers().forEach(peer -> entries.append(PEER).append(requirePrintable(peer.text())));
    invite.signals().forEach(signal -> entries.append(SIGNAL).append(requirePrintable(signal)));
    invite.topic().ifPresent(topic -> entries.append(TOPIC).append(requirePrintable(topic.text())));
    byte[] compressed = compress(entries.toString());
    byte[] secret = invite.secret().map(InviteSecret::bytes).orElse(new byte[0]);
    int format =
        secret.length > 0
            ? FORMAT_PRIVATE_WITH_SECRET + KINDS.indexOf(invite.secret().orElseThrow().kind())
            : invite.database().isPrivate() ? FORMAT_PRIVATE : FORMAT_PUBLIC;
    ByteBuffer bytes =
        ByteBuffer.allocate(HEADER_BYTES + secret.length + compressed.length + CHECKSUM_BYTES);
    bytes
        .put((byte) (VERSION << 4 | format))
        .put(invite.database().bytes())
        .put(secret)
        .put(compressed);
    bytes.putInt(checksum(bytes.array()));
    String characters = Multibase.base32(bytes.array());
    if (characters.length() > Multibase.TEXT_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the addresses are too long for an invite: specify fewer than " + invite.peers().size());
    }
    return PREFIX + ":" + characters;
  }

  private static String requirePrintable(String text) {
    if (text.isEmpty() || text.chars().anyMatch(c -> c < ' ')) {
      throw new IllegalArgumentException(
          "an invite must not contain empty strings or control characters");
    }
    return text;
  }

  private static byte[] compress(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<String> ids = new ArrayList<>();
    Matcher next = COMPRESSIBLE.matcher(text);
    int position = 0;
    while (next.find()) {
      Backports.writeBytes(out, utf8(text.substring(position, next.start())));
      position = next.end();
      String id = next.group(1);
      if (id == null) {
        out.write(FIRST_DICTIONARY_CODE + DICTIONARY.indexOf(next.group()));
      } else if (ids.contains(id)) {
        out.write(KNOWN_ID);
        out.write(ids.indexOf(id));
      } else {
        Optional<PeerId> peer = parsePeerId(id);
        ids.addAll(peer.stream().map(PeerId::toString).toList());
        out.write(peer.isPresent() ? NEW_ID : PEER_ID_PREFIX.charAt(0));
        Backports.writeBytes(
            out,
            peer.map(peerId -> peerId.key().bytes())
                .orElseGet(() -> utf8(next.group().substring(1))));
      }
    }
    Backports.writeBytes(out, utf8(text.substring(position)));
    return out.toByteArray();
  }

  private static Optional<PeerId> parsePeerId(String id) {
    try {
      return Optional.of(PeerId.parse(id));
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // The string only resembles a peer id, and is encoded literally.
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the CRC-32 of all bytes except the last four. Stored in those four bytes with the low
   * byte first, the checksum detects every change within four adjacent bytes. It therefore detects
   * any single wrong character, and any two transposed characters.
   */
  private static int checksum(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes, 0, bytes.length - CHECKSUM_BYTES);
    return Integer.reverseBytes((int) crc.getValue());
  }

  // ---- Decoding

  public static Invite decode(String text) {
    if (text.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "an invite has at most " + CHARS_MAX + " characters, got " + text.length());
    }
    String link = BEFORE_LINK.matcher(text).replaceFirst("");
    String characters = IGNORED.matcher(link).replaceAll("").toLowerCase(Locale.ROOT);
    String rest =
        characters.startsWith(PREFIX) ? characters.substring(PREFIX.length()) : characters;
    if (rest.length() >= BASE32_CHARS_MIN
        && link.toLowerCase(Locale.ROOT).startsWith(PREFIX + ":")) {
      requireBase32Digits(rest);
    }
    if (rest.startsWith(ADDRESS_MARKER)) {
      return new Invite(DatabaseId.parse(PREFIX + rest), List.of());
    }
    byte[] bytes = parseBase32(rest);
    if (bytes.length < HEADER_BYTES + CHECKSUM_BYTES
        || checksum(bytes) != ByteBuffer.wrap(bytes).getInt(bytes.length - CHECKSUM_BYTES)) {
      throw invalidInvite();
    }
    NewerVersionException.check("this invite", (bytes[0] & 0xff) >>> 4, VERSION);
    int format = bytes[0] & 0x0f;
    if (format < FORMAT_PUBLIC || format >= FORMAT_PRIVATE_WITH_SECRET + KINDS.size()) {
      throw new IllegalArgumentException(
          "this invite has the unknown kind " + format + ": upgrade Pleach on this device");
    }
    byte[] id = Arrays.copyOfRange(bytes, 1, HEADER_BYTES);
    int headerLength =
        HEADER_BYTES + (format >= FORMAT_PRIVATE_WITH_SECRET ? InviteSecret.BYTES : 0);
    if (bytes.length < headerLength + CHECKSUM_BYTES) {
      throw invalidInvite();
    }
    Invite invite =
        parseEntries(
            format == FORMAT_PUBLIC ? DatabaseId.of(id) : DatabaseId.closed(id),
            decompress(
                ByteBuffer.wrap(
                    bytes, headerLength, bytes.length - headerLength - CHECKSUM_BYTES)));
    return format >= FORMAT_PRIVATE_WITH_SECRET
        ? invite.withSecret(
            InviteSecret.of(Arrays.copyOfRange(bytes, HEADER_BYTES, headerLength))
                .withKind(KINDS.get(format - FORMAT_PRIVATE_WITH_SECRET)))
        : invite;
  }

  /** Reports the first digit that base32 lacks, which is usually a misread handwritten letter. */
  private static void requireBase32Digits(String characters) {
    for (int i = 0; i < characters.length(); i++) {
      char c = characters.charAt(i);
      if (c == '0' || c == '1' || c == '8' || c == '9') {
        throw new IllegalArgumentException(
            "this is not a valid invite or recovery link: character "
                + (i + 1)
                + " after 'pleach:' is one of the digits 0, 1, 8 and 9, which no link contains."
                + " Copy the link again, and read 0 as o, 1 as l or i, 8 as b, and 9 as g or q");
      }
    }
  }

  private static byte[] parseBase32(String characters) {
    try {
      return Multibase.parseBase32(characters);
    } catch (IllegalArgumentException _) {
      throw invalidInvite();
    }
  }

  private static IllegalArgumentException invalidInvite() {
    return new IllegalArgumentException(
        "this is not a valid invite or recovery link (pleach:…): a character is changed or"
            + " missing. Copy the link again, including its last character. The other device can"
            + " also create a new invite: pleach client database share, or invite if the database"
            + " is private");
  }

  private static Invite parseEntries(DatabaseId database, String text) {
    List<PeerAddress> peers = new ArrayList<>();
    List<String> signals = new ArrayList<>();
    Optional<Topic> topic = Optional.empty();
    Matcher entry = ENTRY.matcher(text);
    while (entry.find()) {
      String value = entry.group(2);
      switch (entry.group(1).charAt(0)) {
        case PEER -> peers.add(new PeerAddress(value));
        case SIGNAL -> signals.add(value);
        default -> topic = Optional.of(new Topic(value));
      }
    }
    return new Invite(database, peers, signals, topic);
  }

  private static String decompress(ByteBuffer in) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<String> ids = new ArrayList<>();
    while (in.hasRemaining()) {
      int next = in.get();
      if (next == NEW_ID && in.remaining() >= 32) {
        byte[] key = new byte[32];
        in.get(key);
        ids.add(PEER_ID_PREFIX + new PeerId(PublicKey.of(key)));
        Backports.writeBytes(out, utf8(ids.get(ids.size() - 1)));
      } else if (next == KNOWN_ID && in.hasRemaining()) {
        int number = in.get() & 0xff;
        Backports.writeBytes(out, utf8(number < ids.size() ? ids.get(number) : ""));
      } else if (next >= FIRST_DICTIONARY_CODE
          && next < FIRST_DICTIONARY_CODE + DICTIONARY.size()) {
        Backports.writeBytes(out, utf8(DICTIONARY.get(next - FIRST_DICTIONARY_CODE)));
      } else {
        out.write(next);
      }
    }
    return new String(out.toByteArray(), StandardCharsets.UTF_8);
  }
}
