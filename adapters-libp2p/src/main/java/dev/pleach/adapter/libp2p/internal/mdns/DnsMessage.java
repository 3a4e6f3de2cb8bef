package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A multicast DNS message (RFC 1035, section 4; RFC 6762), reduced to the parts that peer discovery
 * needs. Records other than PTR and TXT are skipped. Names are in lower case and have no trailing
 * dot.
 *
 * @param isResponse whether the message is a response
 * @param questions the question section
 * @param records the answers and additional records
 */
record DnsMessage(boolean isResponse, List<Question> questions, List<ResourceRecord> records) {
  /** The maximum size of a message, from RFC 6762. */
  static final int BYTES_MAX = 9_000;

  /** The maximum total number of questions and records in one message. */
  static final int ITEMS_MAX = 64;

  static final int NAME_BYTES_MAX = 255;
  static final int TEXT_BYTES_MAX = 255;

  static final int PTR = 12;
  static final int TXT = 16;
  static final int ANY = 255;

  private static final int HEADER_BYTES = 12;
  private static final int LABEL_BYTES_MAX = 63;
  private static final int IS_RESPONSE = 0x8000;

  /** The flags of an authoritative response. RFC 6762 requires both bits. */
  private static final int AUTHORITATIVE_RESPONSE = 0x8400;

  /** The opcode and response code bits, which are always 0 in multicast DNS. */
  private static final int OPCODE_AND_RCODE_MASK = 0x780f;

  private static final int CLASS_IN = 1;

  /**
   * The cache-flush bit, set on TXT records. The record replaces earlier records with the same
   * name.
   */
  private static final int CACHE_FLUSH = 0x8000;

  /**
   * A DNS question.
   *
   * @param name the queried name
   * @param type the requested record type
   */
  record Question(String name, int type) {}

  /**
   * A DNS resource record.
   *
   * @param name the name to which the record belongs
   * @param type {@link #PTR} or {@link #TXT}
   * @param ttlSeconds how long the record is valid; 0 withdraws the record
   * @param strings the strings of the record, with one character per byte. A PTR record has one
   *     string, the name to which it points.
   */
  record ResourceRecord(String name, int type, long ttlSeconds, List<String> strings) {}

  /** Copies the lists. */
  DnsMessage {
    questions = List.copyOf(questions);
    records = List.copyOf(records);
  }

  static DnsMessage query(String name) {
    return new DnsMessage(false, List.of(new Question(name, PTR)), List.of());
  }

  static DnsMessage response(List<ResourceRecord> records) {
    return new DnsMessage(true, List.of(), records);
  }

  // ---- encoding

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(BYTES_MAX);
    out.putShort((short) 0).putShort((short) (isResponse ? AUTHORITATIVE_RESPONSE : 0));
    out.putShort((short) questions.size()).putShort((short) records.size()).putInt(0);
    for (Question question : questions) {
      putName(out, question.name);
      out.putShort((short) question.type).putShort((short) CLASS_IN);
    }
    for (ResourceRecord item : records) {
      putName(out, item.name);
      out.putShort((short) item.type);
      out.putShort((short) (item.type == TXT ? CLASS_IN | CACHE_FLUSH : CLASS_IN));
      out.putInt((int) item.ttlSeconds);
      int lengthAt = out.position();
      out.putShort((short) 0);
      if (item.type == PTR) {
        putName(out, item.strings.get(0));
      } else {
        item.strings.forEach(text -> putString(out, text));
      }
      out.putShort(lengthAt, (short) (out.position() - lengthAt - 2));
    }
    byte[] bytes = new byte[out.position()];
    out.flip().get(bytes);
    return bytes;
  }

  private static void putName(ByteBuffer out, String name) {
    for (String label : name.split("\\.")) {
      putString(out, label);
    }
    out.put((byte) 0);
  }

  private static void putString(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    out.put((byte) bytes.length).put(bytes);
  }

  // ---- decoding

  static DnsMessage decode(byte[] bytes) throws WireFault {
    if (bytes.length > BYTES_MAX) {
      throw WireFault.tooLarge("mDNS message size", bytes.length, BYTES_MAX);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    requireBytes(in, HEADER_BYTES);
    in.getShort();
    int flags = in.getShort();
    int questionCount = in.getShort() & 0xffff;
    int recordCount =
        (in.getShort() & 0xffff) + (in.getShort() & 0xffff) + (in.getShort() & 0xffff);
    if ((flags & OPCODE_AND_RCODE_MASK) != 0) {
      throw WireFault.malformed("not a multicast DNS message");
    }
    if (questionCount + recordCount > ITEMS_MAX) {
      throw WireFault.tooMany("records in an mDNS message", ITEMS_MAX);
    }
    List<Question> questions = new ArrayList<>();
    for (int i = 0; i < questionCount; i++) {
      String name = name(in);
      requireBytes(in, 4);
      questions.add(new Question(name, in.getShort() & 0xffff));
      in.getShort();
    }
    List<ResourceRecord> records = new ArrayList<>();
    for (int i = 0; i < recordCount; i++) {
      readRecord(in, records);
    }
    return new DnsMessage((flags & IS_RESPONSE) != 0, questions, records);
  }

  private static void readRecord(ByteBuffer in, List<ResourceRecord> records) throws WireFault {
    String name = name(in);
    requireBytes(in, 10);
    int type = in.getShort() & 0xffff;
    in.getShort();
    long ttl = in.getInt() & 0xffffffffL;
    int length = in.getShort() & 0xffff;
    requireBytes(in, length);
    int end = in.position() + length;
    if (type == PTR) {
      records.add(new ResourceRecord(name, type, ttl, List.of(name(in))));
    } else if (type == TXT) {
      records.add(new ResourceRecord(name, type, ttl, texts(in, end)));
    }
    if (in.position() > end) {
      throw WireFault.malformed("an mDNS record is longer than its declared length");
    }
    in.position(end);
  }

  private static List<String> texts(ByteBuffer in, int end) throws WireFault {
    List<String> strings = new ArrayList<>();
    while (in.position() < end) {
      byte[] text = new byte[in.get() & 0xff];
      requireBytes(in, text.length);
      in.get(text);
      strings.add(new String(text, StandardCharsets.ISO_8859_1));
    }
    return strings;
  }

  /**
   * Reads a name that may end with a compression pointer. Each pointer must point further back, so
   * the loop terminates.
   */
  private static String name(ByteBuffer in) throws WireFault {
    StringBuilder name = new StringBuilder();
    int from = in.position();
    int resumePosition = -1;
    while (true) {
      requireBytes(in, 1);
      int length = in.get() & 0xff;
      if (length == 0) {
        break;
      } else if (length <= LABEL_BYTES_MAX) {
        requireBytes(in, length);
        byte[] label = new byte[length];
        in.get(label);
        name.append(name.length() == 0 ? "" : ".");
        name.append(new String(label, StandardCharsets.ISO_8859_1));
        if (name.length() > NAME_BYTES_MAX - 2) {
          throw WireFault.tooLarge("mDNS name size", name.length() + 2L, NAME_BYTES_MAX);
        }
      } else {
        requireBytes(in, 1);
        int to = (length & LABEL_BYTES_MAX) << 8 | in.get() & 0xff;
        if (length < 0xc0 || to >= from) {
          throw WireFault.malformed("a name pointer in an mDNS message does not point backwards");
        }
        resumePosition = resumePosition < 0 ? in.position() : resumePosition;
        from = to;
        in.position(to);
      }
    }
    in.position(resumePosition < 0 ? in.position() : resumePosition);
    return name.toString().toLowerCase(Locale.ROOT);
  }

  private static void requireBytes(ByteBuffer in, int count) throws WireFault {
    if (in.remaining() < count) {
      throw WireFault.malformed("an mDNS message is truncated");
    }
  }
}
