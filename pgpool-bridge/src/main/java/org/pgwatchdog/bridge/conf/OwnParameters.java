package org.pgwatchdog.bridge.conf;

import java.util.List;
import java.util.stream.Stream;

/// The parameters that exist only in pgwatchdog. Each is defined in the class that reads it.
final class OwnParameters {
    /// The beginnings of names that only pgwatchdog uses. An unknown name of these families is an error.
    private static final List<String> FAMILIES =
            List.of("aws_", "np_", "bridge_", "watchdog_", "http_", "control_", "local_");

    /// Most wrong letters in an unknown name that still counts as a misspelled parameter of pgwatchdog.
    private static final int TYPING_ERRORS_MAX = 2;

    static final List<OwnParameter> DECLARED =
            Stream.of(
                            ClusterSection.OWN,
                            LocalSection.OWN,
                            DatabaseCheckSetting.OWN,
                            PeerTlsMode.OWN,
                            VipSection.OWN,
                            PrimaryAddressSettings.OWN,
                            AwsSection.OWN,
                            BridgeSection.OWN,
                            PrimaryOnlySetting.OWN,
                            RebuildSettings.OWN,
                            ReplicationSettings.OWN,
                            SlotSettings.OWN,
                            SynchronousSetting.OWN,
                            FailoverLimitSettings.OWN,
                            FailoverPriorities.OWN)
                    .flatMap(List::stream)
                    .toList();

    static final List<Parameter> ALL = DECLARED.stream().map(OwnParameter::parameter).toList();

    /// Whether an unknown name can only be a misspelled parameter of pgwatchdog. pgpool ignores unknown names, and
    /// working files have some, including `wd_...` and `vip_...`.
    static boolean isMeant(String unknown) {
        return FAMILIES.stream().anyMatch(unknown::startsWith)
                || ALL.stream()
                        .anyMatch(own ->
                                NearestName.distance(unknown, own.name()) <= TYPING_ERRORS_MAX);
    }

    /// Whether only pgwatchdog acts by a setting. Of the native ones that is the virtual IP, because pgpool's own
    /// watchdog is off.
    static boolean isForNobodyElse(String key) {
        return key.equals("delegate_ip") || ALL.stream().anyMatch(own -> own.name().equals(key));
    }

    private OwnParameters() {}
}
