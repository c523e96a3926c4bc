/**
 * Serves the policy page: its files, its login links, and the names that it completes. The page
 * reads and changes policies through the REST interface, which decides what a caller may do. Read
 * {@link io.nyala.security.admin.page.PageResource} first.
 */
@NullMarked
package io.nyala.security.admin.page;

import org.jspecify.annotations.NullMarked;
