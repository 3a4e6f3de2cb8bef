package dev.pleach.test.year;

import static dev.pleach.test.year.Operation.ABSENT;
import static dev.pleach.test.year.Operation.EXISTS;
import static dev.pleach.test.year.Operation.ONCE;

import dev.pleach.test.year.ChatApp.Chat;
import dev.pleach.test.year.ChatApp.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lets the users of the messenger send, edit and delete messages. */
final class ChatWork {
  private final ChatYear year;
  private final World world;
  private final Map<String, ChatRoom> roomsByMessage = new HashMap<>();

  ChatWork(ChatYear year) {
    this.year = year;
    world = year.world;
  }

  /** Lets a user write in some chats. A removed member writes until the phone knows better. */
  void writeSome(Device<ChatApp> phone) {
    List<ChatRoom> rooms =
        year.rooms.stream()
            .filter(
                room -> room.members.contains(phone.user) || room.removals.containsKey(phone.user))
            .toList();
    for (int i = world.between(0, Rates.Chat.WRITES_PER_USE_MAX); i > 0 && !rooms.isEmpty(); i--) {
      write(phone, world.pick(rooms));
    }
  }

  /** Makes one write, if the phone shows the chat with an input field. */
  void write(Device<ChatApp> phone, ChatRoom room) {
    if (!year.devices.isReady(phone)
        || phone.app.chat(room.address).filter(Chat::canWrite).isEmpty()) {
      return;
    }
    Chat chat = ChatYear.chat(phone, room);
    List<Message> own =
        chat.newest.stream().filter(message -> message.from().equals(phone.user)).toList();
    double choice = world.fraction();
    if (!own.isEmpty() && choice < Rates.Chat.EDIT_SHARE) {
      edit(phone, room, world.pick(own));
    } else if (!own.isEmpty() && choice < Rates.Chat.EDIT_SHARE + Rates.Chat.DELETE_SHARE) {
      String id = world.pick(own).id();
      Operation operation = new Operation("delete " + id).set(id, EXISTS, ABSENT);
      record(phone, room, operation, () -> chat.messages().deleteById(id));
      world.findings.count("deleted messages");
    } else {
      send(phone, room, chat);
    }
    year.devices.pass(Duration.ZERO);
  }

  private void send(Device<ChatApp> phone, ChatRoom room, Chat chat) {
    String id = chat.newId();
    String text = world.word();
    Optional<Photo> photo =
        world.chance(Rates.Chat.PHOTO_SHARE) ? Optional.of(Photo.next(world)) : Optional.empty();
    Operation operation =
        new Operation("send " + id).keep(id).set(id, "from", phone.user).set(id, "text", text);
    photo.ifPresent(one -> operation.set(id, one.field(), ONCE));
    roomsByMessage.put(id, room);
    room.messages.put(id, operation);
    record(phone, room, operation, () -> chat.send(id, text, photo.map(Photo::bytes)));
  }

  private void edit(Device<ChatApp> phone, ChatRoom room, Message seen) {
    String id = seen.id();
    String text = world.word();
    Operation operation =
        new Operation("edit " + id).replace(id, "text", seen.text(), text).keep(id);
    record(phone, room, operation, () -> ChatYear.chat(phone, room).edit(id, text));
    world.findings.count("edited messages");
  }

  private void record(Device<ChatApp> phone, ChatRoom room, Operation operation, Runnable call) {
    year.write(phone, operation.in(room.name), call);
    if (room.removals.containsKey(phone.user) && phone.copy.mustShow(operation)) {
      year.checks.expectRevocation(phone, room, operation);
    }
  }

  Map<String, String> facts(ChatApp app, String id) {
    Map<String, String> facts = new HashMap<>();
    app.chat(roomsByMessage.get(id).address)
        .flatMap(chat -> chat.message(id))
        .ifPresent(
            message -> {
              facts.put(EXISTS, ONCE);
              facts.put("from", message.from());
              facts.put("text", message.text());
              message.photo().ifPresent(photo -> facts.put(Photo.of(photo).field(), ONCE));
            });
    return facts;
  }
}
