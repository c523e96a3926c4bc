/** Tests the page that runs SQL, with a real planner and engine behind it. */
@NullMarked
package io.nyala.inprocess.web;

import org.jspecify.annotations.NullMarked;
