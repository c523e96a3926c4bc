/**
 * Makes the files that a statement has written visible, all of them or none.
 *
 * <p>Each write has a commit record, a file in the commit directory that lists all steps of the
 * write. The state of the write is the suffix of the record's file name, so a single rename changes
 * the state. A write that fails before its record has the suffix {@code .commit} is rolled back.
 * After that point, any coordinator can complete the write.
 *
 * <p>The package also moves and removes directories of tables with the same all-or-nothing
 * guarantee. The formats of the records are defined in {@link io.nyala.storage.commit.log}. Read
 * {@link io.nyala.storage.commit.WriteTransactionService} first, then {@link
 * io.nyala.storage.commit.CommitSteps}.
 */
@NullMarked
package io.nyala.storage.commit;

import org.jspecify.annotations.NullMarked;
