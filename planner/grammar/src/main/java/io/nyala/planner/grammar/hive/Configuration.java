package io.nyala.planner.grammar.hive;

/**
 * A minimal replacement for Hadoop's Configuration class, which Hive's generated parser refers to.
 * It has only the setting that the parser reads. If the configuration is absent, Hive's defaults
 * apply.
 */
public record Configuration(boolean nullsLast) {}
