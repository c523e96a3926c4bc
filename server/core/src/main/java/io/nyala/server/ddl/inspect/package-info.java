/**
 * Implements the SHOW and DESCRIBE statements. They list only what the user may see, and reproduce
 * the layout of Hive exactly, including spaces. {@link io.nyala.server.ddl.inspect.VisibleTables}
 * applies the same rules for the web interface. Read {@link
 * io.nyala.server.ddl.inspect.InspectionStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.inspect;

import org.jspecify.annotations.NullMarked;
