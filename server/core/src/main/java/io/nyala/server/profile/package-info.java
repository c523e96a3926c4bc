/**
 * Builds the profile document of a statement: its plan with measured values, its tasks, and advice
 * on what makes it slow. Read {@link io.nyala.server.profile.ProfileDocument} first. The
 * measurements come from {@code io.nyala.engine.profile}, and the query history stores the
 * documents.
 */
@NullMarked
package io.nyala.server.profile;

import org.jspecify.annotations.NullMarked;
