package io.nyala.storage.orc.stream;

import io.nyala.spi.memory.MemoryContext;
import org.jspecify.annotations.Nullable;

/**
 * The file-level properties and resources that all column decoders of one ORC file share.
 *
 * @param decompressor decompresses the file's chunks and must not be shared with other files; null
 *     for a file without compression
 * @param chunkSize largest decompressed size of a chunk, the unit in which ORC compresses a stream
 * @param rowsPerGroup number of rows in a row group; 0 if the file has no row index
 * @param hybridCalendar whether dates before 1582 are in the Julian calendar
 * @param fileRowCount number of rows in the file
 * @param memory the memory account that is charged for lists with an unusually large number of
 *     elements; must stay open as long as the decoders are used
 */
public record OrcDecodingContext(
    @Nullable ChunkDecompressor decompressor,
    int chunkSize,
    int rowsPerGroup,
    boolean hybridCalendar,
    long fileRowCount,
    MemoryContext memory) {}
