package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.OpKindFlags;
import dev.pleach.dag.history.internal.bytes.RunLengthCodec;

/**
 * The op runs of one payload. Each run has a kind and a container and, depending on the kind, a
 * position and a length. One instance is reused for all payloads, because there are many small
 * payloads.
 */
final class OpRuns {
  /** The kinds that have a short form, ordered by the number of the form, which starts at 1. */
  private static final int[] SHORT_KINDS = {0xc8, 0xc0, 0xc1};

  /** The upper limit of an encoded step between two positions. */
  private static final long STEP_MAX = 1L << 32;

  private int count;
  private int positionCount;
  private int lengthCount;
  private long[] kinds = new long[16];
  private long[] containers = new long[16];

  /** The steps between positions, as payloads encode them. */
  private long[] positions = new long[16];

  private long[] lengths = new long[16];

  /** The total number of text characters in the runs. */
  private long characters;

  private void reset(int runs) {
    count = runs;
    positionCount = 0;
    lengthCount = 0;
    characters = 0;
    if (kinds.length < runs) {
      int capacity = Math.max(runs, 2 * kinds.length);
      kinds = new long[capacity];
      containers = new long[capacity];
      positions = new long[capacity];
      lengths = new long[capacity];
    }
  }

  int count() {
    return count;
  }

  long characters() {
    return characters;
  }

  /** Returns the number of the short form that can encode the runs, or 0 if there is none. */
  int shortForm() {
    int form = count == 1 && containers[0] == 0 ? SHORT_KINDS.length : 0;
    while (form > 0 && kinds[0] != SHORT_KINDS[form - 1]) {
      form--;
    }
    return form;
  }

  /** Returns the position of the only run. */
  long firstPosition() {
    return positions[0] >>> 1;
  }

  // ---- from a payload into columns ----

  static void writeShort(Columns out, int form, long position, long predictedPosition) {
    if (form < 1 || form > SHORT_KINDS.length) {
      throw new MalformedException("a payload of form " + form);
    }
    out.runs.putNumber(1);
    out.kinds.put(SHORT_KINDS[form - 1]);
    out.containers.putNumber(0);
    out.positions.putSigned(position - predictedPosition);
  }

  /** Reads the first four columns of a payload. */
  void readPayload(int runs, Column[] parts) {
    reset(runs);
    RunLengthCodec.read(parts[0], true, kinds, runs);
    RunLengthCodec.read(parts[1], false, containers, runs);
    for (int i = 0; i < runs; i++) {
      positionCount += has(i, OpKindFlags.POSITION) ? 1 : 0;
      lengthCount += has(i, OpKindFlags.LENGTH) ? 1 : 0;
    }
    RunLengthCodec.read(parts[2], false, positions, positionCount);
    RunLengthCodec.read(parts[3], false, lengths, lengthCount);
  }

  boolean hasPosition() {
    return positionCount > 0;
  }

  void write(Columns out, long predictedPosition) {
    out.runs.putNumber(count);
    for (int i = 0; i < count; i++) {
      out.kinds.put((int) kinds[i]);
      out.containers.putNumber(containers[i]);
    }
    for (int i = 0; i < positionCount; i++) {
      out.positions.putSigned(Column.unzigzag(positions[i]) - (i == 0 ? predictedPosition : 0));
    }
    int storedLengths = isRunOfOps(count - 1) ? lengthCount - 1 : lengthCount;
    for (int i = 0; i < storedLengths; i++) {
      out.lengths.putNumber(lengths[i]);
    }
  }

  // ---- from columns into a payload ----

  /**
   * Reads the runs of one payload from the columns.
   *
   * @param ops the total number of ops in the runs
   * @param predictedPosition the predicted position of the first run
   * @return the predicted position of the next run
   */
  long read(Columns in, int ops, long predictedPosition) {
    reset(in.runs.count(in.kinds.remaining()));
    long opsLeft = ops;
    long next = predictedPosition;
    long container = 0;
    for (int i = 0; i < count; i++) {
      kinds[i] = in.kinds.next();
      containers[i] = in.containers.number(Long.MAX_VALUE);
      long length = has(i, OpKindFlags.LENGTH) ? length(in, i, opsLeft) : 1;
      opsLeft -= isRunOfOps(i) ? length : 1;
      characters += has(i, OpKindFlags.TEXT) ? length : 0;
      if (has(i, OpKindFlags.POSITION)) {
        boolean isFirst = positionCount == 0;
        long step = in.positions.signed() + (isFirst ? predictedPosition : 0);
        addStep(step);
        if (isFirst || containers[i] == container) {
          container = containers[i];
          long position = isFirst ? step : next + step;
          next = OpKindFlags.nextPosition((int) kinds[i], position, length);
        }
      }
    }
    return next;
  }

  /**
   * Reads the length of a run. The length of the last run is not stored if the run has one op per
   * element: that run contains all remaining ops.
   */
  private long length(Columns in, int run, long opsLeft) {
    boolean isStored = run < count - 1 || !isRunOfOps(run);
    long length = isStored ? in.lengths.number(Integer.MAX_VALUE) : opsLeft;
    if (length < 1) {
      throw new MalformedException("a run of " + length + " ops");
    }
    lengths[lengthCount++] = length;
    return length;
  }

  private void addStep(long step) {
    if (Math.abs(step) >= STEP_MAX) {
      throw new MalformedException("a step of " + step + " between positions");
    }
    positions[positionCount++] = Column.zigzag(step);
  }

  /** Writes the first four columns of a payload, each into a separate buffer. */
  void writePayload(Column[] parts) {
    RunLengthCodec.write(parts[0], true, kinds, count);
    RunLengthCodec.write(parts[1], false, containers, count);
    RunLengthCodec.write(parts[2], false, positions, positionCount);
    RunLengthCodec.write(parts[3], false, lengths, lengthCount);
  }

  // ---- kinds ----

  private boolean has(int run, int flag) {
    return OpKindFlags.has((int) kinds[run], flag);
  }

  private boolean isRunOfOps(int run) {
    return OpKindFlags.isRun((int) kinds[run]);
  }
}
