package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Goldens;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests members who may read only some collections, in a database with a key per collection. */
class LimitedReadersTest {
  private static final CollectionSecret JOBS_SECRET = secret("jobs");
  private static final ScopeId JOBS = id(JOBS_SECRET.scope());
  private static final ScopeId PAY = id(secret("pay").scope());
  private static final Optional<Role> READ = Optional.of(Role.READ);

  private static CollectionSecret secret(String name) {
    return new CollectionSecret(name, ScopeSecret.of(TestDevice.digest(name)));
  }

  private static ScopeId id(ScopeSecret secret) {
    return secret.scopeId(new byte[0]);
  }

  private static TestDevice founder() {
    return TestDevice.founder("ann", true);
  }

  private static void distributeKeys(TestDevice device) {
    Optional<byte[]> entry = device.entries.newKey(device.state(), TestDevice.NOW);
    while (entry.isPresent()) {
      device.write(entry.get());
      entry = device.entries.newKey(device.state(), TestDevice.NOW);
    }
  }

  private record EncryptedBlock(ScopeId scope, Block block) {
    boolean isReadableBy(TestDevice device) {
      return device.keys.open(scope, block).isPresent();
    }
  }

  private static EncryptedBlock write(TestDevice writer, ScopeId scope) {
    distributeKeys(writer);
    ContentKey key = writer.keys.current(writer.state(), scope).orElseThrow();
    return new EncryptedBlock(scope, key.seal(writer.blocks().get(0), writer.log.heads()));
  }

  @Example
  void entriesAndKeys_matchGoldenFile() {
    TestDevice ann = founder();
    ann.write(ann.entries.label(ann.state(), JOBS, JOBS_SECRET));
    ann.write(
        ann.entries.invite(
            ann.state(),
            Role.READ,
            Set.of(JOBS),
            OptionalLong.empty(),
            "eve",
            TestDevice.digest("eve")));
    distributeKeys(ann);
    List<String> lines = new ArrayList<>();
    for (Block block : ann.blocks()) {
      Entry entry = EntryCodec.decode(block.payload()).orThrow();
      lines.add(entry.getClass().getSimpleName() + " = " + hex(block.payload()));
    }
    lines.add("invite seed = " + hex(TestDevice.digest("eve")));
    lines.add("key = " + hex(ann.keys.current(ann.state()).orElseThrow().secret()));
    lines.add("jobs documents = " + JOBS_SECRET.documents().hex());
    lines.add("jobs scope secret = " + JOBS_SECRET.scope().hex());
    lines.add("jobs key = " + hex(ann.keys.current(ann.state(), JOBS).orElseThrow().secret()));
    lines.add("catalogue scope secret = " + CollectionSecret.catalogue(ann.log.database()).hex());
    lines.add("sealed = " + hex(write(ann, JOBS).block().bytes()));
    Goldens.assertSame("members-by-collection.txt", lines);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Example
  void limitedReader_decryptsFullHistoryOfItsCollectionOnly() {
    TestDevice ann = founder();
    final EncryptedBlock early = write(ann, JOBS);
    ann.removeMember(ann.invite("ben", Role.WRITE));
    final EncryptedBlock pay = write(ann, PAY);
    ann.write(ann.entries.label(ann.state(), JOBS, JOBS_SECRET));
    ann.write(ann.entries.label(ann.state(), PAY, secret("pay")));
    TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    EncryptedBlock late = write(ann, JOBS);
    eve.receiveFrom(ann);

    assertThat(List.of(early, late)).allMatch(one -> one.isReadableBy(eve));
    assertThat(pay.isReadableBy(eve)).isFalse();
    assertThat(new EncryptedBlock(JOBS, pay.block()).isReadableBy(eve)).isFalse();
    assertThat(eve.keys.shared(LimitedReadersTest::id)).containsExactly(JOBS_SECRET);
    assertThat(eve.keys.names()).isEmpty();
    assertThat(eve.keys.current(eve.state())).isEmpty();
    assertThat(eve.state().members()).allMatch(member -> eve.entries.nameOf(member).isEmpty());
  }

  @Example
  void keyCreatedConcurrentlyWithARemoval_isNotUsedForWriting() {
    TestDevice ann = founder();
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice cat = ann.invite("cat", Role.WRITE);
    ben.receiveFrom(ann);
    final TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    cat.receiveFrom(ann);
    ann.removeMember(eve);
    distributeKeys(ann);
    for (int i = 0; i < 5; i++) { // Ben's key sorts last; he does not know Eve
      ben.write(ben.entries.author());
    }
    ben.decide(cat, Optional.of(Role.WRITE));
    distributeKeys(ben);
    cat.receiveFrom(ben);
    distributeKeys(cat); // Cat knows Eve, but not her removal
    ann.receiveFrom(ben);
    EncryptedBlock afterRemoval = write(ann, JOBS);
    eve.syncWith(ann, cat);

    assertThat(eve.keys.has(JOBS, ben.state().key().orElseThrow())).isTrue();
    assertThat(afterRemoval.isReadableBy(eve)).isFalse();
  }

  @Example
  void limitedReader_sharesOnlyWithOwnDevicesAndCannotChangeItsScopes() {
    TestDevice ann = founder();
    final EncryptedBlock job = write(ann, JOBS);
    TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    distributeKeys(ann);
    final TestDevice fay = ann.invite("fay", Role.READ, JOBS);
    eve.receiveFrom(ann);
    TestDevice phone = eve.inviteOwnDevice("phone");
    distributeKeys(eve);
    phone.syncWith(eve, fay);
    assertThat(job.isReadableBy(phone)).isTrue();
    assertThat(job.isReadableBy(fay)).isFalse();

    byte[] toFay = ann.entries.newKey(ann.state(), TestDevice.NOW).orElseThrow();
    assertThat(eve.log.refusal(eve.block(eve.log.heads(), toFay)))
        .hasValueSatisfying(reason -> assertThat(reason).contains("only with its own devices"));
    byte[] label = ann.entries.label(ann.state(), JOBS, JOBS_SECRET);
    assertThat(eve.log.refusal(eve.block(eve.log.heads(), label))).isPresent();
    assertThatIllegalStateException().isThrownBy(() -> eve.decide(eve, READ));
    assertThatIllegalStateException().isThrownBy(() -> eve.decide(eve, READ, PAY));
    assertThatIllegalStateException().isThrownBy(() -> eve.decide(eve, READ, JOBS));
    eve.removeMember(eve);
    assertThat(eve.role(eve)).isEmpty();
  }

  @Example
  void falseKeyAndFalseLabel_doNotHideTheValidOnes() {
    TestDevice ann = founder();
    final EncryptedBlock job = write(ann, JOBS);
    TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    final byte[] share = ann.entries.newKey(ann.state(), TestDevice.NOW).orElseThrow();
    ContentKey singleUseKey = new ContentKey(TestDevice.digest("once"));
    ContentKey wrong = new ContentKey(TestDevice.digest("wrong"), ann.state().key().orElseThrow());
    List<byte[]> toEve = List.of(AgreementKey.ofSeed(eve.peerKey.seed()).point());
    WrappedKey wrapped =
        WrappedKey.wrap(ann.log.database(), singleUseKey, toEve, ann.random::nextBytes);
    ann.write(
        EntryCodec.encode(
            new Entry.Share(
                JOBS, wrapped, List.of(Keyring.encryptFormerKey(singleUseKey, wrong)))));
    ann.write(
        ann.entries.label(ann.state(), JOBS, new CollectionSecret("pay", JOBS_SECRET.documents())));
    ann.write(EntryCodec.encode(new Entry.Label(JOBS, new byte[1])));
    ann.write(share);
    ann.write(ann.entries.label(ann.state(), JOBS, JOBS_SECRET));
    eve.receiveFrom(ann);

    assertThat(job.isReadableBy(eve)).isTrue();
    assertThat(eve.keys.shared(LimitedReadersTest::id)).containsExactly(JOBS_SECRET);
  }

  @Example
  void singleKeyDatabase_rejectsLimitedReadersAndNamesTheRemedy() {
    TestDevice ann = TestDevice.founder("ann");
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThatIllegalStateException()
        .isThrownBy(() -> ann.invite("eve", Role.READ, JOBS))
        .withMessageContaining("--key-per-collection");
    assertThatIllegalStateException().isThrownBy(() -> ann.decide(ben, READ, JOBS));
    assertThatIllegalStateException()
        .isThrownBy(() -> ann.entries.label(ann.state(), JOBS, JOBS_SECRET));
  }

  @Example
  void keyRotation_addsOneSharePerCollectionWithOnlyTheNewKey() {
    TestDevice ann = founder();
    TestDevice ben = ann.invite("ben", Role.WRITE);
    for (String name : List.of("eve", "fay", "gil")) {
      ann.invite(name, Role.READ, JOBS, PAY);
      ann.decide(ben, READ);
      distributeKeys(ann);
    }
    ann.removeMember(ben);
    int before = ann.blocks().size();
    distributeKeys(ann);
    assertThat(ann.blocks().subList(before + 1, ann.blocks().size()))
        .map(block -> (Entry.Share) EntryCodec.decode(block.payload()).orThrow())
        .hasSize(2)
        .allMatch(share -> share.keys().size() == 1 && share.wrappedKey().recipients().length == 3);
  }

  /**
   * A reader can eventually decrypt everything that it may read. The reader cannot decrypt a block
   * that was written while the reader had no permission, unless an entry that the writer had not
   * received grants the permission.
   */
  @Property(tries = 40)
  @Tag("long")
  void concurrentRoleChanges_eachReaderDecryptsOnlyWhatItMayRead(@ForAll long seed) {
    Random random = new Random(seed);
    TestDevice ann = founder();
    List<TestDevice> writers =
        List.of(ann, ann.invite("ben", Role.ADMIN), ann.invite("cat", Role.ADMIN));
    List<TestDevice> readers = new ArrayList<>(List.of(ann.invite("dan", Role.READ)));
    writers.forEach(writer -> writer.receiveFrom(ann));
    List<EncryptedBlock> all = new ArrayList<>();
    for (int step = 0; step < 25; step++) {
      TestDevice actor = writers.get(random.nextInt(3));
      TestDevice reader = readers.get(random.nextInt(readers.size()));
      ScopeId scope = random.nextBoolean() ? JOBS : PAY;
      int action = random.nextInt(10);
      if (action < 3) {
        actor.receiveFrom(writers.get(random.nextInt(3)));
      } else if (action == 3) {
        readers.add(actor.invite("reader " + readers.size(), Role.READ, scope));
      } else if (action < 7 && actor.state().member(reader.peerKey.publicKey()).isPresent()) {
        actor.decide(
            reader,
            action == 4 ? Optional.empty() : READ,
            action == 4 ? new ScopeId[0] : new ScopeId[] {scope});
      }
      all.add(write(actor, scope));
    }
    writers.forEach(ann::receiveFrom);
    distributeKeys(ann);
    assertThat(ann.state().needsKey()).isFalse();
    for (TestDevice reader : readers) {
      reader.receiveFrom(ann);
      all.forEach(written -> check(ann, reader, written));
    }
  }

  private static void check(TestDevice ann, TestDevice reader, EncryptedBlock written) {
    if (mayRead(ann.state(), reader, written.scope())) {
      assertThat(written.isReadableBy(reader)).isTrue();
    } else if (written.isReadableBy(reader)) {
      List<Cid> authority = written.block().fields().authority();
      assertThat(ann.blocks())
          .map(
              entry ->
                  Stream.concat(authority.stream(), Stream.of(entry.cid())).distinct().sorted())
          .anyMatch(heads -> mayRead(ann.log.at(heads.toList()), reader, written.scope()));
    }
  }

  /**
   * Checks the permission of the reader's member, which exists from the invite on, even before the
   * device has joined.
   */
  private static boolean mayRead(MemberState state, TestDevice reader, ScopeId scope) {
    return state
        .member(reader.member().id())
        .filter(member -> member.role().isPresent())
        .filter(member -> member.only().isEmpty() || member.only().contains(scope))
        .isPresent();
  }
}
