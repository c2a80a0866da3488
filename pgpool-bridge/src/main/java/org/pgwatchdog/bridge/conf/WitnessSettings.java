package org.pgwatchdog.bridge.conf;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Where two nodes keep their third vote: `witness_store`.
public sealed interface WitnessSettings {
    /// The parameter.
    String KEY = "witness_store";

    /// A directory that both hosts mount.
    record Directory(Path path) implements WitnessSettings {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    /// A folder of a bucket of S3, or of a store that speaks its protocol.
    ///
    /// @param folder without slashes at its ends
    /// @param endpoint `aws_endpoint_url_s3`; empty for the region's
    record Bucket(String name, String folder, Optional<URI> endpoint) implements WitnessSettings {
        /// Only characters that need no escape in a URL or in an IAM policy.
        private static final Pattern FORM =
                Pattern.compile(
                        "s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/[\\w-][\\w.-]{0,62}){1,8})/?");

        @Override
        public String toString() {
            return "s3://" + name + "/" + folder;
        }
    }

    /// The store of this configuration, if it has one.
    static Optional<WitnessSettings> of(WatchdogSettings settings) {
        ConfigValues values = settings.values();
        return parse(
                values.text(KEY), values.optional("aws_endpoint_url_s3").flatMap(Validators::url));
    }

    /// The store that a text names; empty if it names none.
    static Optional<WitnessSettings> parse(String text, Optional<URI> endpoint) {
        Matcher bucket = Bucket.FORM.matcher(text);
        if (bucket.matches()) {
            return Optional.of(new Bucket(bucket.group(1), bucket.group(2).substring(1), endpoint));
        }
        boolean isPath = text.startsWith("/") && text.chars().noneMatch(Character::isISOControl);
        return isPath ? Optional.of(new Directory(Path.of(text))) : Optional.empty();
    }
}
