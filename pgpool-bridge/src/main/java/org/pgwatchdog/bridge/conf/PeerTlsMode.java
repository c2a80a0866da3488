package org.pgwatchdog.bridge.conf;

import java.util.List;

/// The values of `peer_tls`, which decides which peers may connect without TLS.
public enum PeerTlsMode {
    /// A peer may connect without TLS until it has used TLS once.
    AUTO,
    /// Every peer may connect without TLS, which a downgrade needs.
    OPTIONAL,
    /// No peer may connect without TLS.
    REQUIRED;

    private static final String NAME = "peer_tls";

    static final List<OwnParameter> OWN =
            List.of(
                    Parameter.choice(NAME, "auto", "optional", "required")
                            .appliedByReload()
                            .clusterWide());

    static PeerTlsMode of(ConfigValues values) {
        return values.choice(NAME, PeerTlsMode.class);
    }

    /// Refuses `required` where TLS is impossible, because the operator would rely on encryption that does not exist.
    static void judge(ConfigValues values) {
        if (of(values) != REQUIRED) {
            return;
        }
        if (values.isLegacy()) {
            values.problem(NAME, "cannot be 'required' with watchdog_protocol = '3'", "'auto'");
        } else if (values.isMissing("wd_authkey")) {
            values.problem(NAME, "cannot be 'required' without wd_authkey", "'auto'");
        }
    }
}
