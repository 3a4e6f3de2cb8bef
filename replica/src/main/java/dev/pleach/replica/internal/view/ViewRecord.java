package dev.pleach.replica.internal.view;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Position;
import dev.pleach.replica.View;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * How far a view has come: state records named {@code view/}, the scope in hexadecimal, {@code /}
 * and the view's name: stage (lowest 2 bits) and renewals (1), reading (4), version (4), {@link
 * Position}.
 *
 * @param stage what is being done with it
 * @param renewals how often it was made anew since its rows were damaged, up to 63
 * @param reading by which rules documents were read: {@link #READING} then
 * @param version of the function
 * @param position up to where its rows are there
 */
public record ViewRecord(Stage stage, int renewals, int reading, int version, Position position) {
  static final String RECORD = StoreSchema.Records.VIEWS;

  /** To be raised whenever a release shows stored documents in another way: views follow then. */
  public static final int READING = 4;

  private static final int STAGE_BITS = 2;
  private static final int RENEWALS_MAX = 63;

  /** What is being done with a view. */
  public enum Stage {
    /** Its rows follow the documents. */
    FOLLOWING,
    /** All its rows are deleted, to be made anew. */
    CLEARING,
    /** All its rows are deleted, then it is gone. */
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
    return namesOf(scope) + view;
  }

  /** Returns what the names of all records of a scope's views begin with, and no others. */
  static String namesOf(ScopeId scope) {
    return RECORD + scope.hex() + "/";
  }

  static Optional<ViewRecord> find(StateStore states, String name) {
    return states.get(name).map(value -> read(name, value));
  }

  static ViewRecord read(String name, byte[] value) {
    int header = 1 + 2 * Integer.BYTES;
    int stage = value.length < header ? Stage.values().length : value[0] & (1 << STAGE_BITS) - 1;
    if (stage >= Stage.values().length) {
      throw new CorruptDataException("state record " + name + " is corrupt");
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    int renewals = (in.get() & 0xff) >> STAGE_BITS;
    Position position = Position.of(Arrays.copyOfRange(value, header, value.length));
    return new ViewRecord(Stage.values()[stage], renewals, in.getInt(), in.getInt(), position);
  }

  boolean isOf(int ownVersion) {
    return stage == Stage.FOLLOWING && reading == READING && version == ownVersion;
  }

  StateRecord put(String name) {
    if (renewals > RENEWALS_MAX) {
      throw new StoreException(
          name + " was damaged on disk " + renewals + " times; move the data to another disk");
    }
    byte[] place = position.bytes();
    byte[] value =
        ByteBuffer.allocate(1 + 2 * Integer.BYTES + place.length)
            .put((byte) (stage.ordinal() | renewals << STAGE_BITS))
            .putInt(reading)
            .putInt(version)
            .put(place)
            .array();
    return StateRecord.put(name, value);
  }
}
