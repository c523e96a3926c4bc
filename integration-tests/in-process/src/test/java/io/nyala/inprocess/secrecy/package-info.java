/**
 * Tests that statements reveal and change only what the policies allow. Read {@code LocalServer}
 * first: it runs planner, engine, policies and storage in one process, and the tests of other
 * packages use it too.
 */
@org.jspecify.annotations.NullMarked
package io.nyala.inprocess.secrecy;
