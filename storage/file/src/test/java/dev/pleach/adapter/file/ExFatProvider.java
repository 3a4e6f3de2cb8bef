package dev.pleach.adapter.file;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Emulates an exFAT drive under Linux. Links are not supported, and every file has the permissions
 * {@code rwxr-xr-x}, which cannot be changed.
 */
final class ExFatProvider extends ForwardingFileSystem.Provider {
  @Override
  public void createLink(Path link, Path existing) throws IOException {
    throw new FileSystemException(link.toString(), existing.toString(), "Operation not permitted");
  }

  @Override
  public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes)
      throws IOException {
    throw new FileSystemException(link.toString(), null, "Function not implemented");
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    A attributes = super.readAttributes(path, type, options);
    return type != PosixFileAttributes.class
        ? attributes
        : type.cast(
            Proxy.newProxyInstance(
                ExFatProvider.class.getClassLoader(),
                new Class<?>[] {PosixFileAttributes.class},
                (proxy, method, arguments) ->
                    method.getName().equals("permissions")
                        ? PosixFilePermissions.fromString("rwxr-xr-x")
                        : method.invoke(attributes, arguments)));
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    throw new UnsupportedOperationException();
  }
}
