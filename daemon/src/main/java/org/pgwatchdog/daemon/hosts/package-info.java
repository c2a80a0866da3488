/// Host names for operators. The daemon, its log and its JSON identify nodes and backends by number. Commands translate
/// their arguments into numbers ([HostList]), and add the hosts to the text that they print ([HostLabels]).
@org.jspecify.annotations.NullMarked
package org.pgwatchdog.daemon.hosts;
