package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the member logs of a release keep their valid entries, roles, names and writes. */
class StoredMemberLogsTest {
  private static final Path LOGS = Path.of("src/test/resources/golden/stored-member-logs.txt");
  private static final DocumentId DOCUMENT = DocumentId.of(digest("log"));
  private static final ScopeId BOOK = ScopeId.of(digest("book"));
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void now_firstLogs_hasTheResultsOfTheRelease() throws IOException {
    assertStoredResults(20);
  }

  @Test
  @Tag("long")
  void now_allLogs_hasTheResultsOfTheRelease() throws IOException {
    assertStoredResults(600);
  }

  private static void assertStoredResults(int count) throws IOException {
    List<String> lines = Files.readAllLines(LOGS);
    DatabaseId database = DatabaseId.of(HEX.parseHex(select(lines, "database ").get(0)));
    List<String> entries = select(lines, "entry ");
    String base = select(lines, "base ").get(0);
    for (String line : select(lines, "log ").subList(0, count)) {
      String[] sides = line.split(" = ", -1);
      MemberLog log = new MemberLog(database);
      List<Block> blocks = new ArrayList<>();
      for (String item : (base + " " + sides[0]).split(" ", -1)) {
        Block block = parseBlock(item, entries, blocks);
        assertThat(log.refusal(block)).as(line).isEmpty();
        log.add(block);
        blocks.add(block);
      }
      assertThat(describe(log.now(), blocks)).as(line).isEqualTo(sides[1]);
    }
  }

  private static List<String> select(List<String> lines, String prefix) {
    return lines.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  private static Block parseBlock(String item, List<String> entries, List<Block> earlier) {
    List<Integer> numbers = Arrays.stream(item.split(",", -1)).map(Integer::valueOf).toList();
    String[] entry = entries.get(numbers.get(0)).split(" ", -1);
    return Block.append(
        AuthorId.of(HEX.parseHex(entry[0])),
        DOCUMENT,
        Optional.empty(),
        numbers.stream().skip(1).map(earlier::get).toList(),
        Block.TYPE_MEMBERS,
        1,
        HEX.parseHex(entry[1]));
  }

  private static String describe(MemberState state, List<Block> blocks) {
    List<Cid> ids = blocks.stream().map(Block::cid).toList();
    return blocks.stream()
        .map(Block::author)
        .distinct()
        .map(
            one ->
                state.role(one).map(role -> role.word().substring(0, 1)).orElse("-")
                    + ids.indexOf(state.memberId(one).orElseThrow())
                    + (state.counting(one, BOOK).isAll() ? "" : "x")
                    + (state.rights(one, BOOK).hasLostRole() ? "!" : ""))
        .collect(Collectors.joining(" "));
  }
}
