package dev.pleach.adapter.webrtc.internal.signal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.internal.jvm.EventLoopThread;
import dev.pleach.adapter.webrtc.internal.jvm.JdkWebSocketFactory;
import dev.pleach.adapter.webrtc.internal.lane.TransportLoop;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests {@link WebSocketSignals} against signalling servers that send too many messages or invalid
 * messages.
 */
@Tag("long")
@Timeout(120)
class OddServerTest implements Signals.Listener {
  private static final String WELCOME = "{\"type\":\"welcome\",\"version\":1,\"id\":\"me\"}";
  private static final Pattern KEY = Pattern.compile("(?i)sec-websocket-key: *(\\S+)");
  private static final int PING_MILLIS = 5_000;

  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
  private final EventLoopThread loop = new EventLoopThread();
  private final TimerRecorder timers = new TimerRecorder();
  private ServerSocket listening;
  private WebSocketSignals signals;
  private Socket client;

  /** Records the timers of the client, and lets a test decide when the ping timers expire. */
  private final class TimerRecorder implements TransportLoop {
    final List<Integer> delays = new CopyOnWriteArrayList<>();
    final BlockingQueue<Runnable> pings = new LinkedBlockingQueue<>();
    volatile boolean arePingsManual;

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public void after(int millis, Runnable task) {
      delays.add(millis);
      if (arePingsManual && millis == PING_MILLIS) {
        pings.add(task);
      } else {
        loop.after(millis, task);
      }
    }
  }

  @BeforeEach
  void connect() throws IOException {
    listening = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    WebRtcOptions options =
        WebRtcOptions.defaults()
            .withLimit(WebRtcOptions.Limit.SIGNAL_REDIAL_MILLIS_MAX, 2_000)
            .withLimit(WebRtcOptions.Limit.SIGNAL_PING_MILLIS, PING_MILLIS);
    signals =
        new WebSocketSignals(
            uri(), options, timers, new JdkWebSocketFactory(options, loop), bytes -> {});
    loop.execute(() -> signals.start(this));
    loop.execute(() -> signals.join("the-room", Optional.empty()));
    client = accept();
  }

  private URI uri() {
    return URI.create("ws://127.0.0.1:" + listening.getLocalPort());
  }

  @AfterEach
  void close() throws IOException {
    loop.execute(signals::close);
    loop.close(CompletableFuture.completedFuture(null), 0);
    client.close();
    listening.close();
  }

  private Socket accept() throws IOException {
    Socket socket = listening.accept();
    upgrade(socket);
    return socket;
  }

  private static void upgrade(Socket socket) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    while (!head.toString(StandardCharsets.US_ASCII).endsWith("\r\n\r\n")) {
      head.write(socket.getInputStream().read());
    }
    Matcher key = KEY.matcher(head.toString(StandardCharsets.US_ASCII));
    assertThat(key.find()).isTrue();
    byte[] accepted = sha1(key.group(1) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
    String answer =
        "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            + "Sec-WebSocket-Accept: "
            + Base64.getEncoder().encodeToString(accepted)
            + "\r\n\r\n";
    socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] sha1(String text) {
    try {
      return MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.US_ASCII));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private void say(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ByteBuffer frame = ByteBuffer.allocate(4 + bytes.length).put((byte) 0x81);
    if (bytes.length < 126) {
      frame.put((byte) bytes.length);
    } else {
      frame.put((byte) 126).putShort((short) bytes.length);
    }
    frame.put(bytes);
    OutputStream out = client.getOutputStream();
    out.write(frame.array(), 0, frame.position());
    out.flush();
  }

  private String next() throws InterruptedException {
    return String.valueOf(heard.poll(60, TimeUnit.SECONDS));
  }

  @Test
  void serverThatSaysMuch_isHeardNoFasterThanItIsUnderstood() throws Exception {
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    List<String> texts = new ArrayList<>();
    Sockets.Socket socket =
        new JdkWebSocketFactory(WebRtcOptions.defaults(), tasks::add)
            .open(
                uri(),
                new Sockets.Listener() {
                  @Override
                  public void text(String text) {
                    texts.add(text);
                  }

                  @Override
                  public void ended(String reason) {}
                });
    Socket mine = accept();
    client.close();
    client = mine;
    for (int i = 0; i < 100; i++) {
      say("text " + i);
    }
    for (int i = 0; i < 100; i++) {
      Runnable understood = tasks.poll(60, TimeUnit.SECONDS);
      assertThat(tasks).as("before that").isEmpty();
      understood.run();
      assertThat(texts).hasSize(i + 1).endsWith("text " + i);
    }
    socket.close();
  }

  @Test
  void iceServersThatAreNone_doNotCostTheServer() throws Exception {
    say(
        WELCOME.replace(
            "}",
            ",\"ice\":[{\"urls\":[\"http:x\"]},{\"urls\":[\"turn:h\"]},{\"urls\":[\"stun:h\"]}]}"));
    assertThat(next()).isEqualTo("up 1");
    say("{\"type\":\"peer-joined\",\"room\":\"the-room\",\"id\":\"x\"}");
    assertThat(next()).isEqualTo("came x");
  }

  @Test
  void messageThatIsTooLong_endsTheLineAndItIsDialledAgain() throws Exception {
    say(WELCOME);
    assertThat(next()).isEqualTo("up 0");
    say("{\"x\":\"" + "x".repeat(20_000) + "\"}");
    assertThat(next()).startsWith("down").contains("a message of");
    client = accept();
    say(WELCOME);
    assertThat(next()).isEqualTo("up 0");
  }

  /**
   * If the client used only the delay that the server states, it would reconnect as fast as the
   * network allows.
   */
  @Test
  void serverThatSaysComeBackAtOnceEachTime_isDialledWithGrowingWaits() throws Exception {
    for (int i = 0; i < 3; i++) {
      say("{\"type\":\"bye\",\"reconnectMillis\":0}");
      client.close();
      client = accept();
    }
    int setUpMillis = WebRtcOptions.defaults().limit(WebRtcOptions.Limit.SIGNAL_SET_UP_MILLIS_MAX);
    assertThat(timers.delays)
        .filteredOn(millis -> millis != setUpMillis)
        .startsWith(500, 1_000, 2_000);
  }

  /** An example is the login page of a captive portal. */
  @Test
  void serverThatAnswersSomethingElseAndNeverEnds_isGivenUp() throws Exception {
    try (Socket page = dialledAnew()) {
      page.getOutputStream()
          .write(
              "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(next()).startsWith("down");
      readToTheEnd(page);
    }
  }

  private Socket dialledAnew() throws Exception {
    client.close();
    assertThat(next()).startsWith("down");
    return listening.accept();
  }

  @Test
  void serverThatWelcomesTwice_isPingedAsOftenAsOthers() throws Exception {
    timers.arePingsManual = true;
    hear(WELCOME, "up 0");
    hear(WELCOME, "up 0");
    assertThat(timers.pings).hasSize(1);

    loop.execute(timers.pings.remove());
    saidUntil("\"ping\"");
    hear("{\"type\":\"peer-joined\",\"room\":\"the-room\",\"id\":\"x\"}", "came x");
    assertThat(timers.pings).hasSize(1);
  }

  @Test
  void serverThatIsNotThere_isSaidToBeJustThat() throws Exception {
    listening.close();
    client.close();
    assertThat(next()).startsWith("down");
    assertThat(next()).contains("cannot reach ws://127.0.0.1", "connection refused");
  }

  @Test
  void lineThatIsDialledAtTheEnd_isClosed() throws Exception {
    client.close();
    assertThat(next()).startsWith("down");
    try (Socket late = listening.accept()) {
      loop.execute(signals::close);
      readToTheEnd(late);
    }
  }

  /** Reads until the connection ends, and fails on a timeout. A reset also counts as the end. */
  private static void readToTheEnd(Socket socket) throws IOException {
    socket.setSoTimeout(30_000);
    try {
      socket.getInputStream().readAllBytes();
    } catch (SocketException reset) {
      assertThat(reset).isNotNull();
    }
  }

  @Test
  void roomThatIsRefusedOften_isAskedForOnce() throws Exception {
    say(WELCOME);
    assertThat(next()).isEqualTo("up 0");
    assertThat(said()).contains("\"join\"", "the-room");
    for (int i = 0; i < 20; i++) {
      say("{\"type\":\"error\",\"code\":\"room-full\",\"message\":\"\",\"room\":\"the-room\"}");
      assertThat(next()).isEqualTo("refused");
    }
    assertThat(said()).contains("\"join\"", "the-room");
    assertThat(said()).contains("\"ping\"");
  }

  /**
   * Another join would make the server list the members again, and the client would discard the
   * members that it knows.
   */
  @Test
  void roomThatWasRefusedAndIsEnteredThen_isNotAskedForAgain() throws Exception {
    hear(WELCOME, "up 0");
    assertThat(said()).contains("\"join\"", "the-room");
    hear(
        "{\"type\":\"error\",\"code\":\"room-full\",\"message\":\"\",\"room\":\"the-room\"}",
        "refused");
    hear("{\"type\":\"joined\",\"room\":\"the-room\",\"id\":\"me\",\"peers\":[]}", "joined");
    assertThat(said()).contains("\"ping\"");
  }

  private static String welcome(int bytesPerMinute) {
    return WELCOME.replace("}", ",\"limits\":{\"bytesPerMinute\":" + bytesPerMinute + "}}");
  }

  private void hear(String text, String as) throws Exception {
    say(text);
    assertThat(next()).isEqualTo(as);
  }

  private void greet(int members) {
    for (int i = 0; i < members; i++) {
      Signals.Envelope envelope = new Signals.Envelope("the-room", "me", "m" + i, "");
      loop.execute(() -> signals.greet(envelope, SignalJson::new));
    }
  }

  /**
   * There are more hellos than the message queue can contain, and the server has a very low rate
   * limit.
   */
  @Test
  void membersWithoutEnd_areGreetedBehindAllElse() throws Exception {
    hear(welcome(400), "up 0");
    greet(3 * Outbox.MESSAGES_MAX);
    Signals.Envelope envelope = new Signals.Envelope("the-room", "me", "x", "c");
    loop.execute(() -> signals.send(envelope, new SignalJson()));
    hear(welcome(1 << 20), "up 0");
    assertThat(saidUntil("\"x\"")).hasSizeLessThan(10);
    assertThat(heard).as("the connection stays open").isEmpty();
  }

  @Test
  void memberWhoLeaves_isNotGreetedAnyMore() throws Exception {
    hear(welcome(400), "up 0");
    greet(10);
    hear("{\"type\":\"peer-left\",\"room\":\"the-room\",\"id\":\"m8\"}", "left m8");
    hear(welcome(1 << 20), "up 0");
    assertThat(saidUntil("\"m9\""))
        .anyMatch(text -> text.contains("\"m7\""))
        .noneMatch(text -> text.contains("\"m8\""));
  }

  @Test
  void roomThatIsEnteredAnew_hasOtherMembersToGreet() throws Exception {
    hear(welcome(400), "up 0");
    greet(10);
    hear("{\"type\":\"joined\",\"room\":\"the-room\",\"peers\":[]}", "joined");
    assertNotGreetedUntilAnother("m9");
  }

  @Test
  void roomThatIsLeft_isGreetedNoMore() throws Exception {
    hear(welcome(400), "up 0");
    greet(10);
    loop.execute(() -> signals.leave("the-room"));
    assertNotGreetedUntilAnother("m9");
  }

  private void assertNotGreetedUntilAnother(String member) throws Exception {
    Signals.Envelope envelope = new Signals.Envelope("another", "me", "last", "");
    loop.execute(() -> signals.join("another", Optional.empty()));
    loop.execute(() -> signals.greet(envelope, SignalJson::new));
    hear(welcome(1 << 20), "up 0");
    assertThat(saidUntil("\"last\"")).noneMatch(text -> text.contains("\"" + member + "\""));
  }

  private List<String> saidUntil(String part) throws IOException {
    List<String> texts = new ArrayList<>();
    do {
      texts.add(said());
    } while (!texts.get(texts.size() - 1).contains(part));
    return texts;
  }

  /** Reads one short text message from the client. */
  private String said() throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    assertThat(in.readUnsignedByte()).isEqualTo(0x81);
    byte[] masked = new byte[in.readUnsignedByte() - 0x80];
    byte[] mask = in.readNBytes(4);
    in.readFully(masked);
    for (int i = 0; i < masked.length; i++) {
      masked[i] ^= mask[i % 4];
    }
    return new String(masked, StandardCharsets.UTF_8);
  }

  // ---- listener callbacks

  @Override
  public void up(List<IceServer> iceServers) {
    heard.add("up " + iceServers.size());
  }

  @Override
  public void down(String reason) {
    heard.add("down " + reason);
  }

  @Override
  public void joined(String room, String self, List<String> members) {
    heard.add("joined");
  }

  @Override
  public void refused(String room, String reason) {
    heard.add("refused");
  }

  @Override
  public void came(String room, String member) {
    heard.add("came " + member);
  }

  @Override
  public void memberLeft(String room, String member) {
    heard.add("left " + member);
  }

  @Override
  public void signal(Signals.Envelope envelope, SignalJson data) {
    heard.add("signal");
  }
}
