/**
 * Translates the pushed-down conditions of a scan into conditions that a file format can check
 * against its statistics, so that readers can skip the parts of a file that have no matching rows.
 * Read {@link io.nyala.storage.pushdown.PushedConditionTranslator} first.
 */
@NullMarked
package io.nyala.storage.pushdown;

import org.jspecify.annotations.NullMarked;
