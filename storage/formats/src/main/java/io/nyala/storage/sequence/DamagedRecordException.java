package io.nyala.storage.sequence;

/**
 * Thrown if the bytes of a file violate the file's format. Readers add the name of the file with
 * {@link SyncMarkerInput#damagedFileError}. The message never contains row values.
 */
public final class DamagedRecordException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public DamagedRecordException(String message) {
    super(message);
  }

  DamagedRecordException(String message, Throwable cause) {
    super(message, cause);
  }
}
