package io.nyala.storage.orc;

import io.nyala.storage.orc.stream.CorruptStreamException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.orc.DataReader;
import org.apache.orc.impl.BufferChunk;
import org.apache.orc.impl.BufferChunkList;

/**
 * Reads neighbouring ranges of an ORC file with one request. orc-core passes all ranges to Hadoop's
 * {@code readVectored}, whose default implementation ({@code VectoredReadUtils}) makes a request
 * for each range. A request to a DataNode costs as much CPU time as a few hundred KiB of data.
 */
final class CoalescedRanges {
  private static final int MAX_GAP_BYTES = 128 << 10;

  /** Limit for a request with gaps. Its buffer is temporary, and no memory is reserved for it. */
  private static final int MAX_BYTES_WITH_GAPS = 512 << 10;

  private static final int MAX_BYTES_WITHOUT_GAPS = 16 << 20;

  private CoalescedRanges() {}

  /** Fills chunks with their bytes. The chunks must be in the order of the file. */
  static void read(DataReader reader, List<BufferChunk> chunks) throws IOException {
    for (int from = 0; from < chunks.size(); ) {
      List<BufferChunk> group = chunks.subList(from, endOfGroup(chunks, from));
      long offset = group.get(0).getOffset();
      BufferChunk request =
          new BufferChunk(offset, (int) (group.get(group.size() - 1).getEnd() - offset));
      BufferChunkList requests = new BufferChunkList();
      requests.add(request);
      reader.readFileData(requests, false);
      boolean hasGaps = group.stream().mapToInt(BufferChunk::getLength).sum() < request.getLength();
      for (BufferChunk chunk : group) {
        ByteBuffer bytes = slice(request, chunk);
        // A copy does not keep the bytes of the gaps in memory.
        chunk.setChunk(hasGaps ? ByteBuffer.allocate(chunk.getLength()).put(bytes).flip() : bytes);
      }
      from += group.size();
    }
  }

  /** Returns the index after the last chunk that shares a request with the chunk {@code from}. */
  private static int endOfGroup(List<BufferChunk> chunks, int from) {
    int maxBytes = MAX_BYTES_WITHOUT_GAPS;
    for (int next = from + 1; next < chunks.size(); next++) {
      long gap = chunks.get(next).getOffset() - chunks.get(next - 1).getEnd();
      maxBytes = gap == 0 ? maxBytes : MAX_BYTES_WITH_GAPS;
      if (gap < 0
          || gap > MAX_GAP_BYTES
          || chunks.get(next).getEnd() - chunks.get(from).getOffset() > maxBytes) {
        return next;
      }
    }
    return chunks.size();
  }

  private static ByteBuffer slice(BufferChunk request, BufferChunk chunk) {
    if (!request.hasData()) {
      throw new CorruptStreamException("the file ends before the end of a stream");
    }
    ByteBuffer data = request.getData();
    return data.slice(
        data.position() + (int) (chunk.getOffset() - request.getOffset()), chunk.getLength());
  }
}
