package dev.pleach.dag.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Goldens;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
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

  private static void mend(TestDevice device) {
    Optional<byte[]> due = device.entries.newKey(device.now(), TestDevice.NOW);
    while (due.isPresent()) {
      device.write(due.get());
      due = device.entries.newKey(device.now(), TestDevice.NOW);
    }
  }

  private record Written(ScopeId scope, Block block) {
    boolean isReadBy(TestDevice device) {
      return device.keys.open(scope, block).isPresent();
    }
  }

  private static Written write(TestDevice writer, ScopeId scope) {
    mend(writer);
    ContentKey key = writer.keys.current(writer.now(), scope).orElseThrow();
    return new Written(scope, key.seal(writer.blocks().get(0), writer.log.heads()));
  }

  @Example
  void entriesAndKeys_areThePromisedBytes() {
    TestDevice ann = founder();
    ann.write(ann.entries.label(ann.now(), JOBS, JOBS_SECRET));
    ann.write(
        ann.entries.invite(
            ann.now(),
            Role.READ,
            Set.of(JOBS),
            OptionalLong.empty(),
            "eve",
            TestDevice.digest("eve")));
    mend(ann);
    List<String> lines = new ArrayList<>();
    for (Block block : ann.blocks()) {
      Entry entry = EntryCodec.decode(block.payload()).orThrow();
      lines.add(entry.getClass().getSimpleName() + " = " + hex(block.payload()));
    }
    lines.add("invite seed = " + hex(TestDevice.digest("eve")));
    lines.add("key = " + hex(ann.keys.current(ann.now()).orElseThrow().secret()));
    lines.add("jobs documents = " + JOBS_SECRET.documents().hex());
    lines.add("jobs scope secret = " + JOBS_SECRET.scope().hex());
    lines.add("jobs key = " + hex(ann.keys.current(ann.now(), JOBS).orElseThrow().secret()));
    lines.add("catalogue scope secret = " + CollectionSecret.catalogue(ann.log.database()).hex());
    lines.add("sealed = " + hex(write(ann, JOBS).block().bytes()));
    Goldens.assertSame("members-by-collection.txt", lines);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Example
  void reader_getsItsCollectionFromTheBeginning_andNothingElse() {
    TestDevice ann = founder();
    final Written early = write(ann, JOBS);
    ann.takeOut(ann.invite("ben", Role.WRITE));
    final Written pay = write(ann, PAY);
    ann.write(ann.entries.label(ann.now(), JOBS, JOBS_SECRET));
    ann.write(ann.entries.label(ann.now(), PAY, secret("pay")));
    TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    Written late = write(ann, JOBS);
    eve.take(ann);

    assertThat(List.of(early, late)).allMatch(one -> one.isReadBy(eve));
    assertThat(pay.isReadBy(eve)).isFalse();
    assertThat(new Written(JOBS, pay.block()).isReadBy(eve)).isFalse();
    assertThat(eve.keys.shared(LimitedReadersTest::id)).containsExactly(JOBS_SECRET);
    assertThat(eve.keys.names()).isEmpty();
    assertThat(eve.keys.current(eve.now())).isEmpty();
    assertThat(eve.now().members()).allMatch(member -> eve.entries.nameOf(member).isEmpty());
  }

  @Example
  void keyMadeApartFromARemoval_isNotWrittenUnder_sinceItMayStillBeShared() {
    TestDevice ann = founder();
    TestDevice ben = ann.invite("ben", Role.ADMIN);
    TestDevice cat = ann.invite("cat", Role.WRITE);
    ben.take(ann);
    final TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    cat.take(ann);
    ann.takeOut(eve);
    mend(ann);
    for (int i = 0; i < 5; i++) { // Ben's key sorts last; he does not know Eve
      ben.write(ben.entries.author());
    }
    ben.decide(cat, Optional.of(Role.WRITE));
    mend(ben);
    cat.take(ben);
    mend(cat); // Cat knows Eve, but not her removal
    ann.take(ben);
    Written closed = write(ann, JOBS);
    eve.agreeWith(ann, cat);

    assertThat(eve.keys.has(JOBS, ben.now().key().orElseThrow())).isTrue();
    assertThat(closed.isReadBy(eve)).isFalse();
  }

  @Example
  void reader_sharesWithItsOwnDevices_andDecidesNothingElse() {
    TestDevice ann = founder();
    final Written job = write(ann, JOBS);
    TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    mend(ann);
    final TestDevice fay = ann.invite("fay", Role.READ, JOBS);
    eve.take(ann);
    TestDevice phone = eve.inviteOwnDevice("phone");
    mend(eve);
    phone.agreeWith(eve, fay);
    assertThat(job.isReadBy(phone)).isTrue();
    assertThat(job.isReadBy(fay)).isFalse();

    byte[] toFay = ann.entries.newKey(ann.now(), TestDevice.NOW).orElseThrow();
    assertThat(eve.log.refusal(eve.block(eve.log.heads(), toFay)))
        .hasValueSatisfying(reason -> assertThat(reason).contains("only with its own devices"));
    byte[] label = ann.entries.label(ann.now(), JOBS, JOBS_SECRET);
    assertThat(eve.log.refusal(eve.block(eve.log.heads(), label))).isPresent();
    assertThatIllegalStateException().isThrownBy(() -> eve.decide(eve, READ));
    assertThatIllegalStateException().isThrownBy(() -> eve.decide(eve, READ, PAY));
    assertThatIllegalStateException().isThrownBy(() -> eve.decide(eve, READ, JOBS));
    eve.takeOut(eve);
    assertThat(eve.role(eve)).isEmpty();
  }

  @Example
  void falseKeyAndFalseLabel_hideNoTrueOnes() {
    TestDevice ann = founder();
    final Written job = write(ann, JOBS);
    TestDevice eve = ann.invite("eve", Role.READ, JOBS);
    final byte[] share = ann.entries.newKey(ann.now(), TestDevice.NOW).orElseThrow();
    ContentKey once = new ContentKey(TestDevice.digest("once"));
    ContentKey wrong = new ContentKey(TestDevice.digest("wrong"), ann.now().key().orElseThrow());
    List<byte[]> toEve = List.of(AgreementKey.ofSeed(eve.peerKey.seed()).point());
    HandedKey handed = HandedKey.seal(ann.log.database(), once, toEve, ann.random::nextBytes);
    ann.write(
        EntryCodec.encode(new Entry.Share(JOBS, handed, List.of(Keyring.under(once, wrong)))));
    ann.write(
        ann.entries.label(ann.now(), JOBS, new CollectionSecret("pay", JOBS_SECRET.documents())));
    ann.write(EntryCodec.encode(new Entry.Label(JOBS, new byte[1])));
    ann.write(share);
    ann.write(ann.entries.label(ann.now(), JOBS, JOBS_SECRET));
    eve.take(ann);

    assertThat(job.isReadBy(eve)).isTrue();
    assertThat(eve.keys.shared(LimitedReadersTest::id)).containsExactly(JOBS_SECRET);
  }

  @Example
  void databaseWithOneKey_refusesAllOfIt_andNamesTheRemedy() {
    TestDevice ann = TestDevice.founder("ann");
    TestDevice ben = ann.invite("ben", Role.WRITE);
    assertThatIllegalStateException()
        .isThrownBy(() -> ann.invite("eve", Role.READ, JOBS))
        .withMessageContaining("--key-per-collection");
    assertThatIllegalStateException().isThrownBy(() -> ann.decide(ben, READ, JOBS));
    assertThatIllegalStateException()
        .isThrownBy(() -> ann.entries.label(ann.now(), JOBS, JOBS_SECRET));
  }

  @Example
  void newKey_costsOneShareForEachCollection_withThatKeyAlone() {
    TestDevice ann = founder();
    TestDevice ben = ann.invite("ben", Role.WRITE);
    for (String name : List.of("eve", "fay", "gil")) {
      ann.invite(name, Role.READ, JOBS, PAY);
      ann.decide(ben, READ);
      mend(ann);
    }
    ann.takeOut(ben);
    int before = ann.blocks().size();
    mend(ann);
    assertThat(ann.blocks().subList(before + 1, ann.blocks().size()))
        .map(block -> (Entry.Share) EntryCodec.decode(block.payload()).orThrow())
        .hasSize(2)
        .allMatch(share -> share.keys().size() == 1 && share.handed().recipients().length == 3);
  }

  /**
   * A reader can eventually decrypt everything that it may read. The reader cannot decrypt a block
   * that was written while the reader had no permission, unless an entry that the writer had not
   * received grants the permission.
   */
  @Property(tries = 40)
  void whateverIsDecidedApart_eachReadsWhatItMay(@ForAll long seed) {
    Random random = new Random(seed);
    TestDevice ann = founder();
    List<TestDevice> writers =
        List.of(ann, ann.invite("ben", Role.ADMIN), ann.invite("cat", Role.ADMIN));
    List<TestDevice> readers = new ArrayList<>(List.of(ann.invite("dan", Role.READ)));
    writers.forEach(writer -> writer.take(ann));
    List<Written> all = new ArrayList<>();
    for (int step = 0; step < 25; step++) {
      TestDevice who = writers.get(random.nextInt(3));
      TestDevice reader = readers.get(random.nextInt(readers.size()));
      ScopeId scope = random.nextBoolean() ? JOBS : PAY;
      int move = random.nextInt(10);
      if (move < 3) {
        who.take(writers.get(random.nextInt(3)));
      } else if (move == 3) {
        readers.add(who.invite("reader " + readers.size(), Role.READ, scope));
      } else if (move < 7 && who.now().member(reader.peerKey.publicKey()).isPresent()) {
        who.decide(
            reader,
            move == 4 ? Optional.empty() : READ,
            move == 4 ? new ScopeId[0] : new ScopeId[] {scope});
      }
      all.add(write(who, scope));
    }
    writers.forEach(ann::take);
    mend(ann);
    assertThat(ann.now().needsKey()).isFalse();
    for (TestDevice reader : readers) {
      reader.take(ann);
      all.forEach(written -> check(ann, reader, written));
    }
  }

  private static void check(TestDevice ann, TestDevice reader, Written written) {
    if (mayRead(ann.now(), reader, written.scope())) {
      assertThat(written.isReadBy(reader)).isTrue();
    } else if (written.isReadBy(reader)) {
      List<Cid> then = written.block().fields().authority();
      assertThat(ann.blocks())
          .map(entry -> Stream.concat(then.stream(), Stream.of(entry.cid())).distinct().sorted())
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
