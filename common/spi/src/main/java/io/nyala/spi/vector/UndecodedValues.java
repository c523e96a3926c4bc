package io.nyala.spi.vector;

/** The rows of a cached column in their stored form, which filters test without decoding them. */
public sealed interface UndecodedValues permits IntegerView, ByteCodes {}
