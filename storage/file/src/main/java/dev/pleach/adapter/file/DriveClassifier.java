package dev.pleach.adapter.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Looks for evidence that a drive is a server or a removable drive. A drive without such evidence
 * counts as a part of this device. Thread-safe.
 */
final class DriveClassifier {
  /**
   * The network file systems of Linux, macOS and BSD. The set omits {@code 9p} and {@code
   * virtiofs}, which usually share a disk of the same computer, and WebDAV and FUSE, whose clients
   * may upload later.
   */
  private static final Set<String> NETWORK_TYPES =
      Set.of("nfs", "nfs4", "cifs", "smb3", "smbfs", "afpfs", "afs", "ceph", "lustre");

  /**
   * The types that indicate a removable drive at a mount point for removable media, if the system
   * has no information about the disk. Built-in disks rarely have these types.
   */
  private static final Set<String> MEDIA_TYPES = Set.of("vfat", "exfat", "msdos", "msdosfs");

  /** Matches a server on this computer, as {@code rclone nfsmount}, FUSE-T and WSL provide. */
  private static final Pattern LOCAL_SERVER =
      Pattern.compile(
          "(?i)[/\\\\]*([^/\\\\]*@)?(localhost|127\\.[\\d.]+|\\[::1]|fuse-t|wsl\\$|wsl\\.localhost)[:/\\\\]");

  private static final Pattern USB_BUS = Pattern.compile("/usb\\d+/");

  private final Path blockDevices;

  /**
   * Creates the classifier.
   *
   * @param blockDevices the folder {@code /sys/class/block} of Linux, which may be absent
   */
  DriveClassifier(Path blockDevices) {
    this.blockDevices = blockDevices;
  }

  /**
   * Returns true if the drive is a server or a removable drive.
   *
   * @param root the root of the folder's real path, which names the server of a Windows share
   * @param isMediaMount whether the drive is mounted where the system mounts removable media
   */
  boolean isExternal(FileStore drive, String root, boolean isMediaMount) throws IOException {
    String type = drive.type().toLowerCase(Locale.ROOT);
    // The type "fuseblk" is a driver for a real disk, such as NTFS-3G.
    if (type.contains("fuse") && !type.equals("fuseblk")) {
      return false;
    }
    if (root.startsWith("\\\\")) {
      return !LOCAL_SERVER.matcher(root).lookingAt();
    }
    if (NETWORK_TYPES.contains(type)) {
      return !LOCAL_SERVER.matcher(drive.name()).lookingAt();
    }
    if (drive.name().startsWith("/dev/")) {
      Path node = Paths.get(drive.name());
      Path name = (Files.exists(node) ? node.toRealPath() : node).getFileName();
      Path device = blockDevices.resolve(String.valueOf(name));
      if (Files.exists(device)) {
        return isRemovable(device.toRealPath());
      }
    }
    return (isMediaMount && MEDIA_TYPES.contains(type)) || isRemovableOnWindows(drive);
  }

  /** USB hard disks report that they are not removable, so the bus counts too. */
  private static boolean isRemovable(Path device) throws IOException {
    Path disk = Files.exists(device.resolve("partition")) ? device.resolve("..") : device;
    Path flag = disk.resolve("removable");
    return USB_BUS.matcher(device.toString()).find()
        || (Files.exists(flag)
            && new String(Files.readAllBytes(flag), StandardCharsets.US_ASCII).startsWith("1"))
        || isOnRemovableDisks(device.resolve("slaves"));
  }

  /** An encrypted or logical volume lists the disks that contain its data. */
  private static boolean isOnRemovableDisks(Path list) throws IOException {
    boolean hasDisks = false;
    if (Files.isDirectory(list)) {
      try (DirectoryStream<Path> disks = Files.newDirectoryStream(list)) {
        for (Path disk : disks) {
          if (!isRemovable(disk.toRealPath())) {
            return false;
          }
          hasDisks = true;
        }
      }
    }
    return hasDisks;
  }

  private static boolean isRemovableOnWindows(FileStore drive) throws IOException {
    try {
      return Boolean.TRUE.equals(drive.getAttribute("volume:isRemovable"));
    } catch (UnsupportedOperationException _) {
      return false;
    }
  }
}
