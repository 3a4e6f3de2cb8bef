package dev.pleach.files;

import java.io.IOException;
import java.io.Reader;
import java.util.List;

/**
 * Replaces comments and Markdown code fences with spaces, so that lines and columns keep their
 * numbers. A comment must be the first text on its line, where no JSON string can be open.
 */
final class JsonCommentFilter extends Reader {
  private enum State {
    LINE_START,
    MARKER,
    DATA,
    LINE_COMMENT,
    BLOCK_COMMENT,
    BLOCK_COMMENT_STAR
  }

  private final Reader in;
  private State state = State.LINE_START;
  private char marker;
  private boolean hasComments;

  JsonCommentFilter(Reader in) {
    this.in = in;
  }

  @Override
  public int read(char[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    for (int i = offset; i < offset + count; i++) {
      char next = buffer[i];
      boolean isLineEnd = next == '\n' || next == '\r';
      State before = state;
      state = isLineEnd && !isInBlock() ? State.LINE_START : advance(next);
      if (state == State.DATA) {
        buffer[i] = before == State.MARKER ? marker : next; // the parser rejects a single marker
      } else if (!isLineEnd) {
        buffer[i] = ' ';
        hasComments |= isInBlock() || (state == State.LINE_COMMENT && marker != '`');
      }
    }
    return count;
  }

  private State advance(char next) {
    return switch (state) {
      case LINE_START -> {
        marker = next;
        yield switch (next) {
          case ' ', '\t' -> State.LINE_START;
          case '#' -> State.LINE_COMMENT;
          case '/', '`' -> State.MARKER;
          default -> State.DATA;
        };
      }
      case MARKER -> {
        if (marker == '/' && next == '*') {
          yield State.BLOCK_COMMENT;
        }
        yield next == marker ? State.LINE_COMMENT : State.DATA;
      }
      case BLOCK_COMMENT, BLOCK_COMMENT_STAR -> {
        if (state == State.BLOCK_COMMENT_STAR && next == '/') {
          yield State.LINE_START;
        }
        yield next == '*' ? State.BLOCK_COMMENT_STAR : State.BLOCK_COMMENT;
      }
      case DATA, LINE_COMMENT -> state;
    };
  }

  private boolean isInBlock() {
    return state == State.BLOCK_COMMENT || state == State.BLOCK_COMMENT_STAR;
  }

  /**
   * Returns a note if comments were skipped. Must be called at the end of the input.
   *
   * @throws InvalidFileException if a block comment is not closed
   */
  List<String> finish(String fileName) {
    if (isInBlock()) {
      throw new InvalidFileException(fileName + " has a comment /* that is not closed by */");
    }
    return hasComments ? List.of("comments that begin with //, /* or # are skipped") : List.of();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
