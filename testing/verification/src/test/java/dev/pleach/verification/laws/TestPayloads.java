package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Value;
import java.util.List;

/** Creates single-op payloads for tests, mostly on the root container. */
final class TestPayloads {
  private TestPayloads() {}

  static Payload value(int kind, Value value) {
    return Payload.of(List.of(Op.value(kind, ContainerRef.ROOT, value)));
  }

  static Payload of(Op op) {
    return Payload.of(List.of(op));
  }
}
