package org.teavm.classlib.java.util.zip;

import java.util.Arrays;
import java.util.zip.DataFormatException;

/**
 * Decompresses raw deflate data (RFC 1951), and accepts and rejects the same inputs as the JDK. The
 * end of the stream is detected in the call that writes the last byte, where TeaVM's version
 * reports an error. The version of TeaVM 0.16 also throws where the JDK returns 0.
 *
 * <p>Input may arrive in pieces of any length, because each decoding step consumes either all of
 * its bits or none.
 */
public class TInflater {
  private enum Step {
    BLOCK,
    STORED_SIZE,
    STORED,
    SIZES,
    ORDERED_LENGTHS,
    CODE_LENGTHS,
    SYMBOL,
    DONE
  }

  /** The result of a read that needs more input. */
  private static final int NEEDS_INPUT = -1;

  private static final int CODE_BITS_MAX = 15;
  private static final int WINDOW = 1 << 15;
  private static final byte[] ORDER = {
    16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15
  };

  private byte[] input = {};
  private int next;
  private int end;

  private long bitBuffer; // bits fetched from the input, the first in the lowest position
  private int bufferedBits; // the number of fetched bits
  private int readBits; // the number of those bits that the current step has read

  private Step step = Step.BLOCK;
  private boolean isLast;
  private int left; // the remaining bytes of a stored block or of a copy
  private int distance;
  private int literals;
  private int distances;
  private int codes;
  private int filled;
  private final int[] lengths = new int[320];
  private int[] codeTable;
  private int[] literalTable;
  private int[] distanceTable;

  /**
   * The sliding window. It grows on demand up to {@link #WINDOW}, because most inputs are one small
   * document.
   */
  private byte[] window = new byte[WINDOW >> 6];

  private long written;

  public TInflater(boolean isRaw) {
    if (!isRaw) {
      throw new IllegalArgumentException("only raw deflate is supported");
    }
  }

  public void setInput(byte[] bytes) {
    setInput(bytes, 0, bytes.length);
  }

  public void setInput(byte[] bytes, int from, int count) {
    input = bytes;
    next = from;
    end = from + count;
  }

  public boolean finished() {
    return step == Step.DONE;
  }

  public boolean needsInput() {
    return next >= end;
  }

  public int getRemaining() {
    return end - next;
  }

  public void end() {}

  public int inflate(byte[] out) throws DataFormatException {
    return inflate(out, 0, out.length);
  }

  public int inflate(byte[] out, int from, int count) throws DataFormatException {
    int to = from;
    int limit = from + count;
    while (step != Step.DONE) {
      if (left > 0 && (step == Step.SYMBOL || step == Step.STORED)) {
        if (to == limit) {
          break;
        }
        int value = step == Step.SYMBOL ? window[(int) (written - distance) & WINDOW - 1] : bits(8);
        if (step == Step.STORED) {
          if (value == NEEDS_INPUT) {
            readBits = 0;
            break;
          }
          consumeReadBits();
        }
        out[to++] = appendToWindow(value);
        left--;
        if (left == 0 && step == Step.STORED) {
          endBlock();
        }
        continue;
      }
      int value = advance(to < limit);
      if (value == NEEDS_INPUT) {
        readBits = 0;
        break;
      }
      consumeReadBits();
      if (value < 256) {
        out[to++] = appendToWindow(value);
      }
    }
    return to - from;
  }

  private byte appendToWindow(int value) {
    if (written == window.length && written < WINDOW) {
      window = Arrays.copyOf(window, 4 * window.length);
    }
    window[(int) written++ & WINDOW - 1] = (byte) value;
    return (byte) value;
  }

  private void endBlock() {
    step = isLast ? Step.DONE : Step.BLOCK;
    if (isLast) {
      next -= bufferedBits >> 3; // returns unused bytes after the end to the caller
      bufferedBits = 0;
      bitBuffer = 0;
    }
  }

  /**
   * Runs one decoding step. Returns a byte to write, 256 if there is none, or {@link #NEEDS_INPUT}.
   */
  private int advance(boolean hasOutputSpace) throws DataFormatException {
    switch (step) {
      case BLOCK:
        {
          int head = bits(3);
          if (head == NEEDS_INPUT) {
            return NEEDS_INPUT;
          }
          isLast = (head & 1) == 1;
          switch (head >> 1) {
            case 0 -> step = Step.STORED_SIZE;
            case 1 -> fixedCodes();
            case 2 -> step = Step.SIZES;
            default -> throw new DataFormatException("invalid block type");
          }
          return 256;
        }
      case STORED_SIZE:
        return storedSize();
      case SIZES:
        return sizes();
      case ORDERED_LENGTHS:
        return orderedLength();
      case CODE_LENGTHS:
        return codeLength();
      default:
        return hasOutputSpace ? symbol() : peekEnd();
    }
  }

  private int storedSize() throws DataFormatException {
    if (bits(bufferedBits - readBits & 7) == NEEDS_INPUT) { // skips to the next byte boundary
      return NEEDS_INPUT;
    }
    int size = bits(16);
    int check = size == NEEDS_INPUT ? NEEDS_INPUT : bits(16);
    if (check == NEEDS_INPUT) {
      return NEEDS_INPUT;
    }
    if ((size ^ check) != 0xffff) {
      throw new DataFormatException("the size of a stored block does not match its complement");
    }
    left = size;
    step = Step.STORED;
    if (size == 0) {
      consumeReadBits();
      endBlock();
    }
    return 256;
  }

  private int sizes() throws DataFormatException {
    int sizes = bits(14);
    if (sizes == NEEDS_INPUT) {
      return NEEDS_INPUT;
    }
    literals = (sizes & 31) + 257;
    distances = (sizes >> 5 & 31) + 1;
    codes = (sizes >> 10) + 4;
    if (literals > 286 || distances > 30) {
      throw new DataFormatException("too many length or distance symbols");
    }
    Arrays.fill(lengths, 0);
    filled = 0;
    step = Step.ORDERED_LENGTHS;
    return 256;
  }

  private int orderedLength() throws DataFormatException {
    int length = bits(3);
    if (length == NEEDS_INPUT) {
      return NEEDS_INPUT;
    }
    lengths[ORDER[filled++]] = length;
    if (filled == codes) {
      codeTable = table(0, 19, false);
      Arrays.fill(lengths, 0);
      filled = 0;
      step = Step.CODE_LENGTHS;
    }
    return 256;
  }

  private int codeLength() throws DataFormatException {
    int symbol = symbol(codeTable);
    if (symbol == NEEDS_INPUT) {
      return NEEDS_INPUT;
    }
    int times = 1;
    int length = symbol;
    if (symbol > 15) {
      int more = bits(symbol == 16 ? 2 : symbol == 17 ? 3 : 7);
      if (more == NEEDS_INPUT) {
        return NEEDS_INPUT;
      }
      times = more + (symbol == 18 ? 11 : 3);
      length = 0;
      if (symbol == 16) {
        if (filled == 0) {
          throw new DataFormatException("a code length is repeated before the first one");
        }
        length = lengths[filled - 1];
      }
    }
    if (filled + times > literals + distances) {
      throw new DataFormatException("more code lengths than symbols");
    }
    Arrays.fill(lengths, filled, filled + times, length);
    filled += times;
    if (filled == literals + distances) {
      if (lengths[256] == 0) {
        throw new DataFormatException("missing end-of-block code");
      }
      literalTable = table(0, literals, true);
      distanceTable = table(literals, distances, true);
      step = Step.SYMBOL;
    }
    return 256;
  }

  private void fixedCodes() throws DataFormatException {
    Arrays.fill(lengths, 0, 144, 8);
    Arrays.fill(lengths, 144, 256, 9);
    Arrays.fill(lengths, 256, 280, 7);
    Arrays.fill(lengths, 280, 288, 8);
    literalTable = table(0, 288, true);
    Arrays.fill(lengths, 0, 32, 5);
    distanceTable = table(0, 32, true);
    step = Step.SYMBOL;
  }

  /**
   * Consumes the next symbol only if it ends the block. The JDK does the same if the output is
   * full.
   */
  private int peekEnd() throws DataFormatException {
    int symbol = symbol(literalTable);
    if (symbol != 256) {
      return NEEDS_INPUT;
    }
    consumeReadBits();
    endBlock();
    return 256;
  }

  private int symbol() throws DataFormatException {
    int symbol = symbol(literalTable);
    if (symbol < 256) {
      return symbol; // a literal byte, or NEEDS_INPUT
    }
    if (symbol == 256) {
      consumeReadBits();
      endBlock();
      return 256;
    }
    int row = symbol - 257;
    if (row > 28) {
      throw new DataFormatException("invalid length code");
    }
    int extra = row < 8 || row == 28 ? 0 : (row >> 2) - 1;
    int base = row == 28 ? 258 : row < 8 ? row + 3 : (4 + (row & 3) << extra) + 3;
    int more = bits(extra);
    int distanceCode = more == NEEDS_INPUT ? NEEDS_INPUT : symbol(distanceTable);
    if (distanceCode == NEEDS_INPUT) {
      return NEEDS_INPUT;
    }
    if (distanceCode > 29) {
      throw new DataFormatException("invalid distance code");
    }
    int extraDistanceBits = distanceCode < 4 ? 0 : (distanceCode >> 1) - 1;
    int extraDistance = bits(extraDistanceBits);
    if (extraDistance == NEEDS_INPUT) {
      return NEEDS_INPUT;
    }
    distance =
        (distanceCode < 4 ? distanceCode : 2 + (distanceCode & 1) << extraDistanceBits)
            + 1
            + extraDistance;
    if (distance > written) {
      throw new DataFormatException("a distance points before the start of the output");
    }
    left = base + more;
    return 256;
  }

  /** Reads bits. Returns {@link #NEEDS_INPUT} if the input does not contain enough bits yet. */
  private int bits(int count) {
    fetch(count);
    if (bufferedBits - readBits < count) {
      return NEEDS_INPUT;
    }
    int value = (int) (bitBuffer >>> readBits) & (1 << count) - 1;
    readBits += count;
    return value;
  }

  private void fetch(int count) {
    while (bufferedBits - readBits < count && next < end) {
      bitBuffer |= (input[next++] & 0xffL) << bufferedBits;
      bufferedBits += 8;
    }
  }

  private void consumeReadBits() {
    bitBuffer >>>= readBits;
    bufferedBits -= readBits;
    readBits = 0;
  }

  /**
   * Decodes a symbol. The table has one row for each value of the next bits, with the symbol and
   * its code length.
   */
  private int symbol(int[] table) throws DataFormatException {
    fetch(CODE_BITS_MAX);
    int row = table[(int) (bitBuffer >>> readBits) & table.length - 1];
    int length = row & 15;
    if (length == 0 && bufferedBits - readBits >= CODE_BITS_MAX) {
      throw new DataFormatException("invalid Huffman code");
    }
    if (length == 0 || length > bufferedBits - readBits) {
      return NEEDS_INPUT;
    }
    readBits += length;
    return row >> 4;
  }

  /**
   * Builds the decoding table of a canonical Huffman code. Only a code with a single symbol may
   * leave rows empty.
   */
  private int[] table(int from, int count, boolean mayBeSingle) throws DataFormatException {
    int longest = 0;
    for (int symbol = 0; symbol < count; symbol++) {
      longest = Math.max(longest, lengths[from + symbol]);
    }
    int[] table = new int[1 << longest];
    int code = 0; // has 15 bits, the first in the highest position
    for (int length = 1; length <= longest; length++) {
      for (int symbol = 0; symbol < count; symbol++) {
        if (lengths[from + symbol] != length) {
          continue;
        }
        if (code >= 1 << CODE_BITS_MAX) {
          throw new DataFormatException("over-subscribed Huffman code");
        }
        int first = Integer.reverse(code) >>> 32 - CODE_BITS_MAX;
        for (int row = first; row < table.length; row += 1 << length) {
          table[row] = symbol << 4 | length;
        }
        code += 1 << CODE_BITS_MAX - length;
      }
    }
    if (code < 1 << CODE_BITS_MAX && longest != 0 && (longest > 1 || !mayBeSingle)
        || longest == 0 && !mayBeSingle) {
      throw new DataFormatException("incomplete Huffman code");
    }
    return table;
  }
}
