package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the access control lists of key files on an emulated Windows file system. */
class KeyAclTest {
  private static final UserPrincipal ALL_USERS = () -> "Users";

  /** Returns a file system on which all users can read each new file, as below {@code C:\}. */
  private static FileSystem windows() {
    AclEntry readable =
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(ALL_USERS)
            .setPermissions(AclEntryPermission.READ_DATA)
            .build();
    return Jimfs.newFileSystem(
        Configuration.windows().toBuilder()
            .setAttributeViews("basic", "owner", "acl")
            .setDefaultAttributeValue("acl:acl", List.of(readable))
            .build());
  }

  private static List<AclEntry> acl(Path path) throws IOException {
    return Files.getFileAttributeView(path, AclFileAttributeView.class).getAcl();
  }

  @Test
  void peerKey_newDataDirectory_isRestrictedToItsOwner() throws IOException {
    try (FileSystem windows = windows()) {
      Path data = windows.getPath("C:\\pleach");

      var _ = FileKeyStore.in(data).peerKey();

      for (String name : List.of("", "keys", "keys\\peer.key")) {
        assertThat(acl(data.resolve(name)))
            .extracting(AclEntry::principal)
            .containsExactly(Files.getOwner(data));
      }
      assertThat(acl(data).get(0).flags())
          .containsOnly(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }
  }

  @Test
  void peerKey_existingDirectories_restrictsOnlyTheKeyFile() throws IOException {
    try (FileSystem windows = windows()) {
      Path keys = Files.createDirectories(windows.getPath("C:\\pleach\\keys"));

      var _ = FileKeyStore.in(keys.getParent()).peerKey();

      assertThat(acl(keys)).extracting(AclEntry::principal).containsExactly(ALL_USERS);
      assertThat(acl(keys.resolve("peer.key")))
          .extracting(AclEntry::principal)
          .containsExactly(Files.getOwner(keys));
    }
  }

  @Test
  void peerKey_fileSystemWithoutAcls_isCreated() throws IOException {
    try (FileSystem fat = Jimfs.newFileSystem(Configuration.windows())) {
      var _ = FileKeyStore.in(fat.getPath("C:\\pleach")).peerKey();

      assertThat(fat.getPath("C:\\pleach\\keys\\peer.key")).isRegularFile();
    }
  }
}
