package org.pgwatchdog.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.net.SocketException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class SessionExceptionTest {
    @Test
    void aCauseWithoutAMessageIsNamedAllTheSame() {
        assertThat(SessionException.of(failed(new EOFException())))
                .hasMessage(
                        "The connection attempt failed: the server closed the connection without an"
                                + " answer");
        assertThat(SessionException.of(failed(new SocketException())))
                .hasMessage("The connection attempt failed: SocketException");
        assertThat(SessionException.of(failed(new SocketException("Connection reset"))))
                .hasMessage("The connection attempt failed: Connection reset");
    }

    @Test
    void theCauseIsAlsoAddedToATranslatedMessage() {
        var failure =
                new SQLException(
                        "Der Verbindungsversuch schlug fehl.",
                        "08001",
                        new SocketException("reset"));
        assertThat(SessionException.of(failure))
                .hasMessage("Der Verbindungsversuch schlug fehl: reset");
    }

    private static SQLException failed(Exception cause) {
        return new SQLException("The connection attempt failed.", "08001", cause);
    }
}
