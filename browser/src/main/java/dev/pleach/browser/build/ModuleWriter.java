package dev.pleach.browser.build;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.teavm.backend.wasm.model.WasmCollection;
import org.teavm.backend.wasm.model.WasmCustomSection;
import org.teavm.backend.wasm.model.WasmEntity;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.optimization.WasmUsageCounter;
import org.teavm.backend.wasm.render.WasmBinaryRenderer;
import org.teavm.backend.wasm.render.WasmBinaryStatsCollector;
import org.teavm.backend.wasm.render.WasmBinaryVersion;
import org.teavm.backend.wasm.render.WasmBinaryWriter;

/** Writes the optimized module over the file that TeaVM has written. */
final class ModuleWriter {
  private static final int HEADER_BYTES = 8;
  private static final int CODE_SECTION = 10;

  /** The number of indexes that LEB128 encodes in one byte. */
  private static final int ONE_BYTE_INDEXES = 128;

  private static final String RUNTIME_SECTION_PREFIX = "teavm.";

  private ModuleWriter() {}

  static void write(WasmModule module, Path file, boolean hasNames) throws IOException {
    List<WasmCustomSection> sections = runtimeSections(ByteBuffer.wrap(Files.readAllBytes(file)));
    byte[] written = render(module, sections, hasNames);
    while (FunctionDeduplicator.merge(module, functionBodies(written))) {
      written = render(module, sections, hasNames);
    }
    Files.write(file, withShortLengths(written));
  }

  private static byte[] render(
      WasmModule module, List<WasmCustomSection> sections, boolean hasNames) {
    WasmUsageCounter uses = new WasmUsageCounter();
    uses.applyToModule(module);
    sort(module.functions, uses::usages, function -> String.valueOf(function.getName()));
    sort(module.globals, uses::usages, _ -> "");
    sort(module.types, uses::usages, _ -> "");
    module.prepareForRendering();
    WasmBinaryWriter writer = new WasmBinaryWriter();
    new WasmBinaryRenderer(
            writer,
            WasmBinaryVersion.V_0x1,
            !hasNames,
            null,
            null,
            null,
            null,
            WasmBinaryStatsCollector.EMPTY)
        .render(module, () -> sections);
    return writer.getData();
  }

  /**
   * Sorts the entities so that the most used ones get one-byte indexes. The others follow by name,
   * or in the order in which they were reached, because similar adjacent entities compress well.
   */
  private static <T extends WasmEntity> void sort(
      WasmCollection<T> all, ToIntFunction<T> uses, Function<T, String> name) {
    List<T> order = new ArrayList<>();
    all.forEach(order::add);
    Map<T, Integer> positions = new HashMap<>();
    order.stream()
        .sorted(Comparator.comparingInt(entity -> -uses.applyAsInt(entity)))
        .limit(ONE_BYTE_INDEXES)
        .forEach(entity -> positions.put(entity, positions.size() - ONE_BYTE_INDEXES));
    order.sort(Comparator.comparing(name));
    order.forEach(entity -> positions.putIfAbsent(entity, positions.size()));
    all.sort(Comparator.comparing(positions::get));
  }

  /**
   * Encodes the function lengths in their shortest form. TeaVM writes each length in four bytes.
   */
  private static byte[] withShortLengths(byte[] module) {
    ByteBuffer in = ByteBuffer.wrap(module);
    WasmBinaryWriter out = new WasmBinaryWriter();
    out.writeBytes(readBytes(in, HEADER_BYTES));
    while (in.hasRemaining()) {
      int kind = in.get();
      byte[] section = readBytes(in, readLeb128(in));
      if (kind == CODE_SECTION) {
        section = shortenCodeSection(section);
      }
      out.writeByte(kind);
      out.writeLEB(section.length);
      out.writeBytes(section);
    }
    return out.getData();
  }

  private static byte[] shortenCodeSection(byte[] code) {
    WasmBinaryWriter out = new WasmBinaryWriter();
    List<byte[]> bodies = bodies(ByteBuffer.wrap(code));
    out.writeLEB(bodies.size());
    for (byte[] body : bodies) {
      out.writeLEB(body.length);
      out.writeBytes(body);
    }
    return out.getData();
  }

  private static List<byte[]> bodies(ByteBuffer code) {
    List<byte[]> bodies = new ArrayList<>();
    for (int left = readLeb128(code); left > 0; left--) {
      bodies.add(readBytes(code, readLeb128(code)));
    }
    return bodies;
  }

  /** Returns the encoded body of each function. */
  private static List<byte[]> functionBodies(byte[] module) {
    ByteBuffer in = ByteBuffer.wrap(module);
    in.position(HEADER_BYTES);
    while (in.get() != CODE_SECTION) {
      int length = readLeb128(in);
      in.position(in.position() + length);
    }
    return bodies(ByteBuffer.wrap(readBytes(in, readLeb128(in))));
  }

  private static byte[] readBytes(ByteBuffer in, int count) {
    byte[] bytes = new byte[count];
    in.get(bytes);
    return bytes;
  }

  /** Returns the custom sections in which TeaVM passes data to its runtime. */
  private static List<WasmCustomSection> runtimeSections(ByteBuffer bytes) {
    List<WasmCustomSection> sections = new ArrayList<>();
    bytes.position(HEADER_BYTES);
    while (bytes.hasRemaining()) {
      int kind = bytes.get();
      int end = readLeb128(bytes) + bytes.position();
      if (kind == 0) {
        String name = new String(readBytes(bytes, readLeb128(bytes)), StandardCharsets.UTF_8);
        if (name.startsWith(RUNTIME_SECTION_PREFIX)) {
          Patch.RUNTIME_SECTIONS.recordMatch();
          sections.add(new WasmCustomSection(name, readBytes(bytes, end - bytes.position())));
        }
      }
      bytes.position(end);
    }
    return sections;
  }

  /** Reads a LEB128 number, which ends with the first byte below 128. */
  private static int readLeb128(ByteBuffer bytes) {
    int number = 0;
    int shift = 0;
    byte next;
    do {
      next = bytes.get();
      number |= (next & 0x7f) << shift;
      shift += 7;
    } while (next < 0);
    return number;
  }
}
