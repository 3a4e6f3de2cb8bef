package dev.pleach.benchmark.cost;

import static com.google.common.base.Verify.verify;

import com.google.common.collect.Lists;
import dev.pleach.benchmark.cost.MeteredDevice.Work;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Measures a messenger that has a hosted private database for each chat, and compares the costs of
 * many chats or messages with the costs of few. Not thread-safe.
 */
final class ChatScenarios {
  /** The sizes of the cost counters. */
  static final Sizes SMALL = new Sizes(60, 60, 300, 3_000, 3_000);

  private static final Sizes FULL = new Sizes(100, 300, 1_000, 3_000, 20_000);
  private static final Sizes WARM_UP = new Sizes(5, 5, 10, 10, 10);

  private static final int FEW_CHATS = 5;
  private static final int BATCH_SIZE = 500;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration SHORT_PERIOD = Duration.ofSeconds(5);
  private static final Document HELLO = Document.of("text", "hello");

  private static final String CREATE = "create a chat";
  private static final String SEND = "send a message, with a status listener on each chat";
  private static final String START_BEFORE = "an admin's start with `watchProblems`";
  private static final String START_AFTER = "the same start after that removal";
  private static final String REMOVE = "remove a member who never wrote";

  private final Costs costs;
  private final Map<String, Work> results = new HashMap<>();
  private MeteredNetwork network = new MeteredNetwork();

  /** The numbers of chats and messages at which the operations are compared. */
  record Sizes(
      int chatsAtCreation,
      int chatsAtMessage,
      int fewMessages,
      int messagesAtStart,
      int messagesAtRemoval) {}

  /** The allocation of an operation, divided by the allocation of its baseline. */
  record Ratio(String row, String baseline, double value, double goal) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%.2f x (goal: %.1f x) for \"%s\" against \"%s\"",
          value,
          goal,
          row,
          baseline);
    }
  }

  /** Creates scenarios that add their counters to the given costs. */
  ChatScenarios(Costs costs) {
    this.costs = costs;
  }

  /** Prints the costs and the ratios at full size, and fails if a ratio exceeds its goal. */
  public static void main(String[] arguments) {
    warmUp();
    Costs costs = new Costs();
    List<Ratio> ratios = new ChatScenarios(costs).measure(FULL);
    System.out.println(CostTables.format(Counter.CHATS, costs));
    verifyGoals(ratios);
  }

  static void warmUp() {
    var _ = new ChatScenarios(new Costs()).measure(WARM_UP);
  }

  /** Prints the ratios, and throws if a ratio exceeds its goal. */
  static void verifyGoals(List<Ratio> ratios) {
    ratios.forEach(System.out::println);
    ratios.forEach(ratio -> verify(ratio.value() <= ratio.goal(), "too expensive: %s", ratio));
  }

  List<Ratio> measure(Sizes sizes) {
    measureChats(List.of(FEW_CHATS, sizes.chatsAtCreation(), sizes.chatsAtMessage()));
    new TreeSet<>(List.of(sizes.fewMessages(), sizes.messagesAtStart(), sizes.messagesAtRemoval()))
        .forEach(this::measureRemovals);
    return List.of(
        ratio(chats(sizes.chatsAtMessage(), SEND), chats(FEW_CHATS, SEND), 1.5),
        ratio(chats(sizes.chatsAtCreation(), CREATE), chats(FEW_CHATS, CREATE), 2),
        ratio(
            messages(sizes.messagesAtStart(), START_AFTER),
            messages(sizes.messagesAtStart(), START_BEFORE),
            1.2),
        ratio(
            messages(sizes.messagesAtRemoval(), REMOVE), messages(sizes.fewMessages(), REMOVE), 2));
  }

  private void measureChats(List<Integer> counts) {
    network = new MeteredNetwork();
    MeteredDevice host = newHost();
    MeteredDevice phone = network.newDevice("phone");
    List<MeteredDevice> all = List.of(phone, host);
    for (int count : new TreeSet<>(counts)) {
      while (phone.pleach().databases().size() < count - 2) {
        createChat(phone, host);
      }
      measureTwice(chats(count, CREATE), all, () -> createChat(phone, host));
      measureTwice(
          chats(count, "`sync` without changes"),
          all,
          () -> verify(phone.pleach().sync(TIMEOUT).isComplete()));

      List<Watch> watches = new ArrayList<>();
      phone.pleach().databases().forEach(chat -> watches.add(chat.watchSyncState(state -> {})));
      measureTwice(chats(count, SEND), all, () -> send(phone));
      measure(chats(count, "the same message and the following minute"), all, () -> send(phone));
      watches.forEach(Watch::close);

      phone.close();
      measure(chats(count, "start and reconnect"), all, phone::start);
    }
  }

  private void measureRemovals(int count) {
    network = new MeteredNetwork();
    MeteredDevice host = newHost();
    MeteredDevice admin = network.newDevice("admin");
    createChat(admin, host);
    MeteredDevice member = join(admin, "member");
    MeteredDevice writer = join(admin, "writer");
    MeteredDevice guest = join(admin, "guest");
    send(writer);
    network.settle();
    writer.close();
    guest.close();
    Lists.partition(Collections.nCopies(count - 1, HELLO), BATCH_SIZE)
        .forEach(firstChat(admin).collection(MeteredDevice.COLLECTION)::insertMany);
    network.settle();
    verify(member.collection().countDocuments() == count, "the messages have not arrived");

    List<MeteredDevice> all = List.of(admin, host, member);
    measureOfflineStart(messages(count, START_BEFORE), admin, host, member);
    measure(
        messages(count, "remove a member who wrote one message"),
        all,
        () -> firstChat(admin).members().revoke("writer"));
    measureOfflineStart(messages(count, START_AFTER), admin, host, member);
    measure(messages(count, REMOVE), all, () -> firstChat(admin).members().revoke("guest"));
    send(member);
    network.settle();
    verify(admin.collection().countDocuments() == count + 1L, "a message is missing");
    measureOfflineStart(
        messages(count, "the same start after both removals and a message"), admin, host, member);
  }

  /** Measures a start without a peer, so that a reconnection does not hide a difference. */
  private void measureOfflineStart(
      String row, MeteredDevice admin, MeteredDevice host, MeteredDevice member) {
    List.of(admin, host, member).forEach(MeteredDevice::close);
    measure(
        row,
        List.of(admin),
        () -> {
          admin.start();
          admin.pleach().watchProblems(problem -> {});
          firstChat(admin).watchSyncState(state -> {});
        });
    host.start();
    acceptAllUsers(host);
    member.start();
    verify(admin.pleach().sync(TIMEOUT).isComplete(), "the devices have not reconnected");
  }

  private MeteredDevice newHost() {
    MeteredDevice host = network.newDevice("host");
    acceptAllUsers(host);
    return host;
  }

  private static void acceptAllUsers(MeteredDevice host) {
    host.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                1_000_000_000L,
                1_000));
  }

  private static void createChat(MeteredDevice phone, MeteredDevice host) {
    Database chat = phone.pleach().privateDatabase("chat" + phone.pleach().databases().size());
    chat.createCollection(MeteredDevice.COLLECTION);
    chat.hostAt(host.address(), "user");
  }

  private MeteredDevice join(MeteredDevice admin, String name) {
    MeteredDevice device = network.newDevice(name);
    device.join(firstChat(admin), InviteTerms.of(Role.WRITE).withName(name)).setName("chat0");
    return device;
  }

  private static Database firstChat(MeteredDevice device) {
    return device.pleach().findDatabase("chat0").orElseThrow();
  }

  private static void send(MeteredDevice device) {
    firstChat(device).collection(MeteredDevice.COLLECTION).insertOne(HELLO);
  }

  /** Measures an operation and all the background work that follows. */
  private void measure(String row, List<MeteredDevice> devices, Runnable operation) {
    network.settle();
    add(row, MeteredDevice.measure(devices, operation, MeteredNetwork.SETTLING_TIME));
  }

  /**
   * Measures two short runs of an operation, and records the cheaper run. The other run may include
   * the comparison of all databases that connected devices make once a minute.
   */
  private void measureTwice(String row, List<MeteredDevice> devices, Runnable operation) {
    network.settle();
    Work first = MeteredDevice.measure(devices, operation, SHORT_PERIOD);
    Work second = MeteredDevice.measure(devices, operation, SHORT_PERIOD);
    add(row, first.allocatedBytes() < second.allocatedBytes() ? first : second);
  }

  private void add(String row, Work work) {
    results.put(row, work);
    costs.add(Counter.CHATS, row, work);
  }

  private Ratio ratio(String row, String baseline, double goal) {
    double value =
        (double) results.get(row).allocatedBytes() / results.get(baseline).allocatedBytes();
    return new Ratio(row, baseline, value, goal);
  }

  private static String chats(int count, String operation) {
    return CostScenarios.label(count, "chats") + ": " + operation;
  }

  private static String messages(int count, String operation) {
    return CostScenarios.label(count, "messages") + ": " + operation;
  }
}
