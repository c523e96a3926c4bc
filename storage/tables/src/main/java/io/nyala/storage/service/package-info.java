/** The groups of services that a coordinator hands to statements and to the kinds of tables. */
@NullMarked
package io.nyala.storage.service;

import org.jspecify.annotations.NullMarked;
