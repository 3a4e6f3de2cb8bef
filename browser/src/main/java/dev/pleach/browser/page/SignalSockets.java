package dev.pleach.browser.page;

import dev.pleach.adapter.webrtc.internal.signal.WebSocketFactory;
import java.net.URI;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;

/** Connects to signalling servers with the browser's WebSockets. */
final class SignalSockets implements WebSocketFactory {
  /** A callback that receives a string. */
  @JSFunctor
  interface StringCallback extends JSObject {
    void call(String text);
  }

  @JSBody(
      params = {"url", "text", "ended"},
      script =
          "try {"
              + "  var socket = new WebSocket(url);"
              + "  socket.onmessage = function(e) { text(String(e.data)); };"
              + "  socket.onclose = function(e) { ended(url + ' closed: ' + e.code); };"
              + "  return socket;"
              + "} catch (e) { ended(url + ': ' + e.message); return null; }")
  private static native JSObject open(String url, StringCallback text, StringCallback ended);

  @JSBody(
      params = {"socket", "text"},
      script = "if (socket && socket.readyState === 1) { socket.send(text); }")
  private static native void send(JSObject socket, String text);

  @JSBody(params = "socket", script = "if (socket) { socket.close(1000); }")
  private static native void close(JSObject socket);

  @Override
  public Socket open(URI server, Listener listener) {
    Runnable closeAction = () -> listener.ended("this device has left the network");
    PageNetwork.register(closeAction);
    JSObject socket =
        open(
            server.toString(),
            text -> EventLoop.execute(() -> listener.text(text)),
            reason -> EventLoop.execute(() -> listener.ended(reason)));
    return new Socket() {
      @Override
      public void send(String text, Runnable sent) {
        SignalSockets.send(socket, text);
        EventLoop.execute(sent);
      }

      @Override
      public void close() {
        PageNetwork.unregister(closeAction);
        SignalSockets.close(socket);
      }
    };
  }
}
