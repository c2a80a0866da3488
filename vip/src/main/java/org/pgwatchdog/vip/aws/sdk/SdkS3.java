package org.pgwatchdog.vip.aws.sdk;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.vip.aws.api.Partition;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;

/// Small objects in one bucket of S3, which are only ever replaced under a condition. Thread-safe; calls block, and are not
/// repeated.
///
/// The SDK finds the credentials, signs and sends. Its client for S3 is not used: two requests do not justify its megabytes.
public final class SdkS3 implements AutoCloseable {
    /// Of a longer answer only so much is read.
    private static final int ANSWER_BYTES_MAX = 8192;

    private static final int QUOTED_MAX = 400;
    private static final Set<String> STALE_CREDENTIALS =
            Set.of("ExpiredToken", "InvalidToken", "InvalidAccessKeyId", "TokenRefreshRequired");

    private final SdkClients clients;
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final String region;
    private final String base;

    /// An object as it was read.
    public record Stored(String etag, String text) {}

    private record Answer(SdkHttpResponse head, String body) {
        String code() {
            return element("Code");
        }

        String element(String name) {
            Matcher found = Pattern.compile("<" + name + ">([^<]*)<").matcher(body);
            String text = found.find() ? found.group(1) : "";
            return text.substring(0, Math.min(text.length(), QUOTED_MAX));
        }

        boolean lacksKey() {
            return head.statusCode() == 404 && code().equals("NoSuchKey");
        }
    }

    /// @param endpoint empty for that of the region
    public SdkS3(ClientSettings settings, Optional<URI> endpoint, String bucket) {
        this.clients = new SdkClients(settings);
        this.region = settings.region();
        this.base = base(region, endpoint, bucket);
    }

    /// The address of a bucket. A name with dots is not part of the host name, because the certificate would not fit.
    static String base(String region, Optional<URI> endpoint, String bucket) {
        if (endpoint.isPresent()) {
            return endpoint.get().toString().replaceAll("/+$", "") + "/" + bucket + "/";
        }
        String host = "s3." + region + "." + Partition.of(region).domain();
        return "https://"
                + (bucket.contains(".") ? host + "/" + bucket : bucket + "." + host)
                + "/";
    }

    /// Reads an object.
    ///
    /// @param key needs no escapes in a URL
    /// @return empty if there is none
    public Optional<Stored> get(String key) throws IOException {
        Answer answer = send(request(SdkHttpMethod.GET, key), "");
        return answer.lacksKey()
                ? Optional.empty()
                : Optional.of(new Stored(etag("GetObject", answer), answer.body()));
    }

    /// Writes an object if it still has this ETag, or with none, if there is no such object.
    ///
    /// @return the new ETag; empty if the condition does not hold, or another write came between
    public Optional<String> put(String key, Optional<String> etag, String text) throws IOException {
        SdkHttpRequest.Builder request =
                request(SdkHttpMethod.PUT, key)
                        .putHeader("Content-Type", "text/plain")
                        .putHeader(
                                etag.isPresent() ? "If-Match" : "If-None-Match", etag.orElse("*"));
        Answer answer = send(request, text);
        boolean refused =
                answer.head().statusCode() == 412
                        || answer.head().statusCode() == 409
                        || (etag.isPresent() && answer.lacksKey());
        return refused ? Optional.empty() : Optional.of(etag("PutObject", answer));
    }

    private SdkHttpRequest.Builder request(SdkHttpMethod method, String key) {
        return SdkHttpRequest.builder().method(method).uri(URI.create(base + key));
    }

    private String etag(String action, Answer answer) throws IOException {
        SdkHttpResponse head = answer.head();
        if (head.statusCode() == 200) {
            return head.firstMatchingHeader("ETag")
                    .filter(etag -> !etag.isBlank())
                    .orElseThrow(
                            () -> new IOException("s3:" + action + ": the answer has no ETag"));
        }
        if (STALE_CREDENTIALS.contains(answer.code())) {
            clients.ownCredentials().renew();
        }
        String elsewhere =
                head.firstMatchingHeader("x-amz-bucket-region")
                        .filter(other -> !other.equals(region))
                        .map(other -> " (the bucket is in " + other + ", not in " + region + ")")
                        .orElse("");
        throw new IOException(
                "s3:%s: HTTP %s %s: %s%s%s"
                        .formatted(
                                action,
                                head.statusCode(),
                                answer.code(),
                                answer.element("Message"),
                                elsewhere,
                                adviceOnKey(answer)));
    }

    /// S3 uses the bucket's KMS key with the caller's permissions, and reports a refusal of KMS as its own. It names the
    /// denied action only to callers of the same account or organization.
    private static String adviceOnKey(Answer answer) {
        String permit =
                "the role needs kms:GenerateDataKey and kms:Decrypt, and the key policy must allow them"
                        + " (pgwatchdog iam-policy --witness-kms-key ARN)";
        if (answer.code().equals("KMS.AccessDeniedException")
                || (answer.code().equals("AccessDenied") && answer.body().contains("kms:"))) {
            return "; KMS denies the use of the bucket's key: " + permit;
        }
        if (answer.code().startsWith("KMS.")) {
            return "; the bucket's KMS key cannot be used: check that it exists and is enabled";
        }
        return answer.code().equals("AccessDenied") && !answer.body().contains("s3:")
                ? "; if the bucket has a customer managed KMS key, " + permit
                : "";
    }

    private Answer send(SdkHttpRequest.Builder request, String body) throws IOException {
        try {
            SignedRequest signed = sign(request.build(), body);
            var execute = HttpExecuteRequest.builder().request(signed.request());
            signed.payload().ifPresent(execute::contentStreamProvider);
            HttpExecuteResponse response = clients.http().prepareRequest(execute.build()).call();
            if (response.responseBody().isEmpty()) {
                return new Answer(response.httpResponse(), "");
            }
            try (InputStream in = response.responseBody().get()) {
                return new Answer(
                        response.httpResponse(),
                        new String(in.readNBytes(ANSWER_BYTES_MAX), StandardCharsets.UTF_8));
            }
        } catch (SdkException refused) {
            throw new IOException(refused.getMessage(), refused);
        } catch (IOException | UncheckedIOException broken) {
            throw new IOException("no answer from " + base + ": " + broken.getMessage(), broken);
        }
    }

    private SignedRequest sign(SdkHttpRequest request, String body) {
        return signer.sign(all -> {
            all.identity(clients.ownCredentials().resolveCredentials())
                    .request(request)
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                    .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                    .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false);
            if (!body.isEmpty()) {
                all.payload(ContentStreamProvider.fromUtf8String(body));
            }
        });
    }

    @Override
    public void close() {
        clients.close();
    }
}
