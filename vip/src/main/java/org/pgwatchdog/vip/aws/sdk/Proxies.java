package org.pgwatchdog.vip.aws.sdk;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;

/// Finds the proxy between this host and AWS as other programs do: in Java's system properties, otherwise in
/// `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, in lower or upper case.
///
/// The SDK reads those variables too, but by default only `HTTP_PROXY`, and `NO_PROXY` only as whole names.
final class Proxies {
    private static final Logger LOG = LoggerFactory.getLogger(Proxies.class);
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /// Never reached through a proxy: this host itself, and the instance metadata.
    private static final List<String> NEVER =
            List.of("localhost", "127\\..*", "\\[?::1]?", "169\\.254\\..*", "\\[?fd00:ec2::.*");

    private Proxies() {}

    /// The proxy for calls with that scheme.
    ///
    /// @param scheme `http` or `https`; without a proxy of its own, `https` uses that of `http`
    /// @param environment variables by name
    static ProxyConfiguration of(String scheme, Map<String, String> environment) {
        for (String each : scheme.equals("https") ? List.of("https", "http") : List.of("http")) {
            ProxyConfiguration ofJava =
                    ProxyConfiguration.builder()
                            .scheme(each)
                            .useEnvironmentVariablesValues(false)
                            .build();
            if (ofJava.host() != null) {
                return ofJava;
            }
            Optional<URI> named = variable(each + "_proxy", environment).flatMap(Proxies::address);
            if (named.isPresent()) {
                return at(named.get(), variable("no_proxy", environment).orElse(""));
            }
        }
        return ProxyConfiguration.builder()
                .useSystemPropertyValues(false)
                .useEnvironmentVariablesValues(false)
                .build();
    }

    private static ProxyConfiguration at(URI proxy, String except) {
        var made =
                ProxyConfiguration.builder()
                        .endpoint(
                                URI.create(
                                        proxy.getScheme()
                                                + "://"
                                                + proxy.getHost()
                                                + ":"
                                                + proxy.getPort()))
                        .nonProxyHosts(patterns(except))
                        .useSystemPropertyValues(false)
                        .useEnvironmentVariablesValues(false);
        String login = proxy.getRawUserInfo();
        if (login != null) {
            String[] parts = login.split(":", 2);
            made.username(decoded(parts[0])).password(parts.length < 2 ? "" : decoded(parts[1]));
        }
        return made.build();
    }

    private static Optional<String> variable(String name, Map<String, String> environment) {
        return List.of(name, name.toUpperCase(Locale.ROOT)).stream()
                .flatMap(each -> Optional.ofNullable(environment.get(each)).stream())
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    /// Reads the address of a proxy, also without a scheme or a port.
    private static Optional<URI> address(String text) {
        try {
            URI uri = URI.create(text.contains("://") ? text : "http://" + text);
            if (uri.getHost() != null) {
                int usual = "https".equals(uri.getScheme()) ? HTTPS_PORT : HTTP_PORT;
                String login = uri.getRawUserInfo() == null ? "" : uri.getRawUserInfo() + "@";
                int port = uri.getPort() < 0 ? usual : uri.getPort();
                return Optional.of(
                        URI.create(uri.getScheme() + "://" + login + uri.getHost() + ":" + port));
            }
        } catch (IllegalArgumentException _) {
            // Logged below without the text, which may contain a password.
        }
        LOG.warn(
                "the proxy in the environment is not an address such as"
                        + " http://proxy:3128; not used");
        return Optional.empty();
    }

    private static Set<String> patterns(String except) {
        var patterns = new HashSet<>(NEVER);
        Arrays.stream(except.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
                .flatMap(entry -> NoProxyEntry.of(entry).stream())
                .forEach(patterns::add);
        return patterns;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
