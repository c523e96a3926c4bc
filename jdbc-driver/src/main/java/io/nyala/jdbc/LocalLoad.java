package io.nyala.jdbc;

import java.io.InputStream;

/**
 * Lets a program supply the content for LOAD DATA LOCAL INPATH, and observe the progress of the
 * upload. Get the LocalLoad from a statement before you execute the statement:
 *
 * <pre>
 * LocalLoad load = statement.unwrap(LocalLoad.class);
 * load.setContent(stream);
 * load.setProgressListener((sent, total) -&gt; System.out.println(sent));
 * statement.execute("load data local inpath 'rows.csv' into table t");
 * </pre>
 */
public interface LocalLoad {
  /** Receives the progress of an upload. Called on the thread that executes the statement. */
  @FunctionalInterface
  interface ProgressListener {
    /**
     * Reports that the server has accepted more bytes. If this method throws an exception, the
     * statement is aborted.
     *
     * @param sentBytes the bytes of all files that the server has accepted so far
     * @param totalBytes the size of all files; -1 if the content comes from a stream, whose size is
     *     unknown
     */
    void onProgress(long sentBytes, long totalBytes);
  }

  /**
   * Supplies the content of one file for the next statement to be executed, which must be a LOAD
   * DATA LOCAL INPATH. The driver then opens no file itself, and does not need the property {@code
   * localDirectories}. The path in the statement serves only as the file name. An extension such as
   * {@code .gz} says how the content is compressed.
   *
   * <p>The driver reads the stream to its end, and does not close it. If reading the stream throws
   * an exception, nothing is loaded.
   *
   * @param content the content of the file; null removes content that was set earlier
   */
  void setContent(InputStream content);

  /**
   * Sets the listener for all later executions.
   *
   * @param listener the new listener; null removes the current listener
   */
  void setProgressListener(ProgressListener listener);
}
