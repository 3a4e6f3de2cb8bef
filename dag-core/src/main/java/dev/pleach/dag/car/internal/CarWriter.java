package dev.pleach.dag.car.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.codec.CborWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Writes a CAR archive section by section, without keeping any section in memory. Not thread-safe.
 *
 * <p>The layout is {@code uvarint length, header, (uvarint length, CID, bytes)*}. The header is a
 * DAG-CBOR map with the keys {@code roots}, a list of links, and {@code version}, which is 1.
 */
public final class CarWriter {
  private final OutputStream out;

  private CarWriter(OutputStream out) {
    this.out = out;
  }

  /**
   * Starts an archive by writing its header.
   *
   * @param roots the root CIDs of the archive, which the sections should contain
   * @throws IOException if the stream fails
   */
  public static CarWriter begin(OutputStream out, List<Cid> roots) throws IOException {
    byte[] header =
        CborWriter.write(
            64,
            writer -> {
              writer.startMap(2).key("roots").startList(roots.size());
              roots.forEach(writer::link);
              writer.endList().key("version").int64(CarReader.VERSION).endMap();
            });
    CarWriter car = new CarWriter(out);
    car.writeUvarint(header.length);
    out.write(header);
    return car;
  }

  /**
   * Writes a section.
   *
   * @throws IOException if the stream fails
   */
  public void add(Cid cid, byte[] bytes) throws IOException {
    byte[] cidBytes = cid.bytes();
    writeUvarint(cidBytes.length + bytes.length);
    out.write(cidBytes);
    out.write(bytes);
  }

  private void writeUvarint(int value) throws IOException {
    int rest = value;
    while (rest > 0x7f) {
      out.write(rest & 0x7f | 0x80);
      rest >>>= 7;
    }
    out.write(rest);
  }
}
