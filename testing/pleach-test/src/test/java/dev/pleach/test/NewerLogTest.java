package dev.pleach.test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.codec.internal.ProtoWriter;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a folder in which a later release writes a log, as docs/spec/logs.md defines such logs. */
class NewerLogTest extends DamagedFolderFixture {
  private static final String REMEDY = "upgrade Pleach on this device";

  private String path;
  private byte[] record;

  @BeforeEach
  void prepareRecord() {
    create(false);
    upload(ann, 1, LARGE);
    String scopeFolder = database(ann).scope("notes").secret().storageFolder();
    path = "records/" + scopeFolder + "/" + "ab".repeat(16) + "-needs-a-newer-pleach";
    SigningKey key = SigningKey.ofSeed(new byte[32]);
    ProtoWriter fields =
        new ProtoWriter()
            .bytes(ProtoWriter.bytesTag(1), new byte[] {-1}) // Level 2 cannot decode this entry.
            .bytes(ProtoWriter.bytesTag(7001), key.publicKey().bytes())
            .number(ProtoWriter.numberTag(7011), 3);
    byte[] signed =
        Bytes.concat(("pleach log " + scopeFolder + " ").getBytes(US_ASCII), fields.toBytes());
    record = fields.bytes(ProtoWriter.bytesTag(7012), key.sign(signed).bytes()).toBytes();
  }

  @Test
  void sync_logOfAHigherLevel_asksForAnUpgradeUntilTheLogIsGone() {
    List<Problem> problems = new ArrayList<>();
    List<SyncState> states = new ArrayList<>();
    ann.pleach().watchProblems(problems::add);
    database(ann).watchSyncState(states::add);

    put(path, record);
    network.pass(Duration.ofMinutes(10));

    assertThat(states.getLast().reason()).contains(SyncReason.NEWER_PEER);
    assertThat(states.getLast().isCurrent()).isFalse();
    assertThat(problems).singleElement().satisfies(NewerLogTest::assertAsksForUpgrade);
    SyncResult result = database(ann).sync(TIMEOUT);
    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(result.unreachable().get(ADDRESS)).contains(REMEDY);

    remove(path);

    assertThat(sync(ann)).isEqualTo(SyncResult.Outcome.COMPLETE);
    assertThat(database(ann).syncState().reason()).isEmpty();
  }

  private static void assertAsksForUpgrade(Problem problem) {
    assertThat(problem.kind()).isEqualTo(Problem.Kind.INCOMPATIBLE_PEER);
    assertThat(problem.message()).contains(ADDRESS, REMEDY);
  }

  @Test
  void join_logOfAHigherLevel_staysIncomplete() {
    put(path, record);

    TestDevice bob = join("bob");
    syncRepeatedly(List.of(ann, bob));

    assertThat(ids(bob)).containsExactly(1);
    assertThat(database(bob).syncState().isComplete()).isFalse();
    assertThat(database(bob).syncState().reason()).contains(SyncReason.NEWER_PEER);
  }

  @Test
  void sync_higherLevelUnderAKnownName_writesNoPlaceholder() {
    String known = records().getFirst();
    TestDevice bob = join("bob");

    put(known, record);
    syncRepeatedly(List.of(ann, bob));

    assertThat(bytes(known)).isEqualTo(record);
    assertThat(records()).noneMatch(name -> name.startsWith(known + "-"));
    assertThat(List.of(sync(ann), sync(bob))).containsOnly(SyncResult.Outcome.PARTIAL);
  }

  @Test
  void erase_documentAndThenCollection_keepsTheLogOfAHigherLevel() {
    put(path, record);

    notes(ann).eraseById(1);
    syncRepeatedly(List.of(ann));
    database(ann).eraseCollection("notes");
    syncRepeatedly(List.of(ann));

    assertThat(records()).containsExactly(path);
    assertThat(bytes(path)).isEqualTo(record);
  }

  @Test
  void sync_levelHasNoValidSignature_asksForNoUpgrade() {
    record[record.length - 1] ^= 1;
    put(path, record);

    SyncResult result = database(ann).sync(TIMEOUT);

    assertThat(result.unreachable().get(ADDRESS)).contains("cannot be read");
    assertThat(database(ann).syncState().reason()).isEmpty();
  }
}
