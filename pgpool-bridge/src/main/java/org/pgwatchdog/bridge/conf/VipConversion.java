package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.Optional;

/// Converts the commands for the virtual IP, so that the old defaults stay in effect.
record VipConversion(ConfText text, ConfigValues configValues) {
    private static final String VIP = "delegate_ip";
    private static final List<String> COMMANDS = List.of("if_up_cmd", "if_down_cmd", "arping_cmd");

    /// Whether a problem is only that `delegate_ip` is a name. `ifconfig` resolves it; `ip` does not.
    static boolean isVipByName(ConfProblem problem) {
        return problem.key().equals(VIP) && problem.value().filter(Validators::isName).isPresent();
    }

    void convert(OldRelease release) {
        if (text.value(VIP).filter(Validators::isName).isPresent()) {
            text.remark(
                    VIP,
                    "delegate_ip is a host name: replace it with its IP address, which"
                            + " 4.x requires");
        }
        if (release != OldRelease.V3_5_TO_4_1) {
            boolean used = configValues.optional(VIP).isPresent() || configValues.isRejected(VIP);
            for (String key : COMMANDS) {
                keepDefault(key, used);
            }
            remarkAbsolute();
        }
    }

    /// Writes out the old default of a command. The defaults of 4.x call `ip` with sudo, for a device that this host
    /// may not have.
    private void keepDefault(String key, boolean used) {
        boolean empty = text.isEmpty(key);
        String value = "'" + configValues.text(key) + "'";
        String why = "the default of 3.2 to 3.4; 4.x has a different default command";
        if (empty && used) {
            text.set(key, key, value, why);
        } else if (empty) {
            text.commentOut(key, "an empty value selected the default");
        } else if (!text.has(key) && used) {
            text.insert(Optional.of(VIP), key + " = " + value, why);
        }
    }

    private void remarkAbsolute() {
        for (String key : COMMANDS) {
            if (configValues.text(key).startsWith("/")) {
                text.remark(
                        key,
                        key
                                + " begins with '/': 3.2 to 3.4 looked for it in the"
                                + " configured path, but 4.x uses it as an absolute path");
            }
        }
    }
}
