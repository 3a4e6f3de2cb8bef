package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes the block graphs of one document on the sides A and B.
 *
 * <p>The text form lists the blocks in topological order, separated by commas. A block is written
 * as {@code author.back.parents.sides}, where links are indexes of earlier blocks. In {@code
 * x...AB,x.0..A,y..0.B}, both sides have the first block of the author x, A has the second block of
 * x, and B has a block of y whose parent is the first block.
 */
record GraphPair(List<Node> nodes) {
  private static final List<String> AUTHORS = List.of("x", "y");

  /** A block and the sides that have the block. {@code back} is -1 for a first block. */
  record Node(String author, int back, List<Integer> parents, String sides) {
    List<Integer> links() {
      return Stream.concat(parents.stream(), Stream.of(back)).filter(link -> link >= 0).toList();
    }

    @Override
    public String toString() {
      String parentText = parents.stream().map(String::valueOf).collect(Collectors.joining());
      return author + "." + (back < 0 ? "" : back) + "." + parentText + "." + sides;
    }
  }

  static GraphPair parse(String text) {
    List<Node> nodes = new ArrayList<>();
    for (String block : text.split(",", -1)) {
      String[] fields = block.split("\\.", -1);
      int back = fields[1].isEmpty() ? -1 : Integer.parseInt(fields[1]);
      List<Integer> parents = fields[2].chars().mapToObj(digit -> digit - '0').toList();
      nodes.add(new Node(fields[0], back, parents, fields[3]));
    }
    return new GraphPair(nodes);
  }

  /**
   * Returns every pair whose union has the given number of blocks by two authors, including forked
   * authors. No parent of a block is an ancestor of another link of the block. Pairs that differ
   * only in the numbering of their blocks are returned once.
   */
  static List<GraphPair> all(int blocks) {
    if (blocks == 0) {
      return List.of(new GraphPair(List.of()));
    }
    Set<String> seen = new HashSet<>();
    return all(blocks - 1).stream()
        .flatMap(pair -> pair.extensions().stream())
        .filter(pair -> seen.add(pair.canonicalForm(List.of())))
        .toList();
  }

  private List<GraphPair> extensions() {
    List<GraphPair> extended = new ArrayList<>();
    for (String author : AUTHORS) {
      for (int back = -1; back < nodes.size(); back++) {
        for (int mask = 0; mask < 1 << nodes.size(); mask++) {
          int bits = mask;
          List<Integer> parents = indexes().filter(i -> (bits >> i & 1) == 1).boxed().toList();
          for (String sides : List.of("AB", "A", "B")) {
            Node node = new Node(author, back, parents, sides);
            if (canAppend(node)) {
              extended.add(new GraphPair(Stream.concat(nodes.stream(), Stream.of(node)).toList()));
            }
          }
        }
      }
    }
    return extended;
  }

  private boolean canAppend(Node node) {
    List<Integer> links = node.links();
    return (node.back() < 0 || nodes.get(node.back()).author().equals(node.author()))
        && !node.parents().contains(node.back())
        && links.stream().allMatch(link -> nodes.get(link).sides().contains(node.sides()))
        && node.parents().stream()
            .noneMatch(parent -> links.stream().anyMatch(link -> isAncestor(parent, link)));
  }

  private boolean isAncestor(int ancestor, int of) {
    return nodes.get(of).links().stream()
        .anyMatch(link -> link == ancestor || isAncestor(ancestor, link));
  }

  /** Returns the smallest text form among the topological orders that begin with the prefix. */
  private String canonicalForm(List<Integer> prefix) {
    if (prefix.size() == nodes.size()) {
      return prefix.stream().map(i -> renumber(nodes.get(i), prefix)).toList().toString();
    }
    return indexes()
        .filter(i -> !prefix.contains(i) && prefix.containsAll(nodes.get(i).links()))
        .mapToObj(i -> canonicalForm(Stream.concat(prefix.stream(), Stream.of(i)).toList()))
        .min(String::compareTo)
        .orElseThrow();
  }

  private static Node renumber(Node node, List<Integer> order) {
    List<Integer> parents = node.parents().stream().map(order::indexOf).sorted().toList();
    return new Node(node.author(), order.indexOf(node.back()), parents, node.sides());
  }

  private IntStream indexes() {
    return IntStream.range(0, nodes.size());
  }

  /** Returns true if the blocks of an author do not form a single chain in the union. */
  boolean hasFork() {
    return nodes.stream().map(node -> node.author() + node.back()).distinct().count()
        < nodes.size();
  }

  /** Returns true if the side has at least one block. */
  boolean hasDocument(String side) {
    return nodes.stream().anyMatch(node -> node.sides().contains(side));
  }

  /** Returns true if the side has a block that the other side lacks. */
  boolean hasOwnBlock(String side) {
    return nodes.stream().anyMatch(node -> node.sides().equals(side));
  }

  /** Creates the signed blocks, in the order of the nodes. */
  List<SignedBlock> blocks(DocumentId document, int payloadBytes) {
    List<SignedBlock> blocks = new ArrayList<>();
    for (Node node : nodes) {
      SigningKey key = TestReplica.keyOf(node.author());
      Optional<Block> back =
          node.back() < 0 ? Optional.empty() : Optional.of(blocks.get(node.back()).block());
      List<Block> parents = node.parents().stream().map(i -> blocks.get(i).block()).toList();
      byte[] payload = new byte[payloadBytes];
      payload[0] = (byte) blocks.size();
      AuthorId author = AuthorId.of(key.publicKey());
      blocks.add(SignedBlock.sign(Block.append(author, document, back, parents, 1, payload), key));
    }
    return blocks;
  }

  @Override
  public String toString() {
    return nodes.stream().map(Node::toString).collect(Collectors.joining(","));
  }
}
