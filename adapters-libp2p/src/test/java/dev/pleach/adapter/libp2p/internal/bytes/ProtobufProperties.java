package dev.pleach.adapter.libp2p.internal.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Tests {@link Protobuf} by comparing it with Google's protobuf library. */
class ProtobufProperties {
  @Property
  void fields_areWrittenAsGoogleWritesThem_andReadBackAmongUnknownOnes(
      @ForAll @IntRange(min = 3, max = (1 << 29) - 1) int field,
      @ForAll long number,
      @ForAll byte[] bytes)
      throws IOException, WireFault {
    ByteArrayOutputStream theirs = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(theirs);
    out.writeUInt64(1, number);
    out.writeByteArray(field, bytes);
    out.flush();
    assertThat(Protobuf.write(ours -> ours.number(1, number).bytes(field, bytes)))
        .isEqualTo(theirs.toByteArray());
    out.writeFixed64(2, number);
    out.writeFixed32(2, field);
    out.writeByteArray(2, bytes);
    out.writeUInt64(1, ~number);
    out.flush();

    List<Object> read = new ArrayList<>();
    Protobuf.read(
        theirs.toByteArray(),
        (at, value) ->
            at != 2 && read.add(at == field ? value.bytes("b", bytes.length) : value.number("n")));

    assertThat(read).containsExactly(number, bytes, ~number);
  }

  @Property(tries = 5_000)
  void anyBytes_areReadOrAFault(@ForAll byte[] message) {
    try {
      Protobuf.read(message, (at, value) -> at % 2 == 0 && value.bytes("b", 64).length > 0);
    } catch (WireFault e) {
      assertThat(e.text()).isNotEmpty();
    }
  }
}
