package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One GossipSub RPC, the unit that peers exchange. Its protobuf fields are {1 subscriptions* {1
 * subscribe, 2 topic}, 2 messages*, 3 control {1 ihave* {1 topic, 2 ids*}, 2 iwant* {1 ids*}, 3
 * graft* {1 topic}, 4 prune* {1 topic, 3 backoff in seconds}}}.
 *
 * <p>The decoder accepts up to {@link #ENTRIES_MAX} entries of each kind. It skips further entries,
 * and all fields that later protocol versions may add.
 *
 * @param messages the encoded messages, none of which has been verified
 * @param have the ids of messages that the sender has
 * @param want the ids of messages that the sender requests
 * @param graft the topics whose messages should be forwarded to the sender without a request
 * @param prune the topics whose messages should no longer be forwarded to the sender
 * @param hasShortIds whether ids are encoded in the short form of {@link MessageId}
 */
record Rpc(
    List<SubscriptionChange> subscriptions,
    List<byte[]> messages,
    List<Have> have,
    List<MessageId> want,
    List<String> graft,
    List<Prune> prune,
    boolean hasShortIds) {

  /** The maximum number of entries of one kind in one RPC. */
  static final int ENTRIES_MAX = 5_000;

  /** The maximum size of a topic. Pleach topics have up to 768 bytes. */
  static final int TOPIC_BYTES_MAX = 1_024;

  /** A notice that the sender has subscribed to or unsubscribed from a topic. */
  record SubscriptionChange(boolean subscribe, String topic) {}

  /** The ids of the messages of one topic that the sender has (IHAVE). */
  record Have(String topic, List<MessageId> ids) {}

  /**
   * A notice that the receiver need not forward the messages of a topic.
   *
   * @param backoffSeconds how long the receiver must wait before it sends a graft; 0 if the field
   *     was absent
   */
  record Prune(String topic, long backoffSeconds) {}

  /**
   * Returns whether this RPC may be dropped because at most a message would be lost. Subscriptions,
   * grafts and prunes must be delivered.
   */
  boolean mayBeLost() {
    return subscriptions.isEmpty() && graft.isEmpty() && prune.isEmpty();
  }

  boolean isEmpty() {
    return mayBeLost() && messages.isEmpty() && have.isEmpty() && want.isEmpty();
  }

  /** Collects the entries of an RPC. */
  static final class Builder {
    final List<SubscriptionChange> subscriptions = new ArrayList<>();
    final List<byte[]> messages = new ArrayList<>();
    final List<Have> have = new ArrayList<>();
    final List<MessageId> want = new ArrayList<>();
    final List<String> graft = new ArrayList<>();
    final List<Prune> prune = new ArrayList<>();
    boolean hasShortIds;

    Rpc build() {
      return new Rpc(subscriptions, messages, have, want, graft, prune, hasShortIds);
    }
  }

  // ---- encoding

  byte[] encode() {
    return Protobuf.write(
        out -> {
          for (SubscriptionChange subscribed : subscriptions) {
            out.bytes(1, encode(subscribed));
          }
          messages.forEach(message -> out.bytes(2, message));
          if (!have.isEmpty() || !want.isEmpty() || !graft.isEmpty() || !prune.isEmpty()) {
            out.bytes(3, Protobuf.write(this::encodeControl));
          }
        });
  }

  private void encodeControl(Protobuf.Writer out) {
    for (Have item : have) {
      Consumer<Protobuf.Writer> topic = fields -> fields.bytes(1, utf8(item.topic));
      out.bytes(1, Protobuf.write(topic.andThen(fields -> encode(item.ids, 2, fields))));
    }
    if (!want.isEmpty()) {
      out.bytes(2, Protobuf.write(fields -> encode(want, 1, fields)));
    }
    graft.forEach(topic -> out.bytes(3, Protobuf.write(fields -> fields.bytes(1, utf8(topic)))));
    for (Prune item : prune) {
      out.bytes(
          4,
          Protobuf.write(
              fields -> fields.bytes(1, utf8(item.topic)).number(3, item.backoffSeconds)));
    }
  }

  private static byte[] encode(SubscriptionChange subscribed) {
    return Protobuf.write(
        out -> out.number(1, subscribed.subscribe ? 1 : 0).bytes(2, utf8(subscribed.topic)));
  }

  private void encode(List<MessageId> ids, int field, Protobuf.Writer out) {
    ids.forEach(id -> out.bytes(field, id.encode(hasShortIds)));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  // ---- decoding

  static Rpc decode(byte[] bytes) throws WireFault {
    Reader reader = new Reader();
    Protobuf.read(bytes, reader::readRpc);
    return reader.read.build();
  }

  private static final class Reader {
    private final Builder read = new Builder();
    private int haveIdCount;

    boolean readRpc(int number, Protobuf.Field field) throws WireFault {
      switch (number) {
        case 1 -> {
          TopicEntryReader parsed = TopicEntryReader.read(field, 2, 1);
          add(read.subscriptions, new SubscriptionChange(parsed.number != 0, parsed.topic), parsed);
        }
        case 2 -> {
          if (read.messages.size() == ENTRIES_MAX) {
            return false;
          }
          read.messages.add(readBytes(field));
        }
        case 3 -> Protobuf.read(readBytes(field), this::readControl);
        default -> {
          return false;
        }
      }
      return true;
    }

    private boolean readControl(int number, Protobuf.Field field) throws WireFault {
      switch (number) {
        case 1 -> readHave(readBytes(field));
        case 2 ->
            Protobuf.read(
                readBytes(field), (inner, id) -> inner == 1 && addId(read.want, readBytes(id)));
        case 3 -> {
          TopicEntryReader parsed = TopicEntryReader.read(field, 1, 3);
          add(read.graft, parsed.topic, parsed);
        }
        case 4 -> {
          TopicEntryReader parsed = TopicEntryReader.read(field, 1, 3);
          add(read.prune, new Prune(parsed.topic, parsed.number), parsed);
        }
        default -> {
          return false;
        }
      }
      return true;
    }

    private static <T> void add(List<T> list, T entry, TopicEntryReader parsed) {
      if (list.size() < ENTRIES_MAX && parsed.isUsable) {
        list.add(entry);
      }
    }

    private void readHave(byte[] bytes) throws WireFault {
      TopicEntryReader parsed = new TopicEntryReader(1, 3);
      List<MessageId> ids = new ArrayList<>();
      Protobuf.read(
          bytes,
          (number, field) -> {
            if (number != 2) {
              return parsed.read(number, field);
            }
            return haveIdCount < ENTRIES_MAX && addId(ids, readBytes(field));
          });
      haveIdCount += ids.size();
      if (!ids.isEmpty()) {
        add(read.have, new Have(parsed.topic, ids), parsed);
      }
    }

    private boolean addId(List<MessageId> ids, byte[] bytes) {
      if (ids.size() < ENTRIES_MAX) {
        read.hasShortIds |= MessageId.isShort(bytes);
        MessageId.decode(bytes).ifPresent(ids::add);
      }
      return true;
    }
  }

  private static byte[] readBytes(Protobuf.Field field) throws WireFault {
    return field.bytes("gossip field", Integer.MAX_VALUE);
  }

  /** Reads an entry that consists of only a topic and a number. */
  private static final class TopicEntryReader implements Protobuf.FieldReader {
    private final int topicField;
    private final int numberField;
    private String topic = "";
    private long number;
    private boolean isUsable = true;

    TopicEntryReader(int topicField, int numberField) {
      this.topicField = topicField;
      this.numberField = numberField;
    }

    static TopicEntryReader read(Protobuf.Field entry, int topicField, int numberField)
        throws WireFault {
      TopicEntryReader read = new TopicEntryReader(topicField, numberField);
      Protobuf.read(readBytes(entry), read);
      return read;
    }

    @Override
    public boolean read(int field, Protobuf.Field value) throws WireFault {
      if (field == topicField) {
        byte[] bytes = readBytes(value);
        isUsable = bytes.length <= TOPIC_BYTES_MAX;
        topic = isUsable ? new String(bytes, StandardCharsets.UTF_8) : "";
        return true;
      }
      if (field == numberField) {
        number = value.number("gossip number");
        return true;
      }
      return false;
    }
  }
}
