package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.support.internal.ServerLocator.Location;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.Optional;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the classification with the names that Linux, macOS and Windows give to their drives. */
class DriveClassifierTest {
  @TempDir Path sys;

  private boolean isExternal(Drive drive, String root) throws IOException {
    return new DriveClassifier(sys.resolve("block"), DriveClassifierTest::locate)
        .isExternal(drive, root);
  }

  private static Location locate(String host) {
    return switch (host) {
      case "localhost", "127.0.0.1", "[::1]", "laptop" -> Location.THIS_COMPUTER;
      case "nas" -> Location.ELSEWHERE;
      default -> Location.UNKNOWN;
    };
  }

  @ParameterizedTest
  @CsvSource({
    "nfs4, nas:/export, true",
    "cifs, //nas/share, true",
    "smbfs, //ann@nas._smb._tcp.local/share, true",
    "nfs, localhost-backup:/export, true",
    "nfs, localhost:/, false",
    "nfs, [::1]:/, false",
    "nfs, laptop:/export, false",
    "nfs, fuse-t:/cloud, false",
    "smbfs, //guest@127.0.0.1:4450/cloud, false",
    "fuse.rclone, dav:, false",
    "macfuse, cloud, false",
    "fuse, /dev/fuse, false",
    "sdcardfs, /data/media, false",
    "9p, C:\\, false",
    "vboxsf, shared, false",
    "zfs, tank/media, false",
    "apfs, /dev/disk3s5, false",
    "exfat, /dev/disk4s1, false"
  })
  void isExternal_noBlockDevice_needsAnotherComputer(String type, String source, boolean expected)
      throws IOException {
    assertThat(isExternal(new Drive(type, source, Optional.empty()), "/")).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "NTFS, D:\\, false, false",
    "FAT32, G:\\, false, false",
    "exFAT, P:\\, true, false",
    "NTFS, \\\\nas\\share\\, false, true",
    "ReFS, \\\\nas\\share\\, false, true",
    "FUSE-rclone, \\\\server\\cloud\\, false, false",
    "9P, \\\\wsl$\\Debian\\, false, false",
    "NTFS, \\\\localhost\\d$\\, false, false",
    "NTFS, \\\\laptop\\share\\, false, false",
    "VBoxSharedFolderFS, \\\\host\\shared\\, false, false",
    "NTFS, \\\\VBOXSVR\\shared\\, false, false",
    "NTFS, \\\\vmware-host\\Shared Folders\\, false, false",
    "NTFS, \\\\Mac\\Home\\, false, false",
    "FAT, \\\\nas\\DavWWWRoot\\, false, false"
  })
  void isExternal_windows_needsAShareOfAnotherComputer(
      String type, String root, boolean isRemovable, boolean expected) throws IOException {
    assertThat(isExternal(new Drive(type, "label", Optional.of(isRemovable)), root))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "ext4, builtin1, false",
    "exfat, builtin1, false",
    "fuseblk, builtin1, false",
    "ext4, portable1, true",
    "fuseblk, portable1, true",
    "vfat, card1, true",
    "vfat, card, true",
    "ext4, encrypted, true",
    "ext4, spanned, false",
    "vfat, image, false"
  })
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "sysfs consists of symbolic links")
  void isExternal_linuxDisk_followsSysfs(String type, String device, boolean expected)
      throws IOException {
    addDisk("pci0/ata1/builtin", 0);
    addDisk("pci0/usb2/2-1/portable", 0);
    addDisk("pci0/reader/card", 1);
    addDisk("virtual/image", 0);
    addDisk("virtual/encrypted", 0, "portable1");
    addDisk("virtual/spanned", 0, "portable1", "builtin1");
    Drive drive = new Drive(type, "/dev/" + device, Optional.empty());

    assertThat(isExternal(drive, "/")).isEqualTo(expected);
  }

  /** Creates the entries that Linux has for a disk and its first partition. */
  private void addDisk(String path, int removable, String... underlying) throws IOException {
    Path block = Files.createDirectories(sys.resolve("block"));
    Path disk = sys.resolve(path);
    Path slaves = Files.createDirectories(disk.resolve("slaves"));
    Path partition = Files.createDirectory(disk.resolve(disk.getFileName() + "1"));
    Files.writeString(disk.resolve("removable"), removable + "\n");
    Files.writeString(partition.resolve("partition"), "1\n");
    Files.createSymbolicLink(block.resolve(disk.getFileName()), disk);
    Files.createSymbolicLink(block.resolve(partition.getFileName()), partition);
    for (String name : underlying) {
      Files.createSymbolicLink(slaves.resolve(name), block.resolve(name));
    }
  }

  private static final class Drive extends FileStore {
    private final String type;
    private final String name;
    private final Optional<Boolean> isRemovable;

    Drive(String type, String name, Optional<Boolean> isRemovable) {
      this.type = type;
      this.name = name;
      this.isRemovable = isRemovable;
    }

    @Override
    public String type() {
      return type;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public Object getAttribute(String attribute) {
      return isRemovable
          .filter(any -> attribute.equals("volume:isRemovable"))
          .orElseThrow(UnsupportedOperationException::new);
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public long getTotalSpace() {
      return 0;
    }

    @Override
    public long getUsableSpace() {
      return 0;
    }

    @Override
    public long getUnallocatedSpace() {
      return 0;
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> view) {
      return false;
    }

    @Override
    public boolean supportsFileAttributeView(String view) {
      return false;
    }

    @Override
    public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> view) {
      throw new UnsupportedOperationException();
    }
  }
}
