package dev.pleach.dag.sync.internal.compare;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.pack.PackBody;
import java.util.List;
import java.util.stream.Stream;

/**
 * Describes a message in one line, with the names of docs/spec/wire.md. The number after the name
 * is the xid, and {@code doc} is the number of a document in a {@link FakeScope}. Empty fields are
 * omitted.
 */
final class Transcript {
  private Transcript() {}

  static String describe(Message message) {
    if (message instanceof Message.Hello hello) {
      return "HELLO" + count("following", hello.following().size());
    } else if (message instanceof Message.ScopeDigests) {
      return "DIGEST";
    } else if (message instanceof Message.Credit credit) {
      return "CREDIT " + credit.xid() + count("bytes", credit.bytes());
    } else if (message instanceof Message.Err err) {
      return "ERR " + nameOf(err.code());
    } else if (message instanceof Message.Reset reset) {
      return "RESET " + reset.xid() + " " + nameOf(reset.code());
    } else if (message instanceof Message.ScopeSketch sketch) {
      return "SCOPE_SKETCH "
          + sketch.xid()
          + count("from", sketch.from())
          + count("symbols", symbolsOf(sketch).count())
          + flag("fresh", sketch.key().isPresent());
    } else if (message instanceof Message.ScopeMore more) {
      return "SCOPE_MORE " + more.xid() + count("from", more.from()) + " count=" + more.count();
    } else if (message instanceof Message.ScopeDiff diff) {
      return "SCOPE_DIFF "
          + diff.xid()
          + numbers("unknown", diff.unknown())
          + count("behind", diff.behind().size())
          + count("found", diff.found())
          + flag("last", diff.last());
    } else if (message instanceof Message.ScopeList list) {
      return "SCOPE_LIST "
          + list.xid()
          + count("part", list.part())
          + count("items", list.items().items().size())
          + flag("last", list.last());
    } else if (message instanceof Message.DocOpen open) {
      return "DOC_OPEN doc=" + FakeScope.numberOf(open.document().prefix64());
    } else if (message instanceof Message.Pack pack) {
      DocumentId document = pack.document().orElseThrow();
      int blocks = PackBody.of(pack).read(document).orThrow().size();
      return "PACK doc=" + FakeScope.numberOf(document.prefix64()) + count("blocks", blocks);
    }
    return message instanceof Message.Push ? "PUSH" : message.toString();
  }

  static Symbols symbolsOf(Message.ScopeSketch sketch) {
    return Symbols.parse(SketchKind.DOCUMENTS, sketch.from(), sketch.documents(), sketch.symbols())
        .orElseThrow();
  }

  private static ErrorCode nameOf(long code) {
    return Stream.of(ErrorCode.values()).filter(c -> c.number() == code).findAny().orElseThrow();
  }

  private static String count(String name, long value) {
    return value == 0 ? "" : " " + name + "=" + value;
  }

  private static String flag(String name, boolean isSet) {
    return isSet ? " " + name : "";
  }

  /** Lists up to four document numbers, and abbreviates more numbers as {@code [first..last]}. */
  private static String numbers(String name, PackedItems doc8s) {
    List<Integer> numbers = doc8s.names().stream().map(FakeScope::numberOf).toList();
    if (numbers.size() > 4) {
      return " " + name + "=[" + numbers.get(0) + ".." + numbers.get(numbers.size() - 1) + "]";
    }
    return numbers.isEmpty() ? "" : " " + name + "=" + numbers;
  }
}
