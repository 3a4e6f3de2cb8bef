package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * Merges the text edits of a string that was written as a register value. The text is identified by
 * the op that wrote the string, and starts with that string as its content. No op has to copy the
 * string, and authors who start to edit the string concurrently edit the same characters.
 *
 * <p>Every edit counts as a write to the register. Clearing the register removes these writes, but
 * does not delete any characters.
 */
public final class EditedString extends Container implements RegisterContainer.WriteContent {
  /** The op that wrote the string. */
  public final long writtenBy;

  private final RegisterContainer register;
  private final TextContainer text;

  EditedString(RegisterContainer register, long writtenBy, String string) {
    this(
        register,
        writtenBy,
        new TextContainer(register.causality, string, Causality.event(writtenBy)));
  }

  EditedString(RegisterContainer register, long writtenBy, TextContainer text) {
    super(ContainerType.TEXT, register.causality);
    this.register = register;
    this.writtenBy = writtenBy;
    this.text = text;
    setParent(register);
  }

  private EditedString(EditedString original, RegisterContainer register) {
    super(original, register.causality);
    this.register = register;
    writtenBy = original.writtenBy;
    text = (TextContainer) original.text.copy(causality, null);
    setParent(register);
  }

  public TextContainer text() {
    return text;
  }

  public EditedString copy(RegisterContainer newRegister) {
    return new EditedString(this, newRegister);
  }

  @Override
  public Container copy(Causality newCausality) {
    throw new IllegalStateException("an edited string must be copied by its register");
  }

  @Override
  void applyOwn(long first, Op run) {
    if (TextContainer.isTextEdit(run.kind())) {
      text.apply(first, run);
      register.write(first, this);
    }
  }

  @Override
  void keep(long op) {
    text.keep(op);
  }

  @Override
  void skip(long first, Op run) {
    text.apply(first, run);
  }

  @Override
  void clearOwn(long op) {
    text.clear(op);
  }

  @Override
  void recordIneffectiveClear(long op) {
    text.clear(op);
  }

  @Override
  boolean hasContent() {
    return text.hasContent();
  }

  @Override
  long greatestOwn() {
    return text.greatestOwn();
  }

  @Override
  Node build() {
    return text.node();
  }

  @Override
  public void collectLive(LiveContent live) {
    text.collectLive(live, index -> live.addCharacter(writtenBy, index));
  }

  @Override
  public boolean isIncomplete() {
    return text.hasPurgedCharacters();
  }

  @Override
  public Value value() {
    return text.node().value();
  }

  /**
   * Returns the string that an op wrote to any container, or an empty optional if the op did not
   * write a string.
   */
  public static Optional<String> writtenBy(long op, Causality causality) {
    return causality
        .find(op)
        .flatMap(found -> written(found.run(), found.index()))
        .flatMap(value -> PurgedText.written(causality, op, value));
  }

  private static Optional<Value> written(Op run, int index) {
    return switch (run.kind()) {
      case OpKind.SET, OpKind.SET_AT -> Optional.of(run.values().get(0));
      case OpKind.SET_TIMED -> RegisterContainer.timed(run.values().get(0));
      case OpKind.INSERT, OpKind.INSERT_ONCE -> Optional.of(run.values().get(index));
      default -> Optional.empty();
    };
  }

  @Override
  void transferOwn(StateCodec codec) {
    text.transfer(codec);
  }
}
