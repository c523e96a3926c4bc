package io.nyala.server.takeover.read;

import io.nyala.server.store.SharedFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Shared files in memory. As in HDFS, readers see only what the writer has flushed. */
public final class InMemoryFiles implements SharedFiles {
  public final Map<String, byte[]> contents = new ConcurrentHashMap<>();
  public final AtomicInteger created = new AtomicInteger();
  public volatile boolean isFull;

  @Override
  public OutputStream create(String name) throws IOException {
    if (isFull) {
      throw new IOException("No space left");
    }
    created.incrementAndGet();
    contents.put(name, new byte[0]);
    return new ByteArrayOutputStream() {
      @Override
      public void flush() {
        contents.replace(name, toByteArray());
      }
    };
  }

  @Override
  public InputStream open(String name) throws IOException {
    byte[] content = contents.get(name);
    if (content == null) {
      throw new FileNotFoundException(name);
    }
    return new ByteArrayInputStream(content);
  }

  @Override
  public synchronized void delete(String name) {
    contents.keySet().removeIf(path -> path.startsWith(name + "/"));
    notifyAll();
  }

  @Override
  public List<String> list() {
    return contents.keySet().stream().map(path -> path.substring(0, 16)).distinct().toList();
  }

  /**
   * Blocks until all files are deleted. It has no time limit, so the calling test needs a timeout.
   */
  public synchronized void awaitEmpty() throws InterruptedException {
    while (!contents.isEmpty()) {
      wait();
    }
  }
}
