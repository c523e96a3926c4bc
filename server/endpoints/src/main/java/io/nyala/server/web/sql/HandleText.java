package io.nyala.server.web.sql;

import io.nyala.server.session.HandleId;
import java.util.HexFormat;
import java.util.UUID;

/** Writes the handle of a session or an operation, with its secret, as 64 hexadecimal digits. */
final class HandleText {
  private HandleText() {}

  static String of(HandleId id) {
    return HexFormat.of().formatHex(id.guidBytes()) + HexFormat.of().formatHex(id.secretBytes());
  }

  /** Reads a handle. Malformed text gives a handle that belongs to nothing. */
  static HandleId parse(String text) {
    if (!text.matches("[0-9a-f]{64}")) {
      return HandleId.of(new UUID(0, 0), new byte[0]);
    }
    return HandleId.of(
        new UUID(
            HexFormat.fromHexDigitsToLong(text, 0, 16),
            HexFormat.fromHexDigitsToLong(text, 16, 32)),
        HexFormat.of().parseHex(text, 32, 64));
  }
}
