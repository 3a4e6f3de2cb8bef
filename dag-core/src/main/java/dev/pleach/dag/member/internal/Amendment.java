package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import java.util.Optional;

/**
 * Lists further blocks of a member or a device. The layout is a DAG-CBOR list of the three
 * components.
 *
 * @param subject the id of the member, the key of the device, or the entry that changes rules
 * @param decision the entry whose undecided collections are decided, or empty if revoked writes are
 *     accepted
 */
record Amendment(Digest subject, Optional<Cid> decision, RevocationCutoff cutoff) {
  byte[] encode() {
    return CborWriter.write(
        512,
        out -> {
          out.startList(3).bytes(subject.bytes());
          decision.ifPresentOrElse(entry -> out.bytes(entry.digest().bytes()), out::nil);
          EntryCodec.cutoff(out, cutoff);
          out.endList();
        });
  }

  static Optional<Amendment> decode(Value.ByteString payload) {
    return DagCbor.decodeLenient(payload.bytes(), Block.PAYLOAD_BYTES_MAX, Amendment::read).value();
  }

  private static Amendment read(CborReader in) {
    in.startList();
    Digest subject = Digest.of(in.bytesOf("subject", 32));
    Optional<Cid> decision = Optional.empty();
    if (in.atNull()) {
      in.nil();
    } else {
      decision = Optional.of(Cid.ofBlock(Digest.of(in.bytesOf("decision", 32))));
    }
    Amendment amendment = new Amendment(subject, decision, EntryCodec.cutoff(in));
    in.skipToEndOfList();
    return amendment;
  }
}
