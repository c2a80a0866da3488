package org.pgwatchdog.vip.aws.sdk;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.pgwatchdog.vip.Region;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;

/// The region that this host's environment or profile names, in the order of AWS's tools: the Java property
/// `aws.region`, `AWS_REGION`, `AWS_DEFAULT_REGION`, `region` of the profile.
///
/// The SDK itself ignores `AWS_DEFAULT_REGION`, which people set for the `aws` command.
public final class HostRegion {
    private static final Logger LOG = LoggerFactory.getLogger(HostRegion.class);
    private static final String PROPERTY = "aws.region";
    private static final Pattern FORM = Pattern.compile("[a-z0-9]+(-[a-z0-9]+)+");

    private HostRegion() {}

    /// Finds the region. Does not load the SDK if there are no profiles.
    ///
    /// @param profile `aws_profile`, empty for the one that `AWS_PROFILE` names
    /// @return empty if nothing names one
    public static Optional<Region> find(String profile) {
        return find(
                profile,
                System.getenv(),
                name -> haveProfiles(System.getenv()) ? profile(name) : Optional.empty());
    }

    /// @param profiles finds a profile by its name, which is empty for the one that `AWS_PROFILE` names
    static Optional<Region> find(
            String profile,
            Map<String, String> environment,
            Function<String, Optional<Profile>> profiles) {
        return region("-D" + PROPERTY, Optional.ofNullable(System.getProperty(PROPERTY)))
                .or(() -> region("AWS_REGION", environment))
                .or(() -> region("AWS_DEFAULT_REGION", environment))
                .or(() ->
                        profiles.apply(profile)
                                .flatMap(found ->
                                        region(
                                                "the profile " + found.name() + " in ~/.aws",
                                                found.property(ProfileProperty.REGION))));
    }

    private static Optional<Region> region(String variable, Map<String, String> environment) {
        return region(variable, Optional.ofNullable(environment.get(variable)));
    }

    private static Optional<Region> region(String place, Optional<String> value) {
        Optional<String> text = value.map(String::strip).filter(some -> !some.isEmpty());
        if (text.isPresent() && !FORM.matcher(text.get()).matches()) {
            LOG.warn("{} is not a region name such as us-east-1; not used: {}", place, text.get());
            return Optional.empty();
        }
        return text.map(name -> new Region(name, place));
    }

    /// Whether there may be profiles, as far as can be told without the SDK.
    private static boolean haveProfiles(Map<String, String> environment) {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        return Files.isDirectory(Path.of(home, ".aws"))
                || environment.containsKey("AWS_CONFIG_FILE")
                || environment.containsKey("AWS_SHARED_CREDENTIALS_FILE")
                || System.getProperty("aws.configFile") != null
                || System.getProperty("aws.sharedCredentialsFile") != null;
    }

    private static Optional<Profile> profile(String named) {
        try {
            return ProfileFile.defaultProfileFile().profile(ProfileCredentials.name(named));
        } catch (RuntimeException unreadable) { // The SDK throws several types.
            LOG.warn("the profiles in ~/.aws cannot be read: {}", unreadable.getMessage());
            return Optional.empty();
        }
    }
}
