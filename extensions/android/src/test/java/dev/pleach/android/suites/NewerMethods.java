package dev.pleach.android.suites;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.BaseEncoding;
import com.google.common.io.ByteStreams;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.support.internal.FutureBackports;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Replaces the methods that the tests and the simulator call, and that Android 10 lacks. The calls
 * of Pleach's own modules are not replaced. The first parameter is the receiver of the call.
 */
public final class NewerMethods {
  /** Names the replaced method by a prefix of its owner, name and descriptor. */
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Replaces {
    String value();
  }

  private NewerMethods() {}

  @Replaces("java/lang/Class.getPackageName(")
  public static String getPackageName(Class<?> type) {
    return type.getName().substring(0, type.getName().lastIndexOf('.'));
  }

  @Replaces("java/lang/String.formatted(")
  public static String formatted(String format, Object[] values) {
    return String.format(format, values);
  }

  @Replaces("java/lang/String.lines(")
  public static Stream<String> lines(String text) {
    return new BufferedReader(new StringReader(text)).lines();
  }

  @Replaces("java/lang/Thread.onSpinWait(")
  public static void onSpinWait() {}

  @Replaces("java/io/InputStream.readAllBytes(")
  public static byte[] readAllBytes(InputStream in) throws IOException {
    return ByteStreams.toByteArray(in);
  }

  @Replaces("java/io/ByteArrayOutputStream.writeBytes(")
  public static void writeBytes(ByteArrayOutputStream out, byte[] bytes) {
    Backports.writeBytes(out, bytes);
  }

  @Replaces("java/nio/file/Path.of(Ljava/lang/String;")
  public static Path pathOf(String first, String[] more) {
    return Paths.get(first, more);
  }

  @Replaces("java/nio/file/Files.readString(Ljava/nio/file/Path;)")
  public static String readString(Path file) throws IOException {
    return new String(Files.readAllBytes(file), UTF_8);
  }

  @Replaces("java/util/Arrays.compareUnsigned([B[B)")
  public static int compareUnsigned(byte[] left, byte[] right) {
    return Backports.compareUnsigned(left, right);
  }

  @Replaces("java/util/Arrays.equals([BII")
  public static boolean rangeEquals(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
    return Backports.rangeEquals(a, aFrom, aTo, b, bFrom, bTo);
  }

  @Replaces("java/util/Arrays.mismatch([B[B)")
  public static int mismatch(byte[] left, byte[] right) {
    return Backports.mismatch(left, right);
  }

  @Replaces("java/util/HexFormat.of(")
  public static Object hexFormat() {
    return BaseEncoding.base16().lowerCase();
  }

  @Replaces("java/util/HexFormat.formatHex([B)")
  public static String formatHex(Object format, byte[] bytes) {
    return ((BaseEncoding) format).encode(bytes);
  }

  @Replaces("java/util/SplittableRandom.nextBytes(")
  public static void nextBytes(SplittableRandom random, byte[] bytes) {
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt();
    }
  }

  @Replaces("java/util/concurrent/CompletableFuture.copy(")
  public static <T> CompletableFuture<T> copy(CompletableFuture<T> future) {
    return future.thenApply(value -> value);
  }

  @Replaces("java/util/concurrent/CompletableFuture.failedFuture(")
  public static <T> CompletableFuture<T> failedFuture(Throwable failure) {
    return FutureBackports.failedFuture(failure);
  }

  @Replaces("java/util/regex/Matcher.results(")
  public static Stream<MatchResult> results(Matcher matcher) {
    List<MatchResult> results = new ArrayList<>();
    while (matcher.find()) {
      results.add(matcher.toMatchResult());
    }
    return results.stream();
  }

  // The store's suite starts and kills a writer process with the following methods.

  /** Starts ART instead of "java OPTION -cp CLASS_PATH", with the command in ART_COMMAND. */
  @Replaces("java/lang/ProcessBuilder.start(")
  public static Process start(ProcessBuilder builder) throws IOException {
    List<String> java = builder.command();
    List<String> art = new ArrayList<>(List.of("sh", "-c", "eval exec $ART_COMMAND '\"$@\"'", "-"));
    art.addAll(java.subList(java.indexOf("-cp") + 2, java.size()));
    return builder.command(art).start();
  }

  @Replaces("java/lang/Process.inputReader(Ljava/nio/charset/Charset;)")
  public static BufferedReader inputReader(Process process, Charset charset) {
    return new BufferedReader(new InputStreamReader(process.getInputStream(), charset));
  }

  /** Returns the process id, which Android reveals only in the text "Process[pid=1, ...]". */
  @Replaces("java/lang/Process.toHandle(")
  public static Object toHandle(Process process) {
    return process.toString().replaceAll("\\D*(\\d+).*", "$1");
  }

  @Replaces("java/lang/ProcessHandle.destroyForcibly(")
  public static boolean destroyForcibly(Object id) throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", "kill -9 " + id).start().waitFor() == 0;
  }
}
