package dev.pleach.dist;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Repackages the node's jars for one platform. The jars omit the native libraries of other
 * platforms. They are not compressed, because an archive compresses a complete jar much better than
 * a jar compresses each class.
 *
 * <p>The native WebRTC jar is left out, because it contains FFmpeg and OpenH264, whose licence and
 * patent terms the distributions cannot meet. The class path lists the locations where an operator
 * can add that jar.
 */
final class Jars {
  private static final String NODE = "pleach-node.jar";
  private static final Pattern WEBRTC =
      Pattern.compile("(webrtc-java-.*)-(linux|macos|windows)-.*");

  /** The folder for the native WebRTC jar. No installation or upgrade writes to this folder. */
  static final String OPERATOR_FOLDER = "/usr/local/lib/pleach";

  private Jars() {}

  /** Writes the jars into {@code lib} of the folder, and RocksDB's library into {@code runtime}. */
  static void copy(SourceTree sources, Platform platform, Path folder) throws IOException {
    Path node = sources.nodeTarget().resolve(NODE);
    List<String> names = new ArrayList<>();
    for (Path jar : classPath(sources)) {
      if (isNativeWebRtc(jar)) {
        continue;
      }
      String name = jar.getFileName().toString();
      names.add(name);
      repack(jar, folder.resolve("lib").resolve(name), platform, Map.of());
      if (name.startsWith("rocksdbjni")) {
        Path library = folder.resolve("runtime").resolve(platform.rocksDbInRuntime());
        extract(jar, platform.rocksDbInJar(), library);
      }
    }
    names.addAll(webRtcLocations(sources, platform));
    Manifest manifest = manifest(sources);
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", names));
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    manifest.write(written);
    Map<String, byte[]> replaced = Map.of(JarFile.MANIFEST_NAME, written.toByteArray());
    repack(node, folder.resolve("lib").resolve(NODE), platform, replaced);
  }

  /** Returns the native WebRTC jar of the system that built the node. */
  static Path nativeWebRtc(SourceTree sources) throws IOException {
    return classPath(sources).stream().filter(Jars::isNativeWebRtc).findFirst().orElseThrow();
  }

  private static boolean isNativeWebRtc(Path jar) {
    return WEBRTC.matcher(jar.getFileName().toString()).matches();
  }

  /**
   * Returns the class path entries for the native WebRTC jar. The file name has the version, so a
   * node never loads a library that does not match its classes.
   */
  private static List<String> webRtcLocations(SourceTree sources, Platform platform)
      throws IOException {
    String name =
        WEBRTC
            .matcher(nativeWebRtc(sources).getFileName().toString())
            .replaceFirst("$1-" + platform.label() + ".jar");
    // On Windows, every user could create the operator's folder and put code into the node.
    return platform.isWindows() ? List.of(name) : List.of(name, OPERATOR_FOLDER + "/" + name);
  }

  /**
   * Returns the node's jars. Reads the manifest, because the folder may still contain the jars of
   * earlier builds.
   */
  private static List<Path> classPath(SourceTree sources) throws IOException {
    String entries = manifest(sources).getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
    return Stream.of(entries.split(" ", -1)).map(sources.nodeTarget()::resolve).toList();
  }

  private static Manifest manifest(SourceTree sources) throws IOException {
    try (JarFile jar = new JarFile(sources.nodeTarget().resolve(NODE).toFile())) {
      return jar.getManifest();
    }
  }

  static void extract(Path jar, String entry, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      ZipEntry found = Objects.requireNonNull(zip.getEntry(entry), jar + " has no " + entry);
      Files.copy(zip.getInputStream(found), to);
    }
  }

  private static void repack(Path from, Path to, Platform platform, Map<String, byte[]> replaced)
      throws IOException {
    Files.createDirectories(to.getParent());
    try (ZipFile in = new ZipFile(from.toFile());
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(to)))) {
      out.setMethod(ZipOutputStream.STORED);
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (platform.excludes(entry.getName())) {
          continue;
        }
        byte[] bytes = replaced.get(entry.getName());
        if (bytes == null) {
          bytes = in.getInputStream(entry).readAllBytes();
        }
        CRC32 sum = new CRC32();
        sum.update(bytes);
        ZipEntry stored = new ZipEntry(entry.getName());
        stored.setTime(entry.getTime());
        stored.setSize(bytes.length);
        stored.setCrc(sum.getValue());
        out.putNextEntry(stored);
        out.write(bytes);
      }
    }
  }
}
