/** Documents in files as people save them: JSON lines, JSON arrays and CSV. */
@NullMarked
package dev.pleach.files;

import org.jspecify.annotations.NullMarked;
