package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the tasks that use one document, with the same code for all Java libraries. {@code peer.mjs}
 * has the same tasks for the JavaScript libraries. Bytes that a task writes are verified by reading
 * the bytes with another replica.
 */
final class DocumentWork implements Work {
  private static final List<Patch> INSERT_CHARACTER = List.of(new Patch(0, 0, "x"));
  private static final List<Patch> DELETE_CHARACTER = List.of(new Patch(0, 1, ""));
  private static final Outcome NO_OUTCOME = new Outcome(List.of(), () -> "");

  /** The bytes that a run wrote or read, and an untimed function that returns the run's content. */
  private record Outcome(List<byte[]> bytes, Supplier<String> content) {}

  /** The untimed setup of a run. */
  private interface Setup {
    /** Returns the timed work. */
    Supplier<Outcome> prepare();
  }

  private final MeasuredDocument empty;
  private final List<Transaction> transactions;
  private final Path savedFile;
  private final boolean isStreamed;
  private final List<MeasuredDocument> openDocuments = new ArrayList<>();
  private final Setup setup;

  /** The number of leading {@link #openDocuments} that all runs share. */
  private final int sharedCount;

  private Outcome outcome = NO_OUTCOME;
  private Supplier<Outcome> timedWork = () -> outcome;

  /**
   * Creates the input of the task.
   *
   * @param empty a new document, which this object closes
   * @param savedFile caches the library's saved document for the tasks that start from the same
   *     document
   */
  DocumentWork(MeasuredDocument empty, Task task, History history, Path savedFile) {
    this.empty = empty;
    this.transactions = history.transactions();
    this.savedFile = savedFile;
    this.isStreamed = task.isStreamed();
    openDocuments.add(empty);
    this.setup = createSetup(task);
    this.sharedCount = openDocuments.size();
  }

  private Setup createSetup(Task task) {
    return switch (task) {
      case EDIT ->
          commitAndSave(
              empty, transactions, MeasuredDocument::edit, saved -> load(cache(saved)).text());
      case UPDATE -> encodeUpdates();
      case SAVE, EXPORT -> save(load(savedDocument()), MeasuredDocument::save);
      case AUTOSAVE -> save(load(savedDocument()), MeasuredDocument::saveOwn);
      case OPEN, RECEIVE, IMPORT -> open(savedDocument());
      case VERIFY -> open(load(savedDocument()).saveOwn());
      case HASH -> hashBlocks(savedDocument());
      case BATCH -> applyBatch(HistoryUpdates.replay(empty, transactions).single());
      case OPEN_MANY -> openMany();
      case MOVE -> applyLateMoves(Script.replay(empty, transactions, this::fork));
      case MEMORY -> keepOpen();
      case RESUME -> resume(savedDocument(), empty::load);
      case REOPEN -> resume(load(savedDocument()).saveOwn(), empty::loadOwn);
      case FORK -> forkAndRead(load(savedDocument()));
      case STREAM -> applyUpdates(HistoryUpdates.replay(empty, transactions).single());
      case MERGE -> applyUpdates(List.of(HistoryUpdates.replay(empty, transactions).combined()));
      case BRANCH -> mergeBranch();
      case FIELDS -> setFields();
      case LIST -> pushElements();
      case MARKS -> typeAmongMarks();
      case FILL, FOLLOW -> throw new IllegalArgumentException(task + " needs two nodes");
    };
  }

  private Setup commitAndSave(
      MeasuredDocument start,
      List<Transaction> commits,
      BiConsumer<MeasuredDocument, List<Patch>> commit,
      Function<byte[], String> readContent) {
    return () -> {
      MeasuredDocument document = fork(start);
      return () -> {
        commits.forEach(transaction -> commit.accept(document, transaction.patches()));
        byte[] saved = document.save();
        return new Outcome(List.of(saved), () -> readContent.apply(saved));
      };
    };
  }

  private Setup setFields() {
    return commitAndSave(
        empty,
        transactions,
        (document, patches) ->
            document.set("field" + patches.get(0).position(), patches.get(0).inserted()),
        saved -> {
          MeasuredDocument loaded = load(saved);
          return IntStream.range(0, transactions.size())
              .mapToObj(i -> loaded.field("field" + i) + "\n")
              .collect(Collectors.joining());
        });
  }

  private Setup pushElements() {
    return commitAndSave(
        empty,
        transactions,
        (document, patches) -> document.push(patches.get(0).inserted()),
        saved -> String.join("\n", load(saved).list()));
  }

  private Setup typeAmongMarks() {
    MeasuredDocument marked = fork(empty);
    List<Patch> sentences = transactions.get(0).patches();
    marked.edit(sentences);
    sentences.forEach(patch -> marked.markBold(patch.position(), patch.inserted().indexOf(' ')));
    return commitAndSave(
        marked,
        transactions.subList(1, transactions.size()),
        MeasuredDocument::edit,
        saved -> load(saved).markedText());
  }

  private Setup encodeUpdates() {
    return () -> {
      MeasuredDocument document = fork(empty);
      return () -> {
        List<byte[]> updates = new ArrayList<>();
        transactions.forEach(
            transaction -> updates.add(editAndEncode(document, transaction.patches())));
        return new Outcome(updates, () -> applyAndRead(fork(empty), updates));
      };
    };
  }

  private Setup save(MeasuredDocument document, Function<MeasuredDocument, byte[]> encode) {
    return () -> {
      document.edit(INSERT_CHARACTER);
      document.edit(DELETE_CHARACTER);
      return () -> {
        byte[] saved = encode.apply(document);
        return new Outcome(List.of(saved), () -> closeLater(empty.loadOwn(saved)).text());
      };
    };
  }

  private Setup open(byte[] saved) {
    return () ->
        () -> {
          String text = load(saved).text();
          return new Outcome(List.of(saved), () -> text);
        };
  }

  private Setup resume(byte[] saved, Function<byte[], MeasuredDocument> decode) {
    return () ->
        () -> {
          MeasuredDocument document = closeLater(decode.apply(saved));
          document.edit(INSERT_CHARACTER);
          String text = document.text();
          return new Outcome(List.of(saved), () -> text.substring(1));
        };
  }

  private Setup forkAndRead(MeasuredDocument document) {
    return () ->
        () -> {
          String text = fork(document).text();
          return new Outcome(List.of(), () -> text);
        };
  }

  private Setup applyUpdates(List<byte[]> updates) {
    return () -> {
      MeasuredDocument document = fork(empty);
      return () -> {
        String text = applyAndRead(document, updates);
        return new Outcome(updates, () -> text);
      };
    };
  }

  private Setup applyBatch(List<byte[]> updates) {
    return () -> {
      MeasuredDocument document = fork(empty);
      return () -> {
        document.applyAll(updates);
        String text = document.text();
        return new Outcome(updates, () -> text);
      };
    };
  }

  /** The content is the saved text if every digest equals the id of its block. */
  private Setup hashBlocks(byte[] saved) {
    String text = load(saved).text();
    List<SignedBlock> blocks = DocumentUpdates.decode(saved).orThrow().blocks();
    List<byte[]> encoded = blocks.stream().map(one -> one.block().bytes()).toList();
    List<Digest> ids = blocks.stream().map(one -> one.block().cid().digest()).toList();
    return () ->
        () -> {
          List<Digest> digests = encoded.stream().map(Digest::sha256).toList();
          return new Outcome(encoded, () -> digests.equals(ids) ? text : "a digest differs");
        };
  }

  private Setup openMany() {
    List<byte[]> files = new ArrayList<>();
    for (int i = 0; i < transactions.size(); i++) {
      try (MeasuredDocument document = empty.createEmpty()) {
        document.change(new Script.Step(Script.Kind.SHAPE, 0, i, i));
        document.edit(transactions.get(i).patches());
        files.add(document.saveOwn());
      }
    }
    return () ->
        () -> {
          List<Value> values = new ArrayList<>();
          for (byte[] file : files) {
            try (MeasuredDocument document = empty.loadOwn(file)) {
              values.add(document.read());
            }
          }
          return new Outcome(
              files,
              () -> values.stream().map(ScriptGenerator::describe).collect(Collectors.joining()));
        };
  }

  /**
   * Newer moves override the late moves, so the tree cannot show that the late moves have arrived.
   * The check therefore applies a further edit, which depends on all late moves. The receiver must
   * also have the tree that the sender gets by merging in the opposite direction.
   */
  private Setup applyLateMoves(List<Script.Writer> writers) {
    MeasuredDocument sender = writers.get(2).document();
    List<byte[]> moves = List.copyOf(writers.get(2).sent());
    String sentTree = sender.parents();
    byte[] lastEdit = editAndEncode(sender, INSERT_CHARACTER);
    sender.apply(writers.get(0).allUpdates().get());
    String merged = sender.text() + sender.parents();
    return () -> {
      MeasuredDocument receiver = fork(writers.get(0).document());
      Value _ = receiver.read();
      receiver.observe();
      return () -> {
        moves.forEach(receiver::apply);
        return new Outcome(
            moves,
            () -> {
              receiver.apply(lastEdit);
              boolean isEqual = merged.equals(receiver.text() + receiver.parents());
              return isEqual ? sentTree : "the replicas differ";
            });
      };
    };
  }

  private Setup keepOpen() {
    byte[] saved = Script.replay(empty, transactions, this::fork).get(0).document().saveOwn();
    return () ->
        () -> {
          for (int i = 0; i < Task.MEMORY_COPIES; i++) {
            // The bytes are copied, so that the memory counts if a document retains its file.
            MeasuredDocument document = closeLater(empty.loadOwn(saved.clone()));
            Value _ = document.read();
            document.edit(INSERT_CHARACTER);
          }
          MeasuredDocument last = openDocuments.get(openDocuments.size() - 1);
          return new Outcome(List.of(saved), () -> ScriptGenerator.describe(last.read()));
        };
  }

  /** Expects the common transactions, the branches of writers 0 and 1, and one last transaction. */
  private Setup mergeBranch() {
    int last = transactions.size() - 1;
    List<Transaction> remoteBranch =
        transactions.stream().filter(one -> one.writer() == 1).toList();
    int commonCount = remoteBranch.get(0).parents().get(0) + 1;
    MeasuredDocument local = type(fork(empty), transactions.subList(0, commonCount));
    MeasuredDocument remote = fork(local);
    Supplier<byte[]> remoteUpdates = remote.trackUpdates();
    type(local, transactions.subList(commonCount, last - remoteBranch.size()));
    type(remote, remoteBranch);
    List<byte[]> updates = List.of(remoteUpdates.get());
    return () -> {
      MeasuredDocument document = fork(local);
      return () -> {
        applyAndRead(document, updates);
        return new Outcome(updates, () -> type(document, List.of(transactions.get(last))).text());
      };
    };
  }

  private static MeasuredDocument type(MeasuredDocument document, List<Transaction> commits) {
    commits.forEach(transaction -> document.edit(transaction.patches()));
    return document;
  }

  private static byte[] editAndEncode(MeasuredDocument document, List<Patch> patches) {
    Supplier<byte[]> update = document.trackUpdates();
    document.edit(patches);
    return update.get();
  }

  private static String applyAndRead(MeasuredDocument document, List<byte[]> updates) {
    updates.forEach(document::apply);
    return document.text();
  }

  private byte[] savedDocument() {
    try (MeasuredDocument document = empty.fork()) {
      if (Files.exists(savedFile)) {
        return Files.readAllBytes(savedFile);
      }
      if (isStreamed) {
        for (Transaction transaction : transactions) {
          document.edit(transaction.patches());
          document.endBlock();
        }
      } else {
        type(document, transactions);
      }
      return cache(document.save());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] cache(byte[] saved) {
    try {
      Files.write(savedFile, saved);
      return saved;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MeasuredDocument load(byte[] saved) {
    return closeLater(empty.load(saved));
  }

  private MeasuredDocument fork(MeasuredDocument document) {
    return closeLater(document.fork());
  }

  private MeasuredDocument closeLater(MeasuredDocument document) {
    openDocuments.add(document);
    return document;
  }

  private void closeAllBut(int count) {
    while (openDocuments.size() > count) {
      openDocuments.remove(openDocuments.size() - 1).close();
    }
  }

  @Override
  public void prepare() {
    closeAllBut(sharedCount);
    outcome = NO_OUTCOME;
    timedWork = setup.prepare();
  }

  @Override
  public void run() {
    outcome = timedWork.get();
  }

  @Override
  public String result() {
    return outcome.content().get();
  }

  @Override
  public long bytes() {
    return outcome.bytes().stream().mapToLong(bytes -> bytes.length).sum();
  }

  @Override
  public void close() {
    closeAllBut(0);
  }
}
