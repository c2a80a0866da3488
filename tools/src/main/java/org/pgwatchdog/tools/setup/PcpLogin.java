package org.pgwatchdog.tools.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import org.pgwatchdog.wire.pcp.PcpAuthentication;

/// The login of the daemon at the PCP port of the local pgpool: its own user with a random password.
///
/// @param passfile the daemon's file with the password
/// @param isNew whether the file must still be written
record PcpLogin(Path passfile, String password, boolean isNew) {
    static final String USER = "pgwatchdog";

    private static final int PASSWORD_BYTES = 18;

    /// The login of an earlier setup, or else a new one.
    static PcpLogin in(Path passfile) throws IOException {
        if (Files.exists(passfile)) {
            Optional<String> line =
                    Files.readString(passfile)
                            .lines()
                            .filter(text -> text.contains(":" + USER + ":"))
                            .findFirst();
            if (line.isPresent()) {
                String text = line.get();
                return new PcpLogin(passfile, text.substring(text.lastIndexOf(':') + 1), false);
            }
        }
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        return new PcpLogin(
                passfile, Base64.getUrlEncoder().withoutPadding().encodeToString(random), true);
    }

    /// The content of the password file.
    String passfileText() {
        return "*:*:" + USER + ":" + password + "\n";
    }

    /// The line for pgpool's pcp.conf, which stores passwords as plain MD5.
    String userLine() {
        return USER + ":" + PcpAuthentication.digest(password);
    }
}
