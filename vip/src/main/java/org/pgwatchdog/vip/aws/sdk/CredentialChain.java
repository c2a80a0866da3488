package org.pgwatchdog.vip.aws.sdk;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.vip.aws.api.CredentialsOrigin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/// Takes credentials from the first place that has some, and then stays with that place, like the SDK's chain. If none
/// has, the error names the places in one line; the SDK's is a page of class names. Thread-safe.
final class CredentialChain implements AwsCredentialsProvider, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialChain.class);

    private final Map<String, AwsCredentialsProvider> places = new LinkedHashMap<>();

    /// False if the operator has named the only place; the error then says why it has none.
    private final boolean severalPlaces;

    private volatile @Nullable AwsCredentialsProvider last;

    /// The places of the SDK, in its order; with `aws_profile` only that profile.
    ///
    /// @param roles assumes the roles that profiles and tokens name
    /// @param refreshed whether the credentials of the instance are renewed in the background
    CredentialChain(ClientSettings settings, Roles roles, boolean refreshed) {
        String profile = settings.identity().profile();
        var profiles = new ProfileCredentials(profile, roles, () -> instance(settings, refreshed));
        this.severalPlaces = profile.isEmpty();
        if (severalPlaces) {
            places.put("system properties", SystemPropertyCredentialsProvider.create());
            places.put("environment variables", EnvironmentVariableCredentialsProvider.create());
            places.put("web identity token", new Credentials(roles::byToken));
            places.put("the profile in ~/.aws", profiles);
            places.put("the container's role", ContainerCredentialsProvider.create());
            places.put("the instance profile", instance(settings, refreshed));
        } else {
            places.put("the profile " + profile + " in ~/.aws", profiles);
        }
    }

    private static AwsCredentialsProvider instance(ClientSettings settings, boolean refreshed) {
        var instance = InstanceProfileCredentialsProvider.builder();
        settings.imds().ifPresent(uri -> instance.endpoint(uri.toString()));
        return instance.asyncCredentialUpdateEnabled(refreshed)
                .asyncThreadName("aws-credentials")
                .build();
    }

    /// @throws SdkClientException if no place has credentials
    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentialsProvider known = last;
        return known == null ? first().credentials() : known.resolveCredentials();
    }

    /// The first place that has credentials.
    ///
    /// @throws SdkClientException if none has
    CredentialsOrigin search() {
        Found found = first();
        return new CredentialsOrigin(found.place(), found.credentials().expirationTime());
    }

    private record Found(String place, AwsCredentials credentials) {}

    private Found first() {
        var reasons = new LinkedHashMap<String, String>();
        for (var place : places.entrySet()) {
            try {
                AwsCredentials found = place.getValue().resolveCredentials();
                last = place.getValue();
                return new Found(place.getKey(), found);
            } catch (RuntimeException none) { // Like the SDK's chain.
                LOG.debug("no credentials in {}: {}", place.getKey(), none.getMessage());
                reasons.put(place.getKey(), String.valueOf(none.getMessage()));
            }
        }
        throw SdkClientException.create(
                "Unable to load credentials from "
                        + (severalPlaces
                                ? "any of: " + String.join(", ", reasons.keySet())
                                : String.join("", reasons.keySet())
                                        + ": "
                                        + String.join("", reasons.values())));
    }

    @Override
    public void close() {
        places.values().forEach(Closing::quietly);
    }
}
