package dev.pleach.dag.car.internal;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.NewerVersionException;

/**
 * The version of Pleach's archives (docs/spec/archives.md#versions), which the readers of backups
 * and of exported documents share.
 */
public final class ArchiveVersion {
  /** The version that this release writes. */
  public static final int CURRENT = 3;

  private ArchiveVersion() {}

  /**
   * Returns the version in the manifest of an archive. A later version may have any other keys.
   *
   * @throws NewerVersionException if the version is higher than {@link #CURRENT}
   * @throws MalformedException if the bytes are not the manifest of a Pleach archive
   */
  public static int of(byte[] manifest) {
    if (DagCbor.decode(manifest, manifest.length).value().orElse(Value.NULL)
            instanceof Value.MapValue map
        && Value.of("pleach").equals(map.entries().get("kind"))
        && map.entries().get("version") instanceof Value.Int number
        && number.big().signum() > 0
        && number.big().bitLength() < Integer.SIZE) {
      int version = number.big().intValue();
      NewerVersionException.check("the archive", version, CURRENT);
      return version;
    }
    throw new MalformedException("the first section is not the manifest of a Pleach archive");
  }

  /**
   * Returns the key of the parts in a block list. The key has changed in version 3, because earlier
   * readers of exported documents ignore the version.
   */
  public static String partsKey(int version) {
    return version < 3 ? "parts" : "items";
  }
}
