/**
 * Tests that no answer depends on what policies hide. Random statements run on databases that
 * differ only in hidden rows and values. Read {@code NonInterferenceTest} first.
 */
@org.jspecify.annotations.NullMarked
package io.nyala.inprocess.noninterference;
