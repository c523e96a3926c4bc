/**
 * Tests of transactional tables through SQL: creation, reads, writes and compaction statements.
 * They run on a {@code LocalServer}.
 */
@org.jspecify.annotations.NullMarked
package io.nyala.inprocess.transactional;
