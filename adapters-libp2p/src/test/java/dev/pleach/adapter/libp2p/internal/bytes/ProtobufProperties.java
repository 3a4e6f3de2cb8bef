package dev.pleach.adapter.libp2p.internal.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Tests {@link Protobuf} by comparing it with Google's protobuf library. */
class ProtobufProperties {
  @Property
  void write_matchesGoogleLibrary_andReadSkipsUnknownFields(
      @ForAll @IntRange(min = 3, max = (1 << 29) - 1) int field,
      @ForAll long number,
      @ForAll byte[] bytes)
      throws IOException, WireFault {
    ByteArrayOutputStream googleBytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(googleBytes);
    out.writeUInt64(1, number);
    out.writeByteArray(field, bytes);
    out.flush();
    assertThat(Protobuf.write(writer -> writer.number(1, number).bytes(field, bytes)))
        .isEqualTo(googleBytes.toByteArray());
    out.writeFixed64(2, number);
    out.writeFixed32(2, field);
    out.writeByteArray(2, bytes);
    out.writeUInt64(1, ~number);
    out.flush();

    List<Object> read = new ArrayList<>();
    Protobuf.read(
        googleBytes.toByteArray(),
        (fieldNumber, value) ->
            fieldNumber != 2
                && read.add(
                    fieldNumber == field ? value.bytes("b", bytes.length) : value.number("n")));

    assertThat(read).containsExactly(number, bytes, ~number);
  }

  @Property(tries = 5_000)
  void read_arbitraryBytes_succeedsOrThrowsWireFault(@ForAll byte[] message) {
    try {
      Protobuf.read(
          message, (fieldNumber, value) -> fieldNumber % 2 == 0 && value.bytes("b", 64).length > 0);
    } catch (WireFault e) {
      assertThat(e.text()).isNotEmpty();
    }
  }

  @Example
  void read_tagBeyond32Bits_isTruncatedAsByGoogleLibrary() throws IOException, WireFault {
    byte[] message = HexFormat.of().parseHex("888080801007");
    List<Integer> fields = new ArrayList<>();
    Protobuf.read(message, (number, value) -> fields.add(number));
    assertThat(fields).containsExactly(CodedInputStream.newInstance(message).readTag() >>> 3);
  }
}
