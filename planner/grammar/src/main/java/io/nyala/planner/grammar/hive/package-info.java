/**
 * Hive's grammar. The build extracts the generated ANTLR 3 classes from hive-exec and relocates
 * them to this package, so they are not in the source tree. The generated classes refer to some
 * classes of Hive, Hadoop and commons-lang. This package contains minimal replacements for those
 * dependencies, and a parser for the syntax that Hive lacks ({@code ExtendedGrammar}). {@link
 * io.nyala.planner.grammar.hive.HiveGrammar} is the only entry point; read it first. The meaning of
 * a parsed tree is determined in {@code io.nyala.planner.parser}, not here.
 */
package io.nyala.planner.grammar.hive;
