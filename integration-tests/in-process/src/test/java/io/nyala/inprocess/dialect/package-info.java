/** Tests of what SQL means in the dialects hive and impala. */
package io.nyala.inprocess.dialect;
