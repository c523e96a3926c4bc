/** Tests what the members of tenants see of their own and of other tenants. */
@NullMarked
package io.nyala.inprocess.oversight;

import org.jspecify.annotations.NullMarked;
