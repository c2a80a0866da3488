/// The virtual IP on AWS: routes, an Elastic IP, a secondary private address, a DNS record (`vip_method` `aws_…`), in
/// addition to the address on this host.
///
/// Decides which calls to make, in which order, how often and until when; how to tell success from failure; and what to
/// report. Knows the calls through `aws.api` only: the SDK is confined to `aws.sdk`, and nothing of it is loaded before
/// a method of this package is prepared or used.
///
/// One class for each resource has its calls and what their answers mean: `RouteTables`, `ElasticIp`, `HostedRecord`, `Eni`,
/// `VpcRanges`. The daemon uses them through a `…Part` for each method, the single steps through `…Steps`, and `doctor` directly.
@NullMarked
package org.pgwatchdog.vip.aws;

import org.jspecify.annotations.NullMarked;
