/**
 * Reads and writes Hive's RC files, with ColumnarSerDe (values as text) or LazyBinaryColumnarSerDe
 * (values in binary form). The layout is described in the documentation of {@code
 * org.apache.hadoop.hive.ql.io.RCFile}. Headers, sync markers and codecs belong to {@code
 * io.nyala.storage.sequence}. Read {@link io.nyala.storage.rcfile.RcFileReader} first.
 */
@NullMarked
package io.nyala.storage.rcfile;

import org.jspecify.annotations.NullMarked;
