/**
 * Compiles the statements of Impala that change the catalog or its caches. Most are reduced to a
 * statement of Hive, whose handler then checks and runs them. Listings are in {@code inspect}, and
 * COMPUTE STATS is beside ANALYZE. Read {@link io.nyala.server.ddl.impala.ImpalaStatements} first.
 */
@NullMarked
package io.nyala.server.ddl.impala;

import org.jspecify.annotations.NullMarked;
