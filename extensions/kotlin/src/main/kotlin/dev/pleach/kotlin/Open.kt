package dev.pleach.kotlin

import dev.pleach.docdb.Pleach
import dev.pleach.docdb.PleachOptions
import java.nio.file.Path
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.withContext

/**
 * Runs [Pleach.open] for a folder, which is encrypted if there is a password. A cancelled call
 * releases the folder before the call ends.
 */
public suspend fun openPleach(
    folder: Path,
    password: ByteArray? = null,
    configure: PleachOptions.Builder.() -> Unit = {},
): Pleach = openOrClose {
  if (password == null) Pleach.open(folder, configure) else Pleach.open(folder, password, configure)
}

/** Runs [Pleach.open] with options. A cancelled call closes the instance before the call ends. */
public suspend fun openPleach(options: PleachOptions): Pleach = openOrClose { Pleach.open(options) }

/** A cancelled [pleachCall] discards its result, so this function keeps a reference to close. */
private suspend fun openOrClose(open: () -> Pleach): Pleach {
  var opened: Pleach? = null
  try {
    return pleachCall { open().also { opened = it } }
  } catch (e: Throwable) {
    withContext(NonCancellable + Dispatchers.IO) { opened?.close() }
    throw e
  }
}
