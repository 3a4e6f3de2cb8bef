package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DataType;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.EditResult;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A requested local change to one document, and the function that computes its result.
 *
 * @param name the document to change
 * @param change creates and merges the blocks
 * @param result computes the result that the caller receives when the blocks are durable; called
 *     immediately after {@code change}
 */
public record LocalEdit<R>(
    DocumentName name,
    Function<CachedDocument, List<Block>> change,
    BiFunction<CachedDocument, List<Block>, R> result) {

  /** Returns an edit of a container document. */
  public static LocalEdit<EditResult> of(DocumentEdit edit) {
    return new LocalEdit<>(
        edit.name(),
        document -> document.edit(edit.edit()),
        (document, created) -> new EditResult(document.id(), cids(created), document.snapshot()));
  }

  /** Returns an edit of a container document whose result is only the list of commits. */
  public static LocalEdit<List<Cid>> withCommitsOnly(DocumentEdit edit) {
    return new LocalEdit<>(
        edit.name(), document -> document.edit(edit.edit()), (_, created) -> cids(created));
  }

  /** Returns an edit that writes one op, and whose result is the document's new value. */
  public static <V, O> LocalEdit<V> of(
      DocumentName name, DataType<?, V, O> type, Function<V, O> edit) {
    return new LocalEdit<>(
        name, document -> document.edit(type, edit), (document, _) -> document.view(type));
  }

  static Set<ScopeId> scopesOf(List<? extends LocalEdit<?>> edits) {
    return edits.stream().map(edit -> edit.name().scope()).collect(Collectors.toSet());
  }

  private static List<Cid> cids(List<Block> blocks) {
    return blocks.size() == 1
        ? List.of(blocks.get(0).cid())
        : blocks.stream().map(Block::cid).toList();
  }
}
