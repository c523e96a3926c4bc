/**
 * The client's side of LOAD DATA LOCAL: finds the path in a statement, chooses the files and cuts
 * them into chunks. The package does not depend on Thrift classes, so that Beeline can use it with
 * Hive's driver too. Applications must not use this package. Read {@link
 * io.nyala.jdbc.upload.FileUpload} first.
 */
package io.nyala.jdbc.upload;
