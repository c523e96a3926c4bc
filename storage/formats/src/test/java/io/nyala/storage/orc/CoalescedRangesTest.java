package io.nyala.storage.orc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.storage.orc.stream.CorruptStreamException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.orc.DataReader;
import org.apache.orc.impl.BufferChunk;
import org.apache.orc.impl.BufferChunkList;
import org.junit.jupiter.api.Test;

class CoalescedRangesTest {
  private final byte[] file = new byte[2 << 20];
  private final List<Integer> requestLengths = new ArrayList<>();

  CoalescedRangesTest() {
    new Random(1).nextBytes(file);
  }

  @Test
  void adjacentAndEmptyRangesShareOneRequest() throws IOException {
    read(new BufferChunk(3, 10), new BufferChunk(13, 0), new BufferChunk(13, 1_000_000));
    assertThat(requestLengths).containsExactly(1_000_010);
  }

  @Test
  void smallGapsAreReadButNotRetained() throws IOException {
    BufferChunk first = new BufferChunk(5, 10);
    read(first, new BufferChunk(1_000, 5));
    assertThat(requestLengths).containsExactly(1_000);
    assertThat(first.getData().clear().array()).hasSize(10);
  }

  @Test
  void overlapsLargeGapsAndLargeRangesAfterGapsStartNewRequests() throws IOException {
    read(
        new BufferChunk(0, 10),
        new BufferChunk(5, 20),
        new BufferChunk(200_000, 30),
        new BufferChunk(200_031, 600_000));
    assertThat(requestLengths).containsExactly(10, 20, 30, 600_000);
  }

  @Test
  void randomRangesGetTheirBytes() throws IOException {
    Random random = new Random(2);
    for (int round = 0; round < 100; round++) {
      BufferChunk[] chunks = new BufferChunk[random.nextInt(7)];
      long offset = 0;
      for (int i = 0; i < chunks.length; i++) {
        offset += random.nextBoolean() ? 0 : random.nextInt(170_000);
        chunks[i] = new BufferChunk(offset, random.nextInt(170_000) >> random.nextInt(20));
        offset = chunks[i].getEnd();
      }
      read(chunks);
    }
  }

  @Test
  void aRangeWithoutDataIsReportedAsDamage() {
    assertThatThrownBy(() -> read(new BufferChunk(file.length - 1, 2)))
        .isInstanceOf(CorruptStreamException.class);
  }

  private void read(BufferChunk... chunks) throws IOException {
    DataReader reader =
        (DataReader)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataReader.class},
                (proxy, method, arguments) -> fill((BufferChunkList) arguments[0]));
    CoalescedRanges.read(reader, List.of(chunks));
    for (BufferChunk chunk : chunks) {
      assertThat(chunk.getData()).isEqualTo(bytesOf(chunk));
    }
  }

  private BufferChunkList fill(BufferChunkList requests) {
    for (BufferChunk chunk = requests.get(); chunk != null; chunk = (BufferChunk) chunk.next) {
      requestLengths.add(chunk.getLength());
      if (chunk.getEnd() <= file.length) {
        chunk.setChunk(bytesOf(chunk));
      }
    }
    return requests;
  }

  private ByteBuffer bytesOf(BufferChunk chunk) {
    return ByteBuffer.wrap(file, (int) chunk.getOffset(), chunk.getLength());
  }
}
