package org.pgwatchdog.bridge.pcp;

import java.io.IOException;
import java.nio.file.Path;
import org.pgwatchdog.wire.pcp.PcpAnswer;
import org.pgwatchdog.wire.pcp.PcpAuthentication;
import org.pgwatchdog.wire.pcp.PcpRequest;

/// The users of a native `pcp.conf`: lines `user:md5hex` and comments; a user may have several lines (native
/// `user_authenticate`). The file is read at each login, so that changes take effect at once. Blocks; any thread.
///
/// @param file the path of `pcp.conf`
record PcpUsers(Path file) {
    /// Whether the login matches a line. Compares it with all lines of the user, each in constant time.
    ///
    /// @throws IOException if the file cannot be read
    boolean admits(PcpRequest.Login login, PcpAnswer.Salt salt) throws IOException {
        boolean admitted = false;
        for (String line : PcpPassfile.text(file, file.toString()).lines().toList()) {
            int colon = line.indexOf(':');
            if (line.startsWith("#") || colon < 0) {
                continue;
            }
            String digest = line.substring(colon + 1).stripTrailing();
            boolean right =
                    line.substring(0, colon).equals(login.user())
                            && digest.length() == PcpAuthentication.DIGEST_LENGTH
                            && PcpAuthentication.matches(login, digest, salt);
            admitted |= right;
        }
        return admitted;
    }
}
