package io.nyala.server.operation;

import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.SessionWrapper;
import io.nyala.server.statement.StatementSession;
import io.nyala.server.upload.StatementUpload;
import java.util.Optional;

/**
 * A view of a session that includes the settings and uploaded files of one statement. A client can
 * send settings together with a statement. Those settings override the session's settings for that
 * statement only.
 *
 * @param session supplies everything except the settings and the upload
 * @param settings the session's settings with the statement's overrides applied
 * @param upload the files that the client sends for the statement
 */
public record SessionWithSettings(
    StatementSession session, SessionSettings settings, Optional<StatementUpload> upload)
    implements SessionWrapper {}
