package dev.pleach.browser.page;

import java.util.function.Consumer;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.ArrayBuffer;
import org.teavm.jso.typedarrays.Int8Array;

/** Wraps a binary WebSocket of the browser, and delivers its events on the event loop. */
final class WebSocket {
  /** A callback that receives a message. */
  @JSFunctor
  interface MessageCallback extends JSObject {
    void call(ArrayBuffer data);
  }

  private final JSObject socket;

  @JSBody(
      params = {"socket", "opened", "received", "closed"},
      script =
          "socket.binaryType = 'arraybuffer';"
              + "socket.onopen = function() { opened(); };"
              + "socket.onmessage = function(e) { received(e.data); };"
              + "socket.onclose = function() { closed(); };")
  private static native void addListeners(
      JSObject socket,
      EventLoop.Callback opened,
      MessageCallback received,
      EventLoop.Callback closed);

  @JSBody(
      params = {"socket", "data"},
      script = "if (socket.readyState === 1) { socket.send(data); }")
  private static native void send(JSObject socket, Int8Array data);

  @JSBody(params = "socket", script = "socket.close();")
  private static native void close(JSObject socket);

  @JSBody(params = "socket", script = "return socket.bufferedAmount;")
  private static native int unsent(JSObject socket);

  @JSBody(params = "socket", script = "return socket.readyState === 1;")
  private static native boolean isOpen(JSObject socket);

  WebSocket(JSObject socket, Runnable opened, Consumer<byte[]> received, Runnable closed) {
    this.socket = socket;
    addListeners(
        socket,
        () -> EventLoop.execute(opened),
        data -> {
          byte[] bytes = PageBytes.toJava(new Int8Array(data));
          EventLoop.execute(() -> received.accept(bytes));
        },
        () -> EventLoop.execute(closed));
  }

  void send(byte[] data) {
    Outbox.submit(() -> send(socket, PageBytes.toJavaScript(data)));
  }

  void close() {
    Outbox.submit(() -> close(socket));
  }

  /** Returns the number of bytes that have not been sent yet. */
  int unsent() {
    return unsent(socket);
  }

  boolean isOpen() {
    return isOpen(socket);
  }
}
