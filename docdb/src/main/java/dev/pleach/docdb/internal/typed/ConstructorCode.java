package dev.pleach.docdb.internal.typed;

import dev.pleach.docdb.internal.mapping.ObjectType;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads a class file to find the fields to which the constructor assigns an argument unchanged.
 * Such a field cannot depend on other fields. Reflection does not show whether a record has its own
 * constructor, and Android lacks {@code java.lang.classfile}. See chapters 4 and 6 of the JVM
 * specification.
 */
final class ConstructorCode {
  private static final int SYNTHETIC = 0x1000;
  private static final int ALOAD_0 = 0x2a;
  private static final int IAND = 0x7e;
  private static final int IFEQ = 0x99;
  private static final int PUTFIELD = 0xb5;
  private static final int INVOKESPECIAL = 0xb7;

  /** The opcodes that push null or zero. */
  private static final Set<Integer> ZEROS = Set.of(0x01, 0x03, 0x09, 0x0b, 0x0e);

  /** The size of a constant for each tag. */
  private static final String CONSTANT_SIZES = "000448822444400324422";

  /** The size of an instruction for each opcode, or 0 if the size varies. */
  static final String INSTRUCTION_SIZES =
      "1111111111111111232332222211111111111111111111111111112222211111"
          + "1111111111111111111111111111111111111111111111111111111111111111"
          + "1111311111111111111111111333333333333333320011111133333335532311"
          + "3311043355";

  private final Map<Integer, String> texts = new HashMap<>();

  /** The constants of four bytes. A reference to a field consists of two indexes. */
  private final Map<Integer, Integer> references = new HashMap<>();

  /** The fields that the constructors assign, and at the same index the variable or -1. */
  private final List<String> assigned = new ArrayList<>();

  private final List<Integer> sources = new ArrayList<>();
  private final Set<Integer> changedVariables = new HashSet<>(Set.of(-1));
  private int constructors;
  private boolean usesThis;

  private ConstructorCode() {}

  /** Returns the names of the fields, or none if the class file is unavailable or too complex. */
  static Set<String> unchangedFields(Class<?> type) {
    ConstructorCode code = new ConstructorCode();
    try (InputStream in =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      if (in == null) {
        return Set.of();
      }
      code.readClass(new DataInputStream(in));
    } catch (IOException _) {
      return Set.of();
    }
    // Only the canonical constructor of a record assigns fields, and a mapping calls no other.
    boolean isKnown = code.constructors == 1 || type.getSuperclass() == Record.class;
    return ObjectType.fields(type)
        .filter(field -> isKnown && code.isUnchanged(field))
        .map(Field::getName)
        .collect(Collectors.toSet());
  }

  private boolean isUnchanged(Field field) {
    if (Collections.frequency(assigned, field.getName()) != 1) {
      return false;
    }
    Integer variable = sources.get(assigned.indexOf(field.getName()));
    return !changedVariables.contains(variable)
        && Collections.frequency(sources, variable) == 1
        && (!usesThis || Modifier.isFinal(field.getModifiers()));
  }

  private void readClass(DataInputStream in) throws IOException {
    bytes(in, 8);
    int constants = in.readUnsignedShort();
    for (int i = 1; i < constants; i++) {
      int tag = in.readUnsignedByte();
      if (tag == 1) {
        texts.put(i, in.readUTF());
      } else if (size(CONSTANT_SIZES, tag) == 4) {
        references.put(i, in.readInt());
      } else {
        i += bytes(in, size(CONSTANT_SIZES, tag)).length / 8; // A long occupies two entries.
      }
    }
    bytes(in, 6);
    bytes(in, 2 * in.readUnsignedShort());
    readMembers(in); // The fields.
    readMembers(in); // The methods.
  }

  private void readMembers(DataInputStream in) throws IOException {
    for (int members = in.readUnsignedShort(); members > 0; members--) {
      boolean isSynthetic = (in.readUnsignedShort() & SYNTHETIC) != 0;
      boolean isConstructor = "<init>".equals(texts.get(in.readUnsignedShort()));
      isConstructor &= !"()V".equals(texts.get(in.readUnsignedShort()));
      constructors += isConstructor && !isSynthetic ? 1 : 0;
      for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
        boolean isCode = "Code".equals(texts.get(in.readUnsignedShort()));
        byte[] content = bytes(in, in.readInt());
        if (isConstructor && isCode) {
          readCode(content, isSynthetic);
        }
      }
    }
  }

  private void readCode(byte[] code, boolean isSynthetic) throws IOException {
    List<Integer> opcodes = new ArrayList<>(List.of(0, 0, 0));
    int loaded = -1;
    int usesOfThis = 0;
    boolean isCalled = false;
    for (int at = 8; at < 8 + unsignedShort(code, 6); ) {
      int opcode = code[at] & 0xff;
      List<Integer> previous = opcodes.subList(opcodes.size() - 3, opcodes.size());
      // Kotlin tests a bit of a mask for each default. Null or zero is the argument in any case.
      boolean isZeroDefault =
          isSynthetic
              && previous.subList(0, 2).equals(List.of(IAND, IFEQ))
              && ZEROS.contains(previous.get(2));
      if (opcode == PUTFIELD) {
        int nameAndType = references.getOrDefault(unsignedShort(code, at + 1), 0) & 0xffff;
        assigned.add(texts.getOrDefault(references.getOrDefault(nameAndType, 0) >>> 16, ""));
        sources.add(previous.get(1) == ALOAD_0 ? loaded : -1);
        usesOfThis--;
      } else if (opcode == INVOKESPECIAL && !isCalled) {
        isCalled = true;
        usesOfThis--;
      } else if (!isZeroDefault) {
        changedVariables.add(opcode == 0x84 ? code[at + 1] & 0xff : variable(code, at, 0x36));
      }
      usesOfThis += opcode == ALOAD_0 ? 1 : 0;
      loaded = variable(code, at, 0x15);
      opcodes.add(opcode);
      at += size(INSTRUCTION_SIZES, opcode);
    }
    usesThis |= usesOfThis > 0;
  }

  /**
   * Returns the local variable of a load or a store, or -1 for another instruction.
   *
   * @param first the opcode of {@code iload} or {@code istore}
   */
  private static int variable(byte[] code, int at, int first) {
    int offset = (code[at] & 0xff) - first;
    if (offset < 0 || offset >= 25) {
      return -1;
    }
    return offset < 5 ? code[at + 1] & 0xff : (offset - 5) % 4;
  }

  private static int size(String sizes, int index) throws IOException {
    if (index >= sizes.length() || sizes.charAt(index) == '0') {
      throw new IOException("the class file has an unsupported entry " + index);
    }
    return sizes.charAt(index) - '0';
  }

  private static int unsignedShort(byte[] code, int at) {
    return (code[at] & 0xff) << 8 | (code[at + 1] & 0xff);
  }

  private static byte[] bytes(DataInputStream in, int count) throws IOException {
    byte[] bytes = new byte[count];
    in.readFully(bytes);
    return bytes;
  }
}
