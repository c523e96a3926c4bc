package io.nyala.inprocess.secrecy;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;

/** The gate of a scheduled run that is declared lost after it has begun to write. */
public final class LapsedGate extends ChangeGate {
  @Override
  public void recordAndAuthorize(ChangeStep step) {}

  @Override
  public void requireStillAuthorized() {
    throw new NyalaException(ErrorCode.CANCELED, "The run was declared lost");
  }
}
