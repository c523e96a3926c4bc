package io.nyala.server.launcher;

import io.nyala.spi.config.ConfigKey;
import java.util.List;
import java.util.Set;

/**
 * A group of configuration keys that one component declares.
 *
 * @param title the section's heading in the generated configuration reference
 * @param processes names of the processes that read the keys, as used on the command line:
 *     coordinator, executor or policy-admin
 */
record KeySection(String title, Set<String> processes, List<ConfigKey<?>> keys) {}
