package dev.pleach.benchmark.jmh;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Frontier;
import dev.pleach.replica.internal.scope.ScopeSummaryFixture;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the full cost of updating a scope summary (document count, digest and sketch) for one
 * changed document.
 */
@State(Scope.Benchmark)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ScopeTallyBenchmark extends SteadyBenchmark {
  private static final int DOCUMENTS = 1 << 14;

  private final ScopeSummaryFixture summary = new ScopeSummaryFixture(ScopeSecret.of(new byte[32]));
  private final List<DocumentId> documents = new ArrayList<>();
  private final List<Frontier> states = new ArrayList<>();
  private int round;

  /** Adds the documents to the scope. */
  @Setup
  public void fill() {
    for (int i = 0; i <= DOCUMENTS; i++) {
      byte[] number = ByteBuffer.allocate(8).putLong(i).array();
      states.add(new Frontier(List.of(Cid.ofBlock(Digest.sha256(number)))));
      documents.add(DocumentId.of(Digest.sha256(states.get(i).digests()).bytes()));
      summary.headsChanged(documents.get(i), Frontier.EMPTY, states.get(i));
    }
  }

  /** Changes the head of one document. */
  @Benchmark
  public long change() {
    int index = round++ & DOCUMENTS - 1;
    summary.headsChanged(documents.get(index), states.get(index), states.get(index + 1));
    return summary.result();
  }
}
