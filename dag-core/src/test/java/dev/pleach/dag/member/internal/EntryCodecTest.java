package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Goldens;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/**
 * Tests the encoding of member log entries by {@link EntryCodec}, and the rejection of invalid
 * entries.
 */
class EntryCodecTest {
  private static final ScopeId NOTES = TestDevice.scope("notes");

  /** A log with one entry of each kind. */
  private static final List<Block> LOG = log();

  private static List<Block> log() {
    TestDevice ann = TestDevice.founder("ann");
    final TestDevice ben = ann.invite("ben", Role.WRITE, NOTES, TestDevice.scope("letters"));
    ann.inviteOwnDevice("phone");
    ann.write(ann.entries.author());
    ann.write(ann.entries.scope(ScopeSecret.of(TestDevice.digest("notes"))));
    ann.write(
        ann.entries.invite(
            ann.state(),
            Role.RELAY,
            Set.of(),
            OptionalLong.of(TestDevice.NOW),
            "relay",
            TestDevice.digest("relay")));
    ann.write(
        ann.entries
            .decide(
                ann.state(),
                ben.member().id(),
                Optional.empty(),
                Set.of(),
                Map.of(NOTES, ann.log.heads(), TestDevice.scope("letters"), List.of()))
            .get(0));
    ann.write(
        ann.entries
            .removeDevice(ann.state(), TestDevice.key("peer phone").publicKey(), Map.of())
            .get(0));
    Cid relay = ann.state().members().get(2).id();
    ann.write(ann.entries.takeBack(ann.state(), relay, Set.of(NOTES)));
    ann.write(ann.entries.newKey(ann.state(), TestDevice.NOW).orElseThrow());
    return ann.blocks();
  }

  @Example
  void entries_matchGoldenFile() {
    List<String> lines = new ArrayList<>();
    for (Block block : LOG) {
      Entry entry = EntryCodec.decode(block.payload()).orThrow();
      lines.add(
          entry.getClass().getSimpleName() + " = " + HexFormat.of().formatHex(block.payload()));
    }
    ContentKey key = new ContentKey(TestDevice.digest("a key"));
    Block encrypted = key.seal(LOG.get(0), List.of(LOG.get(0).cid()));
    lines.add("key = " + HexFormat.of().formatHex(key.secret()));
    lines.add("names = " + key.idSecret().hex());
    lines.add("sealed = " + HexFormat.of().formatHex(encrypted.bytes()));
    Goldens.assertSame("members.txt", lines);
  }

  @Example
  void entries_roundTrip() {
    for (Block block : LOG) {
      assertThat(EntryCodec.encode(EntryCodec.decode(block.payload()).orThrow()))
          .isEqualTo(block.payload());
    }
  }

  @Property(tries = 2_000)
  void decode_modifiedEntry_isRejectedOrGivesAnotherEntry(
      @ForAll @IntRange(max = 1_000) int number,
      @ForAll @IntRange(max = 5_000) int position,
      @ForAll byte newByte) {
    byte[] payload = LOG.get(number % LOG.size()).payload();
    byte[] changed = payload.clone();
    changed[position % payload.length] = newByte;
    EntryCodec.decode(changed)
        .value()
        .ifPresent(entry -> assertThat(EntryCodec.encode(entry)).isEqualTo(changed));
    assertThat(EntryCodec.decode(Arrays.copyOf(payload, position % payload.length)).value())
        .isEmpty();
  }

  @Example
  void blockThatIsNotAValidEntry_isRejectedWithAReason() {
    TestDevice ann = TestDevice.founder("ann");
    Block entry = ann.block(ann.log.heads(), ann.entries.author());
    Block genesis = ann.blocks().get(0);
    assertThat(ann.log.refusal(entry)).isEmpty();
    assertThat(
            ann.log.refusal(
                Block.append(
                    ann.author,
                    genesis.document(),
                    Optional.empty(),
                    List.of(genesis),
                    1,
                    new byte[1])))
        .hasValueSatisfying(reason -> assertThat(reason).contains("payload type 0"));
    assertThat(ann.log.refusal(ann.block(ann.log.heads(), new byte[] {1})))
        .hasValueSatisfying(reason -> assertThat(reason).contains("a list expected"));
    assertThat(ann.log.refusal(ann.block(List.of(), ann.entries.author()))).isPresent();
    assertThat(ann.log.refusal(ann.block(ann.log.heads(), genesis.payload()))).isPresent();
    TestDevice other = TestDevice.founder("other");
    assertThat(ann.log.refusal(other.blocks().get(0)))
        .hasValueSatisfying(reason -> assertThat(reason).contains("another database"));
  }
}
