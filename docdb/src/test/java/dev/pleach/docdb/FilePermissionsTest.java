package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the permissions of written files on simulated file systems. */
class FilePermissionsTest {
  private static FileSystem drive(Configuration system, String view) {
    return Jimfs.newFileSystem(system.toBuilder().setAttributeViews("basic", view).build());
  }

  private static Path createForOwner(Path file) throws IOException {
    FilePermissions.createForOwner(file).close();
    return file;
  }

  @Test
  void copy_posix_copiesModeGroupAndOwner() throws IOException {
    try (FileSystem drive = drive(Configuration.unix(), "posix")) {
      UserPrincipalLookupService users = drive.getUserPrincipalLookupService();
      Path source = Files.createFile(drive.getPath("source"));
      var wanted = Files.getFileAttributeView(source, PosixFileAttributeView.class);
      wanted.setOwner(users.lookupPrincipalByName("reader"));
      wanted.setGroup(users.lookupPrincipalByGroupName("backup"));
      wanted.setPermissions(PosixFilePermissions.fromString("r--r-----"));
      Path target = createForOwner(drive.getPath("target"));

      FilePermissions.copy(source, target);

      String names = "posix:owner,group,permissions";
      assertThat(Files.readAttributes(target, names))
          .isEqualTo(Files.readAttributes(source, names));
    }
  }

  @Test
  void createAndCopy_windows_restrictAndCopyTheAcl() throws IOException {
    try (FileSystem drive = drive(Configuration.windows(), "acl")) {
      Path source = createForOwner(drive.getPath("source"));
      var wanted = Files.getFileAttributeView(source, AclFileAttributeView.class);
      assertThat(wanted.getAcl()).extracting(AclEntry::principal).containsOnly(wanted.getOwner());
      var reader = drive.getUserPrincipalLookupService().lookupPrincipalByName("reader");
      wanted.setAcl(
          List.of(AclEntry.newBuilder(wanted.getAcl().get(0)).setPrincipal(reader).build()));
      Path target = createForOwner(drive.getPath("target"));

      FilePermissions.copy(source, target);

      assertThat(Files.getFileAttributeView(target, AclFileAttributeView.class).getAcl())
          .isEqualTo(wanted.getAcl());
    }
  }

  @Test
  void createAndCopy_driveWithoutPermissions_succeed() throws IOException {
    try (FileSystem drive = drive(Configuration.windows(), "basic")) {
      Path target = createForOwner(drive.getPath("target"));
      FilePermissions.copy(createForOwner(drive.getPath("source")), target);
      assertThat(target).exists();
    }
  }
}
