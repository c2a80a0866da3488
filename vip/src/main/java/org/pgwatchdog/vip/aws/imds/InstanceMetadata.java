package org.pgwatchdog.vip.aws.imds;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.pgwatchdog.command.time.Task;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.ErrorCodes;
import org.pgwatchdog.vip.aws.api.FaultKind;

/// A client of IMDSv2 for one instance.
///
/// One token serves all requests. One thread at a time fetches it: again after four fifths of its lifetime, and once
/// more if the service refuses it (401), which happens after a stop and start. Never follows redirects and never uses a
/// proxy. Plain HTTP, because the service offers nothing else. Thread-safe; blocks for the given limit at most, and for
/// one request never longer than [#REQUEST_MAX].
public final class InstanceMetadata {
    private static final String NO_TIME_LEFT = "no time was left for the request";
    private static final String NOT_ANSWERED = " was not answered";

    /// The address of the service on every instance.
    public static final URI ADDRESS = URI.create("http://169.254.169.254");

    /// The path that lists the MAC addresses of the network interfaces, each with a slash at its end.
    public static final String MACS = "network/interfaces/macs/";

    /// How long one request may wait for a connection, and for data. The service is in the hypervisor.
    static final Duration REQUEST_MAX = Duration.ofSeconds(1);

    private static final int TOKEN_SECONDS = 21_600;
    private static final int ANSWER_BYTES_MAX = 64 * 1024;

    private final String base;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile @Nullable Token token;

    private record Token(String text, long renewAt) {}

    /// A request with its one header.
    private record Request(String verb, String path, String header, String value) {
        static Request read(String path, String header, String value) {
            return new Request("GET", "/latest/meta-data/" + path, header, value);
        }
    }

    private record Answer(int status, String body) {}

    /// @param address [#ADDRESS] or `aws_endpoint_url_imds`
    public InstanceMetadata(URI address) {
        String text = address.toString();
        this.base = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    }

    /// The client for a configuration.
    ///
    /// @param address `aws_endpoint_url_imds`, empty for [#ADDRESS]
    public static InstanceMetadata at(Optional<URI> address) {
        return new InstanceMetadata(address.orElse(ADDRESS));
    }

    /// The path of one fact about a network interface, such as `vpc-id`.
    public static String ofInterface(String mac, String fact) {
        return MACS + mac + "/" + fact;
    }

    /// The id of the network interface with this MAC address.
    public ApiResult<String> interfaceId(String mac, Duration limit) {
        return text(ofInterface(mac, "interface-id"), limit);
    }

    /// The region of this instance.
    public ApiResult<String> region(Duration limit) {
        return text("placement/region", limit);
    }

    /// The text at a path below `latest/meta-data/`, without surrounding white space.
    ///
    /// @return [FaultKind#NOT_FOUND] if there is nothing there, [FaultKind#DENIED] if the service is switched off,
    /// [FaultKind#TIMED_OUT] also if a container is one hop too far away
    public ApiResult<String> text(String path, Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        ApiResult<String> first = attempt(path, end);
        if (first instanceof ApiResult.Failed<String>(ApiFault fault)
                && fault.code().equals("HTTP 401")) {
            token = null;
            return attempt(path, end);
        }
        // A service that has issued a token is reachable, so one late answer proves nothing.
        if (first.failedWith(FaultKind.TIMED_OUT)
                && freshToken().isPresent()
                && end - System.nanoTime() > 0) {
            return attempt(path, end);
        }
        return first;
    }

    /// The text at a path, read without a token as in version 1. If the request for a token gets no answer, but this
    /// one does at once, even if only a refusal (401), then the hop limit for the token's packets is too low.
    ///
    /// @return [FaultKind#CREDENTIALS] if a token is required
    public ApiResult<String> textWithoutToken(String path, Duration limit) {
        return answer(Request.read(path, "Accept", "*/*"), System.nanoTime() + limit.toNanos());
    }

    /// The lines of [#text].
    public ApiResult<List<String>> lines(String path, Duration limit) {
        return text(path, limit)
                .map(text -> text.lines().map(String::strip).filter(l -> !l.isEmpty()).toList());
    }

    private ApiResult<String> attempt(String path, long end) {
        return token(path, end)
                .then(secret -> answer(Request.read(path, "X-aws-ec2-metadata-token", secret), end))
                .map(String::strip);
    }

    private ApiResult<String> token(String path, long end) {
        Optional<String> known = freshToken();
        if (known.isPresent()) {
            return ApiResult.done(known.get());
        }
        try {
            if (!fetching.tryLock(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                return fault(FaultKind.TIMED_OUT, path, "", "another request has not finished");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return fault(FaultKind.TIMED_OUT, path, "", "interrupted");
        }
        try {
            known = freshToken();
            if (known.isPresent()) {
                return ApiResult.done(known.get());
            }
            long renewAt = System.nanoTime() + Duration.ofSeconds(TOKEN_SECONDS * 4L / 5).toNanos();
            var request =
                    new Request(
                            "PUT",
                            "/latest/api/token",
                            "X-aws-ec2-metadata-token-ttl-seconds",
                            Integer.toString(TOKEN_SECONDS));
            return answer(request, end)
                    .map(text -> {
                        token = new Token(text.strip(), renewAt);
                        return text.strip();
                    });
        } finally {
            fetching.unlock();
        }
    }

    private Optional<String> freshToken() {
        Token known = token;
        return known != null && known.renewAt() - System.nanoTime() > 0
                ? Optional.of(known.text())
                : Optional.empty();
    }

    /// Repeats the request once if the connection breaks, which does no harm. A refused connection is not repeated.
    private ApiResult<String> answer(Request request, long end) {
        ApiResult<String> first = interruptibly(request, end);
        return first instanceof ApiResult.Failed<String>(ApiFault fault)
                        && fault.code().equals(SocketException.class.getSimpleName())
                ? interruptibly(request, end)
                : first;
    }

    private ApiResult<String> interruptibly(Request request, long end) {
        if (Thread.currentThread().isInterrupted()) {
            return fault(FaultKind.TIMED_OUT, request.path(), "", NO_TIME_LEFT);
        }
        return Task.startOnVirtualThread("aws-metadata", () -> answerOnce(request, end)).join();
    }

    private ApiResult<String> answerOnce(Request request, long end) {
        String path = request.path();
        long left = Math.min(REQUEST_MAX.toNanos(), end - System.nanoTime());
        if (left <= 0) {
            return fault(FaultKind.TIMED_OUT, path, "", NO_TIME_LEFT);
        }
        try {
            Answer answer = exchange(request, (int) Math.max(1, left / 1_000_000));
            if (answer.status() != 200) {
                return fault(
                        ErrorCodes.ofStatus(answer.status()), path, "HTTP " + answer.status(), "");
            }
            return answer.body().stripLeading().startsWith("<")
                    ? somethingElse(path)
                    : ApiResult.done(answer.body());
        } catch (IllegalArgumentException _) {
            // An earlier answer is a part of this path.
            return somethingElse(path);
        } catch (SocketTimeoutException e) {
            return fault(
                    FaultKind.TIMED_OUT,
                    path,
                    "SocketTimeoutException",
                    request.verb() + NOT_ANSWERED);
        } catch (IOException e) {
            return fault(
                    FaultKind.UNREACHABLE,
                    path,
                    e.getClass().getSimpleName(),
                    String.valueOf(e.getMessage()));
        }
    }

    /// Whether this text quotes a request to the metadata service that has timed out.
    public static boolean isTimeoutIn(String text) {
        return text.contains(NO_TIME_LEFT) || text.contains(NOT_ANSWERED);
    }

    private static ApiResult<String> somethingElse(String path) {
        return fault(
                FaultKind.INVALID,
                path,
                "",
                "the response is not from the metadata service, but perhaps from a proxy");
    }

    private Answer exchange(Request request, int millis) throws IOException {
        var connection =
                (HttpURLConnection)
                        URI.create(base + request.path()).toURL().openConnection(Proxy.NO_PROXY);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        connection.setRequestMethod(request.verb());
        connection.setRequestProperty(request.header(), request.value());
        connection.setRequestProperty("Connection", "close");
        if (request.verb().equals("PUT")) {
            // In streaming mode, Java would not reconnect if a cached connection was closed.
            connection.setDoOutput(true);
            connection.getOutputStream().close();
        }
        int status = connection.getResponseCode();
        try (InputStream body = status < 400 ? connection.getInputStream() : null) {
            byte[] bytes = body == null ? new byte[0] : body.readNBytes(ANSWER_BYTES_MAX);
            return new Answer(status, new String(bytes, StandardCharsets.UTF_8));
        }
    }

    private static <T> ApiResult<T> fault(
            FaultKind kind, String path, String code, String message) {
        return ApiResult.failed(
                new ApiFault(
                        kind, "metadata", path, code.isEmpty() ? kind.name() : code, message, ""));
    }
}
