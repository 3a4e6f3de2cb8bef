package dev.pleach.node.internal.text;

import io.nayuki.qrcodegen.DataTooLongException;
import io.nayuki.qrcodegen.QrCode.Ecc;
import io.nayuki.qrcodegen.QrSegment;
import java.nio.charset.StandardCharsets;

/**
 * Renders a string as a QR code for terminals and web pages. A string of only upper-case letters,
 * digits and {@code $%*+-./:} needs 5.5 bits per character. Any other string needs 8 bits per byte.
 *
 * <p>Immutable.
 */
public final class QrCode {
  /** The maximum length, in UTF-8 bytes, of a string that is not in upper case. */
  public static final int BYTES_MAX = 858;

  /** The largest QR version that phones can easily scan from a screen. */
  private static final int VERSION_MAX = 20;

  /**
   * The width of the quiet zone on a terminal, in modules. Scanners accept less than the standard's
   * four modules.
   */
  private static final int QUIET = 2;

  private final io.nayuki.qrcodegen.QrCode code;

  private QrCode(io.nayuki.qrcodegen.QrCode code) {
    this.code = code;
  }

  /**
   * Encodes a string.
   *
   * @throws IllegalArgumentException if the string is too long; the limit for most strings is
   *     {@link #BYTES_MAX}
   */
  public static QrCode of(String text) {
    try {
      return new QrCode(
          io.nayuki.qrcodegen.QrCode.encodeSegments(
              QrSegment.makeSegments(text), Ecc.LOW, 1, VERSION_MAX, -1, false));
    } catch (DataTooLongException e) {
      int bytes = text.getBytes(StandardCharsets.UTF_8).length;
      throw new IllegalArgumentException("too long for a QR code: " + bytes + " bytes", e);
    }
  }

  /** Returns the number of modules on each side, without the quiet zone. */
  public int size() {
    return code.size;
  }

  /** Returns true if a module is dark. All modules outside the code are light. */
  public boolean isDark(int x, int y) {
    return code.getModule(x, y);
  }

  /** Returns the width of {@link #terminal} in characters. */
  public int columns() {
    return size() + 2 * QUIET;
  }

  /**
   * Renders the code for a terminal, with two modules per character. The code is black on white,
   * regardless of the terminal's colours.
   */
  public String terminal() {
    StringBuilder picture = new StringBuilder();
    for (int y = -QUIET; y < size() + QUIET; y += 2) {
      picture.append("\u001b[30;107m");
      for (int x = -QUIET; x < size() + QUIET; x++) {
        boolean upper = isDark(x, y);
        boolean lower = isDark(x, y + 1);
        picture.append(upper ? (lower ? '\u2588' : '\u2580') : (lower ? '\u2584' : ' '));
      }
      picture.append("\u001b[0m\n");
    }
    return picture.toString();
  }

  /** Renders the code as an SVG image, including the quiet zone that scanners need. */
  public String svg() {
    StringBuilder path = new StringBuilder();
    for (int y = 0; y < size(); y++) {
      for (int x = 0; x < size(); x++) {
        if (isDark(x, y)) {
          path.append('M').append(x + 4).append(' ').append(y + 4).append("h1v1h-1z");
        }
      }
    }
    int side = size() + 8;
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 "
        + side
        + ' '
        + side
        + "\" shape-rendering=\"crispEdges\"><path fill=\"#fff\" d=\"M0 0h"
        + side
        + 'v'
        + side
        + "H0z\"/><path d=\""
        + path
        + "\"/></svg>";
  }
}
