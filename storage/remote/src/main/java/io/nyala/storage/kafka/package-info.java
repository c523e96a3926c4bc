/**
 * Reads and writes tables STORED BY KAFKA with Kafka's own client. Properties and columns are those
 * of Hive's storage handler. Read {@link io.nyala.storage.kafka.KafkaHandler} first. The formats of
 * the values are decoded in the packages for text and Avro.
 */
@NullMarked
package io.nyala.storage.kafka;

import org.jspecify.annotations.NullMarked;
