package org.pgwatchdog.vip.aws.sdk;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pgwatchdog.command.time.TimeLimit;
import org.pgwatchdog.vip.aws.AwsClients;
import org.pgwatchdog.vip.aws.AwsLimits;
import org.pgwatchdog.vip.aws.api.ApiFault;
import org.pgwatchdog.vip.aws.api.ApiResult;
import org.pgwatchdog.vip.aws.api.CallTerms;
import org.pgwatchdog.vip.aws.api.CredentialsOrigin;
import org.pgwatchdog.vip.aws.api.Ec2Calls;
import org.pgwatchdog.vip.aws.api.Route53Calls;
import org.pgwatchdog.vip.aws.api.RouteTarget;
import org.pgwatchdog.vip.aws.api.StsCalls;
import org.pgwatchdog.vip.aws.api.Unit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.Ec2ClientBuilder;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.sts.StsClient;

/// The SDK's clients, one for each service, over one HTTP client.
///
/// The SDK does not retry, because the methods do so within their time limits. Credentials come from the SDK's usual
/// places in its usual order; those of the instance are renewed in the background. Each client is created at its first
/// use. Thread-safe.
public final class SdkClients implements AwsClients {
    private static final Logger LOG = LoggerFactory.getLogger(SdkClients.class);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);

    /// How often the change of a route runs during the warm-up: the virtual machine compiles code that ran about 200
    /// times.
    private static final int REHEARSALS = 300;

    private static final Duration REHEARSAL_MAX = Duration.ofSeconds(5);

    private final ClientSettings settings;
    private final ProxiedHttp http;
    private final Contacts contacts;
    private final Credentials own = new Credentials(() -> chain(true));
    private final Credentials tables = new Credentials(this::forTables);
    private final Credentials record = new Credentials(this::forRecord);
    private final Once<SdkEc2> ec2 = new Once<>(() -> makeEc2(own));
    private final Once<SdkEc2> routes = new Once<>(() -> makeEc2(tables));
    private final Once<SdkRoute53> route53 = new Once<>(this::makeRoute53);
    private final Once<SdkSts> sts = new Once<>(this::makeSts);

    public SdkClients(ClientSettings settings) {
        this.settings = settings;
        Duration connect =
                settings.callLimit().compareTo(CONNECT_MAX) < 0
                        ? settings.callLimit()
                        : CONNECT_MAX;
        this.http = new ProxiedHttp(connect, longest(settings.callLimit()));
        this.contacts = new Contacts(http::way);
        ProxiedHttpService.useForAll();
    }

    /// The longest wait for data. Each call has its own limit; a look that waits for a late answer has the longest.
    private static Duration longest(Duration callLimit) {
        return callLimit.compareTo(AwsLimits.LONG_LOOK_MAX) < 0
                ? AwsLimits.LONG_LOOK_MAX
                : callLimit;
    }

    @Override
    public Ec2Calls ec2() {
        return ec2.get();
    }

    @Override
    public Ec2Calls routes() {
        return settings.roleArn().isEmpty() ? ec2.get() : routes.get();
    }

    @Override
    public Route53Calls route53() {
        return route53.get();
    }

    @Override
    public void rehearse() {
        var nobody =
                new Credentials(() ->
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create("rehearsal", "rehearsal")));
        try (var server = new WarmUpServer(Math.toIntExact(REHEARSAL_MAX.toMillis()))) {
            // The SDK takes no address together with these.
            Ec2ClientBuilder plain = Ec2Client.builder().fipsEnabled(false).dualstackEnabled(false);
            try (SdkEc2 ec2Here =
                    ec2By(plain, Optional.of(server.address()), nobody, new Contacts(http::way))) {
                rehearse(ec2Here);
            }
        } catch (IOException e) {
            LOG.info(
                    "the warm-up of the AWS calls for a takeover failed: error={}", e.getMessage());
        }
    }

    private void rehearse(SdkEc2 server) {
        var route = new RouteTarget("rtb-0", "192.0.2.1/32", "eni-0");
        var time = new TimeLimit(REHEARSAL_MAX);
        for (int i = 0; i < REHEARSALS; i++) {
            CallTerms terms = CallTerms.within(settings.callLimit());
            ApiResult<Unit> answer =
                    server.prepareReplaceRoute(route, terms)
                            .then(_ -> server.replaceRoute(route, terms));
            if (answer instanceof ApiResult.Failed<Unit>(ApiFault fault)) {
                LOG.info(
                        "the warm-up of the AWS calls for a takeover failed: error={}",
                        fault.text());
                return;
            }
            if (time.spent() || Thread.currentThread().isInterrupted()) {
                return;
            }
        }
    }

    @Override
    public StsCalls sts() {
        return sts.get();
    }

    @Override
    public ApiResult<CredentialsOrigin> credentials(CallTerms terms) {
        return new LimitedCall(own).make("credentials", "", terms, _ -> search());
    }

    @Override
    public boolean isOutOfReach(Duration limit) {
        return contacts.isOneOutOfReach(limit);
    }

    @Override
    public void close() {
        ec2.close();
        routes.close();
        route53.close();
        sts.close();
        tables.close();
        record.close();
        own.close();
        http.close();
    }

    /// This node's own credentials.
    Credentials ownCredentials() {
        return own;
    }

    ProxiedHttp http() {
        return http;
    }

    private SdkEc2 makeEc2(Credentials credentials) {
        return ec2By(Ec2Client.builder(), settings.ec2(), credentials, contacts);
    }

    private SdkEc2 ec2By(
            Ec2ClientBuilder builder,
            Optional<URI> endpoint,
            Credentials credentials,
            Contacts contacted) {
        return new SdkEc2(
                configured(builder, endpoint, credentials, contacted)
                        .region(Region.of(settings.region()))
                        .build(),
                new LimitedCall(credentials),
                new SignedChanges(http, credentials));
    }

    private SdkRoute53 makeRoute53() {
        Credentials rights = settings.identity().route53RoleArn().isEmpty() ? own : record;
        return new SdkRoute53(
                configured(Route53Client.builder(), settings.route53(), rights, contacts)
                        .region(SigningRegion.ofRoute53(settings.region()))
                        .build(),
                new LimitedCall(rights));
    }

    private <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> B configured(
            B builder,
            Optional<URI> endpoint,
            AwsCredentialsProvider credentials,
            ExecutionInterceptor... more) {
        endpoint.ifPresent(builder::endpointOverride);
        return builder.httpClient(http)
                .credentialsProvider(credentials)
                .overrideConfiguration(all -> {
                    all.retryStrategy(AwsRetryStrategy.doNotRetry())
                            .addExecutionInterceptor(new PermitInterceptor());
                    List.of(more).forEach(all::addExecutionInterceptor);
                });
    }

    private SdkSts makeSts() {
        return new SdkSts(stsClient(own), new LimitedCall(own));
    }

    private StsClient stsClient(AwsCredentialsProvider credentials) {
        return configured(StsClient.builder(), settings.sts(), credentials)
                .region(Region.of(settings.region()))
                .build();
    }

    private CredentialChain chain(boolean refreshed) {
        return new CredentialChain(settings, this::stsClient, refreshed);
    }

    private CredentialsOrigin search() {
        try (CredentialChain chain = chain(false)) {
            return chain.search();
        }
    }

    private AwsCredentialsProvider forTables() {
        return assumed(settings.roleArn(), settings.identity().roleExternalId());
    }

    private AwsCredentialsProvider forRecord() {
        return assumed(
                settings.identity().route53RoleArn(), settings.identity().route53RoleExternalId());
    }

    private AwsCredentialsProvider assumed(String arn, String externalId) {
        Roles roles = this::stsClient;
        // Closing the role's provider must not close this node's own credentials.
        AwsCredentialsProvider by = () -> own.resolveCredentials();
        return roles.assumed(by, new Roles.Role(arn, externalId, Roles.SESSION));
    }
}
