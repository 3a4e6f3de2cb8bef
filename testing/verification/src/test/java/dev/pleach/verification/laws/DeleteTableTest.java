package dev.pleach.verification.laws;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Value;
import dev.pleach.testkit.arbitraries.SmallHistories;
import dev.pleach.testkit.laws.TableLaws;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tests document deletion against the specification on all small histories. A delete takes effect
 * at a version if it takes effect for each write among the version's heads. In this test, every
 * write increments a counter.
 */
class DeleteTableTest extends TableLaws<DocumentState, Payload, Optional<BigInteger>> {
  private static final Payload ADD =
      TestPayloads.of(
          Op.value(OpKind.ADD, ContainerRef.ROOT.child("n", ContainerType.COUNTER), Value.of(1L)));
  private static final Payload DELETE = TestPayloads.of(Op.plain(OpKind.CLEAR, ContainerRef.ROOT));

  @Override
  protected Crdt<DocumentState, Payload> crdt() {
    return DocumentCrdt.MAP;
  }

  @Override
  protected List<Payload> alphabet() {
    return List.of(ADD, DELETE);
  }

  @Override
  protected Optional<BigInteger> shown(DocumentState state) {
    return state.snapshot().counter(Path.of("n"));
  }

  @Override
  protected Optional<BigInteger> expected(SmallHistories.Small<Payload> history) {
    int all = (1 << history.ops().size()) - 1;
    long live =
        ops(all)
            .filter(op -> history.ops().get(op).equals(ADD))
            .filter(op -> ops(all).noneMatch(d -> deletes(history, all, d, op)))
            .count();
    return live == 0 ? Optional.empty() : Optional.of(BigInteger.valueOf(live));
  }

  private static boolean deletes(
      SmallHistories.Small<Payload> history, int version, int delete, int op) {
    return history.ops().get(delete).equals(DELETE)
        && history.dominates(delete, op)
        && takesEffect(history, version, delete);
  }

  private static boolean takesEffect(
      SmallHistories.Small<Payload> history, int version, int delete) {
    return ops(version)
        .filter(head -> ops(version).noneMatch(later -> history.dominates(later, head)))
        .filter(head -> history.ops().get(head).equals(ADD))
        .allMatch(write -> takesEffectFor(history, write, delete));
  }

  /**
   * Returns true if the past of the write contains an effective delete that is this delete, or that
   * has seen everything this delete has seen.
   */
  private static boolean takesEffectFor(
      SmallHistories.Small<Payload> history, int write, int delete) {
    int past = history.past().get(write);
    int seen = history.past().get(delete);
    return ops(past)
        .filter(other -> history.ops().get(other).equals(DELETE))
        .filter(other -> other == delete || (seen & ~history.past().get(other)) == 0)
        .anyMatch(other -> takesEffect(history, past, other));
  }

  private static IntStream ops(int version) {
    return IntStream.range(0, SmallHistories.OPS_MAX).filter(op -> (version & 1 << op) != 0);
  }
}
