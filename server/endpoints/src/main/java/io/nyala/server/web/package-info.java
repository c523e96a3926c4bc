/**
 * The framework of the coordinator's web interface: static files, browser logins, and a table of
 * JSON routes. This package authenticates each request. It does not authorize requests; each route
 * decides what its user may see or do. Most routes are in other packages, and the files for the
 * browser are resources of this package. Read {@link io.nyala.server.web.WebRoutes} first.
 */
@NullMarked
package io.nyala.server.web;

import org.jspecify.annotations.NullMarked;
