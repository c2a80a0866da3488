package org.pgwatchdog.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pgwatchdog.replication.advice.HostWording;
import org.pgwatchdog.replication.fitness.FindingKind;
import org.pgwatchdog.replication.hba.HbaRule;
import org.pgwatchdog.replication.parameters.AccessRuleComparison;
import org.pgwatchdog.replication.parameters.ServerProfile;
import org.pgwatchdog.replication.parameters.ServerProfile.Setting;
import org.pgwatchdog.replication.parameters.SettingComparison;
import org.pgwatchdog.replication.rules.HostFinding;

/// The configurations of the primary and of this host's server, prepared for a comparison.
///
/// @param primary also has the parameters that only its [ConfigurationCopy] shows, as does `local`
/// @param primaryFiles empty if the primary has stored no copy
record ConfigurationPair(
        ServerProfile primary,
        ServerProfile local,
        Optional<ConfigurationCopy> primaryFiles,
        ConfigurationCopy localFiles,
        HostWording host) {

    /// Where a session hides a value on either server, the files of both are compared.
    static ConfigurationPair of(
            ServerProfile primary,
            ServerProfile local,
            Optional<ConfigurationCopy> primaryFiles,
            ConfigurationCopy localFiles,
            HostWording host) {
        Map<String, Setting> theirs = new TreeMap<>(primary.settings());
        Map<String, Setting> ours = new TreeMap<>(local.settings());
        primaryFiles.ifPresent(files ->
                Stream.concat(files.names(), localFiles.names())
                        .filter(name -> !theirs.containsKey(name) || !ours.containsKey(name))
                        .toList()
                        .forEach(name -> {
                            Setting wanted = files.setting(name, localFiles);
                            Setting own = localFiles.setting(name, files);
                            boolean same = spelling(own).equals(spelling(wanted));
                            theirs.put(name, wanted);
                            ours.put(name, same ? wanted.from(own.origin()) : own);
                        }));
        Optional<String> theirText =
                primaryFiles.flatMap(files -> files.rules(ConfigurationCopy.HBA));
        Optional<String> ourText = localFiles.rules(ConfigurationCopy.HBA);
        // Restoring the quotes on one side only would make equal files differ.
        boolean hasTexts = theirText.isPresent() && ourText.isPresent();
        return new ConfigurationPair(
                primary.with(theirs).withQuotesOf(hasTexts ? theirText.get() : ""),
                local.with(ours).withQuotesOf(hasTexts ? ourText.get() : ""),
                primaryFiles,
                localFiles,
                host);
    }

    private static String spelling(Setting setting) {
        return setting.value().toLowerCase(Locale.ROOT).replace(", ", ",");
    }

    /// Whether the operator has declared on either server that this parameter or file may differ.
    boolean isIntended(String name) {
        return name.equals(ConfigurationCopy.INTENDED)
                || Stream.concat(primaryFiles.stream(), Stream.of(localFiles))
                        .anyMatch(files -> files.intended().contains(name));
    }

    /// The comparison of the parameters.
    ///
    /// @param planned the values that `setup` is about to write on this host
    SettingComparison settings(Map<String, String> planned) {
        return new SettingComparison(primary, local, planned, host);
    }

    /// The differences of the parameters. An intended one remains only if the standby would not work.
    List<HostFinding> settingDifferences(Map<String, String> planned) {
        List<HostFinding> found = new ArrayList<>(settings(planned).differences());
        found.removeIf(one ->
                one.kind() == FindingKind.SETTINGS_DIFFER
                        && one.subject() != null
                        && isIntended(one.subject()));
        return found;
    }

    /// The differences of pg_hba.conf and pg_ident.conf.
    ///
    /// @param plannedRules the lines that `setup` is about to add to this host's pg_hba.conf
    List<HostFinding> ruleDifferences(ReplicationPlan plan, List<String> plannedRules) {
        List<HostFinding> found = new ArrayList<>();
        if (!isIntended(ConfigurationCopy.HBA)) {
            List<HostFinding> parsed =
                    new AccessRuleComparison(plan.user(), PrimaryComparison.addresses(plan), host)
                            .between(primary, local.withRules(plannedRules));
            boolean compared =
                    parsed.stream().noneMatch(one -> one.kind() == FindingKind.INCONCLUSIVE);
            // The view shows included files, but no options. The text shows options, but no
            // included files.
            Optional<List<HostFinding>> written =
                    textDifferences(
                            ConfigurationCopy.HBA,
                            "hba_file",
                            rule ->
                                    compared
                                            ? parsed.isEmpty() && rule.contains("=")
                                            : !isAmong(rule, plannedRules));
            found.addAll(compared || written.isEmpty() ? parsed : List.of());
            written.ifPresent(found::addAll);
        }
        if (!isIntended(ConfigurationCopy.IDENT)) {
            textDifferences(ConfigurationCopy.IDENT, "ident_file", _ -> true)
                    .ifPresent(found::addAll);
        }
        return found;
    }

    private static boolean isAmong(String rule, List<String> lines) {
        return RuleText.rules(String.join("\n", lines)).contains(rule);
    }

    private Optional<List<HostFinding>> textDifferences(
            String file, String parameter, Predicate<String> relevant) {
        Function<String, List<String>> rules =
                text ->
                        RuleText.operatorsRules(text).stream()
                                .filter(relevant)
                                .map(HbaRule::shown)
                                .distinct()
                                .toList();
        return primaryFiles
                .flatMap(files -> files.rules(file))
                .map(rules)
                .flatMap(theirs ->
                        localFiles
                                .rules(file)
                                .map(rules)
                                .map(ours ->
                                        AccessRuleComparison.between(
                                                file, local.value(parameter), theirs, ours, host)));
    }

    /// Names what was not compared because the primary has stored no copy.
    Optional<HostFinding> gap() {
        return primaryFiles.isPresent()
                ? Optional.empty()
                : Optional.of(
                        FindingKind.INCONCLUSIVE.onHost(
                                "timezone, datestyle, the timeouts, custom parameters and pg_ident.conf were not compared",
                                "run pgwatchdog doctor when this release of pgwatchdog is running on the primary's host"));
    }
}
