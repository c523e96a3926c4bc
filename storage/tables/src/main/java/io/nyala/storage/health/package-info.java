/**
 * Asks the NameNode for the state of blocks, and for the capacity and the nodes of HDFS. This
 * package only collects these measurements. The server module decides who may see them, and derives
 * advice from them. Read {@link io.nyala.storage.health.BlockSurvey} first.
 */
@NullMarked
package io.nyala.storage.health;

import org.jspecify.annotations.NullMarked;
