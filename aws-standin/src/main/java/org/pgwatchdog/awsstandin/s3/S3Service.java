package org.pgwatchdog.awsstandin.s3;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pgwatchdog.awsstandin.api.Call;
import org.pgwatchdog.awsstandin.api.Params;
import org.pgwatchdog.awsstandin.api.Service;
import org.pgwatchdog.awsstandin.api.Xml;
import org.pgwatchdog.awsstandin.fault.Denials;
import org.pgwatchdog.awsstandin.http.ApiAnswer;
import org.pgwatchdog.awsstandin.http.ApiRequest;
import org.pgwatchdog.awsstandin.world.Refusal;

/// S3 with the bucket in the path: CreateBucket, and GetObject, PutObject and DeleteObject for texts. Reads show the last write,
/// as at AWS. Safe for use by several threads.
public final class S3Service implements Service {
    /// Buckets, and objects in each; with one more, the call is refused.
    private static final int ENTRIES_MAX = 1000;

    private static final Pattern PATH = Pattern.compile("/([^/]+)/?(.*)");

    private final Denials denials;
    private final Map<String, Map<String, String>> buckets = new TreeMap<>();
    private final Map<String, String> kmsKeys = new TreeMap<>();
    private IfMatch ifMatch = IfMatch.QUOTES_OPTIONAL;

    /// How a write understands the header `If-Match`.
    public enum IfMatch {
        /// As at AWS.
        QUOTES_OPTIONAL,
        /// As in some releases of Ceph RGW: an ETag in quotes never matches.
        UNQUOTED_ONLY,
        /// A broken store: an ETag in quotes never matches, and one without is not checked.
        UNQUOTED_IGNORED
    }

    public S3Service(Denials denials) {
        this.denials = denials;
    }

    /// Creates a bucket by hand, unless it exists.
    public synchronized void createBucket(String name) {
        requireRoom(buckets, name);
        buckets.putIfAbsent(name, new TreeMap<>());
    }

    /// Gives a bucket default encryption with this KMS key. Reading then needs `kms:Decrypt`, and writing `kms:GenerateDataKey`.
    public synchronized void encrypt(String bucket, String keyArn) {
        kmsKeys.put(bucket, keyArn);
    }

    /// Makes all buckets behave like another implementation of S3.
    public synchronized void understand(IfMatch how) {
        ifMatch = how;
    }

    /// What an object holds, past the API and its log.
    public synchronized Optional<String> text(String bucket, String key) {
        return Optional.ofNullable(buckets.get(bucket)).map(objects -> objects.get(key));
    }

    @Override
    public String name() {
        return "s3";
    }

    @Override
    public Asked asked(ApiRequest request) {
        Matcher path = PATH.matcher(request.path());
        if (!path.matches()) {
            throw notImplemented();
        }
        String action =
                switch (request.method() + (path.group(2).isEmpty() ? " bucket" : "")) {
                    case "PUT bucket" -> "CreateBucket";
                    case "GET" -> "GetObject";
                    case "PUT" -> "PutObject";
                    case "DELETE" -> "DeleteObject";
                    default -> throw notImplemented();
                };
        return new Asked(action, new Params(Map.of("Bucket", path.group(1), "Key", path.group(2))));
    }

    @Override
    public synchronized ApiAnswer answer(Call call) {
        if (call.request().header("x-amz-content-sha256").isEmpty()) {
            throw Refusal.bad(
                    "InvalidRequest",
                    "Missing required header for this request: x-amz-content-sha256");
        }
        String name = call.params().require("Bucket");
        if (call.action().equals("CreateBucket")) {
            createBucket(name);
            return ApiAnswer.of(200, "text/plain", "");
        }
        Map<String, String> bucket = buckets.get(name);
        if (bucket == null) {
            throw new Refusal(404, "NoSuchBucket", "The specified bucket does not exist");
        }
        String key = call.params().require("Key");
        permit(call, call.fullAction(), name + "/" + key);
        return switch (call.action()) {
            case "GetObject" -> get(call, name, bucket, key);
            case "PutObject" -> put(call, name, bucket, key);
            default -> {
                bucket.remove(key);
                yield ApiAnswer.of(204, "text/plain", "");
            }
        };
    }

    private ApiAnswer get(Call call, String name, Map<String, String> bucket, String key) {
        String text = bucket.get(key);
        if (text == null) {
            // Only who may list the bucket learns that an object does not exist.
            permit(call, "s3:ListBucket", name);
            throw noSuchKey();
        }
        useKey(call, name, "kms:Decrypt");
        return ApiAnswer.of(200, "text/plain", text).with("ETag", etag(text));
    }

    private ApiAnswer put(Call call, String name, Map<String, String> bucket, String key) {
        String old = bucket.get(key);
        String header = call.request().header("if-match");
        String match =
                switch (ifMatch) {
                    case QUOTES_OPTIONAL -> header.replace("\"", "");
                    case UNQUOTED_ONLY -> header;
                    case UNQUOTED_IGNORED -> header.startsWith("\"") ? header : "";
                };
        String noneMatch = call.request().header("if-none-match");
        if (!noneMatch.isEmpty() && !noneMatch.equals("*")) {
            throw notImplemented();
        }
        if (!match.isEmpty()) {
            permit(call, "s3:GetObject", name + "/" + key);
            if (old == null) {
                throw noSuchKey();
            }
        }
        if (old != null
                && (!noneMatch.isEmpty()
                        || (!match.isEmpty() && !etag(old).equals('"' + match + '"')))) {
            throw new Refusal(
                    412,
                    "PreconditionFailed",
                    "At least one of the pre-conditions you specified did not hold");
        }
        useKey(call, name, "kms:GenerateDataKey");
        requireRoom(bucket, key);
        bucket.put(key, call.request().body());
        return ApiAnswer.of(200, "text/plain", "").with("ETag", etag(call.request().body()));
    }

    private void permit(Call call, String action, String resource) {
        denials.checkOther(action, call.caller().arn(), "arn:aws:s3:::" + resource);
    }

    private void useKey(Call call, String bucket, String action) {
        String keyArn = kmsKeys.get(bucket);
        if (keyArn != null) {
            denials.checkOther(action, call.caller().arn(), keyArn);
        }
    }

    private static void requireRoom(Map<String, ?> entries, String key) {
        if (entries.size() >= ENTRIES_MAX && !entries.containsKey(key)) {
            throw Refusal.bad("InvalidRequest", "the stand-in keeps " + ENTRIES_MAX + " at most");
        }
    }

    /// The MD5 sum, as for objects that are not encrypted with a key of KMS: the same text has the same ETag again.
    private static String etag(String text) {
        try {
            byte[] sum =
                    MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.UTF_8));
            return '"' + HexFormat.of().formatHex(sum) + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
    }

    private static Refusal noSuchKey() {
        return new Refusal(404, "NoSuchKey", "The specified key does not exist.");
    }

    private static Refusal notImplemented() {
        return new Refusal(501, "NotImplemented", "the stand-in does not have this part of S3");
    }

    @Override
    public ApiAnswer refuse(Refusal refusal, String requestId) {
        Consumer<Xml> content = xml -> xml.refusal(refusal).leaf("RequestId", requestId);
        return ApiAnswer.xml(refusal.status(), Xml.document("Error", "", content));
    }
}
