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
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The node's jars for one system: without the native libraries of the others, and not compressed,
 * since an archive packs a whole jar much better than a jar packs each class.
 */
final class Jars {
  private static final String NODE = "pleach-node.jar";
  private static final Pattern WEBRTC = Pattern.compile("webrtc-java-.*-(linux|macos|windows)-.*");

  private Jars() {}

  /** Writes them into {@code lib} of the folder, and RocksDB's library into its runtime. */
  static void copy(Sources sources, Platform platform, Path folder) throws IOException {
    Path node = sources.nodeTarget().resolve(NODE);
    Manifest manifest;
    try (JarFile jar = new JarFile(node.toFile())) {
      manifest = jar.getManifest();
    }
    Attributes attributes = manifest.getMainAttributes();
    List<String> names = new ArrayList<>();
    // By the manifest: the folder may still have the jars of earlier builds.
    for (String named : attributes.getValue(Attributes.Name.CLASS_PATH).split(" ", -1)) {
      Path jar = sources.nodeTarget().resolve(named);
      if (WEBRTC.matcher(jar.getFileName().toString()).matches()) {
        jar = sources.webRtc(platform);
      }
      String name = jar.getFileName().toString();
      names.add(name);
      repack(jar, folder.resolve("lib").resolve(name), platform, Map.of());
      if (name.startsWith("rocksdbjni")) {
        Path library = folder.resolve("runtime").resolve(platform.rocksDbInRuntime());
        extract(jar, platform.rocksDbInJar(), library);
      }
    }
    attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", names));
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    manifest.write(written);
    Map<String, byte[]> replaced = Map.of(JarFile.MANIFEST_NAME, written.toByteArray());
    repack(node, folder.resolve("lib").resolve(NODE), platform, replaced);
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
        if (platform.leavesOut(entry.getName())) {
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
