package org.pgwatchdog.session;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/// What a failed attempt to reach a server shows about the server. Only [#DOWN] is evidence that it has failed. With
/// any other kind it may be healthy, and must not be detached or voted against.
///
/// The kind is determined by the type of an exception, never by its text, because the C library translates that.
public enum FailureKind {
    /// No server works there: the port refuses connections, the host does not answer or is unreachable, the other side
    /// accepts the connection and then is silent or closes it, or the server reports that it is broken.
    DOWN,

    /// A server answers, but accepts no sessions for the time being: it starts up, or shuts down.
    PASSING,

    /// A server answers, but rejects this login: wrong password, no such database, too many connections, TLS that
    /// fails.
    REFUSES,

    /// This host cannot tell: the name is not resolved, there is no route or the interface is down, a permission, a
    /// file descriptor or memory is missing, or a sandbox hides the path.
    UNSEEN;

    /// What a failure to connect shows.
    ///
    /// @param to the address of the attempt
    public static FailureKind of(IOException failure, InetSocketAddress to) {
        return switch (failure) {
            case ConnectException _ -> DOWN;
            case UnknownHostException _, BindException _ -> UNSEEN;
            default -> LocalRouteCheck.isOpen(to) ? DOWN : UNSEEN;
        };
    }

    /// What a failure to connect to a Unix socket shows. A server that shuts down in an orderly way removes the file.
    /// So a missing file is evidence, unless this process sees another directory there than the host does.
    static FailureKind of(IOException failure, Path socket) {
        if (failure instanceof ConnectException || failure instanceof SocketTimeoutException) {
            return DOWN;
        }
        boolean gone = !(failure instanceof BindException) && !Files.exists(socket);
        return gone && !HostMounts.isHidden(socket) ? DOWN : UNSEEN;
    }

    /// What an error message of the server shows.
    ///
    /// @param state its SQLSTATE
    static FailureKind ofServer(String state) {
        boolean broken = state.startsWith("58") || state.startsWith("XX") || state.startsWith("F0");
        return broken ? DOWN : state.startsWith("57P0") ? PASSING : REFUSES;
    }

    /// Whether a server answered at all.
    public boolean isAnswer() {
        return this == PASSING || this == REFUSES;
    }
}
