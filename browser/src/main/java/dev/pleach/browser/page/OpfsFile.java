package dev.pleach.browser.page;

import dev.pleach.browser.store.DiskFile;
import dev.pleach.port.StoreException;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.Int8Array;

/**
 * A file in the origin private file system (OPFS), accessed through a {@code
 * FileSystemSyncAccessHandle}.
 */
public final class OpfsFile implements DiskFile {
  private static final String QUOTA_EXCEEDED = "this site has used up its browser storage quota";

  /**
   * A JavaScript catch clause that returns the error message. Each browser reports a full disk
   * differently, so that message is replaced.
   */
  private static final String CATCH =
      "catch (e) { return e.name === 'QuotaExceededError' ? '"
          + QUOTA_EXCEEDED
          + "' : String(e.message || e); }";

  private final JSObject handle;

  @JSBody(params = "handle", script = "return handle.getSize();")
  private static native double size(JSObject handle);

  @JSBody(
      params = {"handle", "into", "at"},
      script = "return handle.read(into, { at: at });")
  private static native int read(JSObject handle, Int8Array into, double at);

  /** Writes bytes. Returns an error message, or an empty string on success. */
  @JSBody(
      params = {"handle", "bytes", "at"},
      script =
          "try { var n = handle.write(bytes, { at: at });"
              + "return n === bytes.length ? '' : '"
              + QUOTA_EXCEEDED
              + "'; }"
              + CATCH)
  private static native String write(JSObject handle, Int8Array bytes, double at);

  @JSBody(
      params = {"handle", "size"},
      script = "try { handle.truncate(size); return ''; }" + CATCH)
  private static native String truncate(JSObject handle, double size);

  @JSBody(params = "handle", script = "try { handle.flush(); return ''; }" + CATCH)
  private static native String flush(JSObject handle);

  @JSBody(params = "handle", script = "handle.close();")
  private static native void close(JSObject handle);

  public OpfsFile(JSObject handle) {
    this.handle = handle;
  }

  private static void throwIfFailed(String error) {
    if (!error.isEmpty()) {
      throw new StoreException("the page's files cannot be written: " + error);
    }
  }

  @Override
  public long size() {
    try {
      return (long) size(handle);
    } catch (RuntimeException e) {
      throw readFailure(e);
    }
  }

  private int readPart(Int8Array into, long position) {
    try {
      return read(handle, into, position);
    } catch (RuntimeException e) {
      throw readFailure(e);
    }
  }

  /** Converts a JavaScript error, which TeaVM has wrapped in an exception of an internal class. */
  private static StoreException readFailure(RuntimeException e) {
    return new StoreException("the page's files cannot be read: " + e.getMessage(), e);
  }

  @Override
  public int read(byte[] into, int from, int length, long position) {
    int done = 0;
    while (done < length) {
      Int8Array part = PageBytes.sharedView(Math.min(PageBytes.SHARED_BYTES, length - done));
      int count = readPart(part, position + done);
      if (count == 0) {
        break;
      }
      PageBytes.copyFromShared(into, from + done, count);
      done += count;
    }
    return done;
  }

  @Override
  public void write(byte[] bytes, int from, int length, long position) {
    for (int done = 0; done < length; done += PageBytes.SHARED_BYTES) {
      int count = Math.min(PageBytes.SHARED_BYTES, length - done);
      throwIfFailed(
          write(handle, PageBytes.copyToShared(bytes, from + done, count), position + done));
    }
  }

  @Override
  public void truncate(long size) {
    throwIfFailed(truncate(handle, size));
  }

  @Override
  public void flush() {
    throwIfFailed(flush(handle));
  }

  @Override
  public void close() {
    close(handle);
  }
}
