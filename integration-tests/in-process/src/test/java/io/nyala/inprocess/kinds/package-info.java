/** Runs every statement on every kind of table. Start with {@code StatementsByKindTest}. */
package io.nyala.inprocess.kinds;
