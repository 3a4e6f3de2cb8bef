package dev.pleach.browser.build;

import dev.pleach.browser.instead.JdkMethods;
import java.lang.reflect.Method;
import org.teavm.model.BasicBlock;
import org.teavm.model.ClassHolder;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReference;
import org.teavm.model.Program;
import org.teavm.model.instructions.ExitInstruction;
import org.teavm.model.instructions.InvocationType;
import org.teavm.model.instructions.InvokeInstruction;
import org.teavm.model.instructions.StringConstantInstruction;

/**
 * Encodes RE2's Unicode tables as strings, which {@link JdkMethods#ranges} decodes. As code, the
 * tables are five times as large.
 */
final class UnicodeTableEncoder {
  private static final String TABLES = "dev.pleach.re2j.UnicodeTables";

  private UnicodeTableEncoder() {}

  static void shorten(ClassHolder type) {
    if (!type.getName().equals(TABLES)) {
      return;
    }
    for (MethodHolder method : type.getMethods()) {
      if (method.getName().startsWith("make_")) {
        Patch.UNICODE_TABLES.recordMatch();
        method.setProgram(decodingBody(encode(table(method.getName()))));
      }
    }
  }

  private static int[][] table(String name) {
    try {
      Method method = Class.forName(TABLES).getDeclaredMethod(name);
      method.setAccessible(true);
      return (int[][]) method.invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read RE2's Unicode table " + name, e);
    }
  }

  /**
   * Encodes a table. Each range has a start, an end and a step. The start is relative to the end of
   * the previous range.
   */
  private static String encode(int[][] ranges) {
    StringBuilder text = new StringBuilder();
    append(text, ranges.length);
    int end = 0;
    for (int[] range : ranges) {
      int step = range[2];
      append(text, range[0] - end);
      append(text, (range[1] - range[0]) / step * 2 + (step == 1 ? 0 : 1));
      if (step != 1) {
        append(text, step);
      }
      end = range[1];
      if ((end - range[0]) % step != 0) {
        throw new IllegalStateException("the length of a range is not a multiple of its step");
      }
    }
    return text.toString();
  }

  /**
   * Appends a number with six bits per character, so that each character takes one byte. The
   * seventh bit means that more characters follow.
   */
  private static void append(StringBuilder text, int number) {
    int rest = number;
    while (rest >= 0x40) {
      text.append((char) (0x40 | rest & 0x3f));
      rest >>>= 6;
    }
    text.append((char) rest);
  }

  private static Program decodingBody(String text) {
    Program program = new Program();
    program.createVariable(); // the slot for "this", which a static method does not use
    StringConstantInstruction constant = new StringConstantInstruction();
    constant.setConstant(text);
    constant.setReceiver(program.createVariable());
    InvokeInstruction call = new InvokeInstruction();
    call.setType(InvocationType.SPECIAL);
    call.setMethod(new MethodReference(JdkMethods.class, "ranges", String.class, int[][].class));
    call.setArguments(constant.getReceiver());
    call.setReceiver(program.createVariable());
    ExitInstruction exit = new ExitInstruction();
    exit.setValueToReturn(call.getReceiver());
    BasicBlock block = program.createBasicBlock();
    block.add(constant);
    block.add(call);
    block.add(exit);
    return program;
  }
}
