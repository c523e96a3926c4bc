/**
 * Implements write marks, which are small key-value pairs of a table that change atomically with
 * the rows of a write. A write states the value that it expects for each mark. If two writes expect
 * the same value, at most one of them commits. This makes a repeated write harmless, for example
 * after a lost response.
 *
 * <p>To use marks in the server:
 *
 * <ol>
 *   <li>Read the marks of the target table with {@code MarkedWrites.marks}, which {@code
 *       QueryDriver} implements. A statement handler that has authorized the table itself calls
 *       {@code WriteProtocol.readMarks} of the table's format.
 *   <li>Decide what remains to be written, and build {@link io.nyala.storage.marks.WriteMarks}.
 *       Begin each name with a prefix of your feature, such as {@code landing/}.
 *   <li>Compile one INSERT or LOAD DATA with {@code MarkedWrites.compile}, and run it. A statement
 *       handler instead passes the scope from {@code StatementScope.withMarks} to the registry of
 *       statement kinds ({@code StatementRegistry}).
 *   <li>After the error {@code MARK_CONFLICT}, nothing was written: begin again at step 1. After
 *       any other error the write may have been committed; read the marks to find out.
 * </ol>
 *
 * <p>A write without rows commits its marks too. Marks survive TRUNCATE, overwrites, renames and
 * conversions of the table. A new table has no marks, even if a dropped table had the same name.
 * The marks of a table have a size limit, so remove marks that are not needed any more.
 *
 * <p>This package represents marks and stores them in files. {@code
 * io.nyala.storage.commit.TableMarks} changes them as part of a commit. Read {@link
 * io.nyala.storage.marks.WriteMarks} first.
 */
@NullMarked
package io.nyala.storage.marks;

import org.jspecify.annotations.NullMarked;
