package io.nyala.storage.acid;

import io.nyala.spi.source.AcidRowVisibility;
import io.nyala.storage.partition.DataFile;
import java.util.Optional;

/**
 * A data file of a transactional table.
 *
 * @param rowVisibility the information that a reader needs to select the file's visible rows; empty
 *     for an insert-only table, where all rows of a visible file are visible
 */
public record TransactionalDataFile(DataFile file, Optional<AcidRowVisibility> rowVisibility) {}
