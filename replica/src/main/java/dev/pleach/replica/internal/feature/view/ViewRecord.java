package dev.pleach.replica.internal.feature.view;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Position;
import dev.pleach.replica.View;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The persistent progress of a view. The state record is named {@code view/}, the scope id in
 * hexadecimal, {@code /} and the view's name. It contains the stage (lowest 2 bits) and the rebuild
 * count (1 byte together), the version of the read semantics (4), the version of the function (4),
 * and the {@link Position}.
 *
 * @param stage the current stage of the view
 * @param rebuilds the number of times the view was rebuilt because its rows were corrupt, up to 63
 * @param semanticsVersion the value of {@link StoreFormat#SEMANTICS_VERSION} when the documents
 *     were read
 * @param version the version of the view function
 * @param position the position up to which the view's rows are written
 */
public record ViewRecord(
    Stage stage, int rebuilds, int semanticsVersion, int version, Position position) {
  static final String RECORD = StoreSchema.Records.VIEWS;

  private static final int STAGE_BITS = 2;
  private static final int REBUILDS_MAX = 63;

  /** The lifecycle stage of a view. */
  public enum Stage {
    /** The rows are kept up to date with the documents. */
    FOLLOWING,
    /** All rows are being deleted, and the view is then rebuilt. */
    CLEARING,
    /** All rows are being deleted, and the view is then removed. */
    DROPPING
  }

  /**
   * Returns the name of a view's record.
   *
   * @throws IllegalArgumentException if the view's name is empty or too long
   */
  static String name(ScopeId scope, String view) {
    if (view.isEmpty() || view.length() > View.NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the name of a view has 1 to " + View.NAME_CHARS_MAX + " characters, got '" + view + "'");
    }
    return namePrefix(scope) + view;
  }

  /** Returns the name prefix that identifies the records of a scope's views. */
  static String namePrefix(ScopeId scope) {
    return RECORD + scope.hex() + "/";
  }

  static Optional<ViewRecord> find(StateStore states, String name) {
    return states.get(name).map(value -> read(name, value));
  }

  public static ViewRecord read(String name, byte[] value) {
    int header = 1 + 2 * Integer.BYTES;
    int stage = value.length < header ? Stage.values().length : value[0] & (1 << STAGE_BITS) - 1;
    if (stage >= Stage.values().length) {
      throw new CorruptDataException("state record " + name + " is corrupt");
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    int rebuilds = (in.get() & 0xff) >> STAGE_BITS;
    Position position = Position.of(Arrays.copyOfRange(value, header, value.length));
    return new ViewRecord(Stage.values()[stage], rebuilds, in.getInt(), in.getInt(), position);
  }

  boolean isUsableFor(int functionVersion) {
    return stage == Stage.FOLLOWING
        && semanticsVersion == StoreFormat.SEMANTICS_VERSION
        && version == functionVersion;
  }

  boolean hasRowsOfOtherVersion(int functionVersion) {
    return stage == Stage.FOLLOWING && version != functionVersion;
  }

  public StateRecord put(String name) {
    if (rebuilds > REBUILDS_MAX) {
      throw new StoreException(
          name + " was corrupted on disk " + rebuilds + " times; move the data to another disk");
    }
    byte[] positionBytes = position.bytes();
    byte[] value =
        ByteBuffer.allocate(1 + 2 * Integer.BYTES + positionBytes.length)
            .put((byte) (stage.ordinal() | rebuilds << STAGE_BITS))
            .putInt(semanticsVersion)
            .putInt(version)
            .put(positionBytes)
            .array();
    return StateRecord.put(name, value);
  }
}
