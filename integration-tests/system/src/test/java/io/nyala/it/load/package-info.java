/**
 * Measurements of a coordinator under load, and of the delay until it sees changes. They are
 * skipped in the build; docs/design/testing.md has their command. Read {@link
 * io.nyala.it.load.LoadMeasurementTest} first.
 */
package io.nyala.it.load;
