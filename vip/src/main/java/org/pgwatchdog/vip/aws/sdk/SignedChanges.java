package org.pgwatchdog.vip.aws.sdk;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.pgwatchdog.vip.aws.api.RouteTarget;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpFullRequest;

/// Changes of routes that the SDK has built and signed in advance, so that a takeover only sends them. Building and
/// signing take most of a call's processor time, and a takeover makes many calls at once.
///
/// Each is sent once, and only while its signature and credentials are valid. Contains signatures, so it logs nothing
/// of them. Thread-safe.
final class SignedChanges {
    /// AWS accepts a signature for five minutes. Some of that is left for the network and for a clock that is slightly
    /// wrong.
    private static final Duration GOOD_FOR = Duration.ofMinutes(4);

    private final SdkHttpClient http;
    private final Credentials credentials;
    private final Map<RouteTarget, Signed> ready = new ConcurrentHashMap<>();

    private static final class Signed {
        private final SdkHttpFullRequest request;
        private final AwsCredentials by;
        private final long at = System.nanoTime();

        Signed(SdkHttpFullRequest request, AwsCredentials by) {
            this.request = request;
            this.by = by;
        }

        boolean isGood(AwsCredentials now) {
            return System.nanoTime() - at < GOOD_FOR.toNanos() && by.equals(now);
        }
    }

    SignedChanges(SdkHttpClient http, Credentials credentials) {
        this.http = http;
        this.credentials = credentials;
    }

    /// Keeps the request that a call would send, and replaces an earlier one for the same change.
    ///
    /// @param call makes the call with the given configuration; nothing is sent
    void sign(
            RouteTarget change,
            AwsRequestOverrideConfiguration terms,
            Consumer<AwsRequestOverrideConfiguration> call) {
        AwsCredentials by = credentials.resolveCredentials();
        ready.values().removeIf(signed -> !signed.isGood(by));
        Consumer<SdkHttpFullRequest> keeper = request -> ready.put(change, new Signed(request, by));
        try {
            call.accept(
                    terms.toBuilder()
                            .putExecutionAttribute(PermitInterceptor.KEEPER, keeper)
                            .build());
        } catch (RuntimeException stopped) {
            if (!PermitInterceptor.stopped(stopped)) {
                throw stopped;
            }
        }
    }

    /// Sends the change if it has been prepared.
    ///
    /// @return whether AWS has made the change; if not, the ordinary call finds out why
    /// @throws SdkClientException if the result is unknown
    boolean send(RouteTarget change, AwsRequestOverrideConfiguration terms) {
        Signed signed = ready.remove(change);
        if (signed == null || !signed.isGood(credentials.resolveCredentials())) {
            return false;
        }
        var request = HttpExecuteRequest.builder().request(signed.request);
        signed.request.contentStreamProvider().ifPresent(request::contentStreamProvider);
        PermitInterceptor.check(terms.executionAttributes());
        try {
            HttpExecuteResponse answer = http.prepareRequest(request.build()).call();
            if (answer.responseBody().isPresent()) {
                // Read to its end, so that the connection can be used again.
                try (var body = answer.responseBody().get()) {
                    body.transferTo(OutputStream.nullOutputStream());
                }
            }
            return answer.httpResponse().isSuccessful();
        } catch (IOException | UncheckedIOException broken) {
            throw SdkClientException.create("no answer: " + broken.getMessage(), broken);
        }
    }
}
