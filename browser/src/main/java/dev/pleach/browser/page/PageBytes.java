package dev.pleach.browser.page;

import java.nio.ByteBuffer;
import org.teavm.jso.JSBody;
import org.teavm.jso.typedarrays.Int8Array;

/**
 * Copies bytes between Java and JavaScript. JavaScript cannot access Java arrays, and TeaVM's copy
 * functions call JavaScript once per byte. This class copies through a shared buffer in the
 * module's linear memory, which both sides can access.
 */
final class PageBytes {
  /** The size of the shared buffer, which is large enough for one segment of the store. */
  static final int SHARED_BYTES = 512 << 10;

  private static final ByteBuffer SHARED = ByteBuffer.allocateDirect(SHARED_BYTES);

  private PageBytes() {}

  @JSBody(
      params = {"bytes", "from", "count"},
      script = "return bytes.subarray(from, from + count);")
  private static native Int8Array part(Int8Array bytes, int from, int count);

  /**
   * Returns a view of the first bytes of the shared buffer. The view is valid until the next call
   * to this class.
   */
  static Int8Array sharedView(int count) {
    return part(Int8Array.fromJavaBuffer(SHARED.clear()), 0, count);
  }

  /** Copies bytes into the shared buffer, and returns a view of them. */
  static Int8Array copyToShared(byte[] bytes, int from, int count) {
    SHARED.clear().put(bytes, from, count);
    return sharedView(count);
  }

  /** Copies the first bytes of the shared buffer into an array, at the given offset. */
  static void copyFromShared(byte[] into, int from, int count) {
    SHARED.clear().get(into, from, count);
  }

  static Int8Array toJavaScript(byte[] bytes) {
    Int8Array copy = new Int8Array(bytes.length);
    for (int done = 0; done < bytes.length; done += SHARED_BYTES) {
      copy.set(copyToShared(bytes, done, Math.min(SHARED_BYTES, bytes.length - done)), done);
    }
    return copy;
  }

  static byte[] toJava(Int8Array bytes) {
    byte[] copy = new byte[bytes.getLength()];
    for (int done = 0; done < copy.length; done += SHARED_BYTES) {
      int count = Math.min(SHARED_BYTES, copy.length - done);
      sharedView(count).set(part(bytes, done, count), 0);
      copyFromShared(copy, done, count);
    }
    return copy;
  }
}
