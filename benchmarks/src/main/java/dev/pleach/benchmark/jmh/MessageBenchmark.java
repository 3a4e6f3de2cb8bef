package dev.pleach.benchmark.jmh;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.MessageCodec;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures the strict decoding of sync messages. */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class MessageBenchmark extends SteadyBenchmark {
  /** An encoded message as received from a peer. */
  @State(Scope.Thread)
  public static class EncodedMessage {
    /** The kind of message: a short one, one of medium length, or the longest one. */
    @Param({"reset", "delta", "pack"})
    public String kind;

    private byte[] bytes;

    /** Encodes the message. */
    @org.openjdk.jmh.annotations.Setup
    public void write() {
      Value none = Value.of(new byte[0]);
      List<Value> fields =
          switch (kind) {
            case "reset" -> List.of(Value.of(4), Value.of(7), Value.of(2));
            case "delta" ->
                List.of(
                    Value.of(20),
                    Value.of(7),
                    Value.of(1),
                    Value.of(new byte[32]),
                    Value.of(10_000),
                    none,
                    Value.of(new byte[100 * 20]),
                    none,
                    Value.of(true));
            default ->
                List.of(
                    Value.of(21),
                    Value.of(7),
                    Value.NULL,
                    Value.NULL,
                    Value.of(3),
                    Value.of(false),
                    Value.of(0),
                    Value.of(0),
                    Value.of(new byte[262_000]),
                    none);
          };
      bytes = DagCbor.encode(Value.of(fields));
    }
  }

  /** Decodes the message from its bytes. */
  @Benchmark
  public Decoded<Message> decode(EncodedMessage encoded) {
    return MessageCodec.decode(encoded.bytes);
  }
}
