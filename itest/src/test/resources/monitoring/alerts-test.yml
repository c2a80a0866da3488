# Unit tests of conf/monitoring/alerts.yml, for `promtool test rules`. Three nodes, of which the first leads.
rule_files:
  - alerts.yml
evaluation_interval: 5s
tests:
  - name: a quiet cluster raises nothing
    interval: 5s
    input_series:
      - {series: 'up{job="pgwatchdog", instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_vip_held{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_vip_held{instance="b"}', values: '0x30'}
      - {series: 'pgwatchdog_quorum{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_peer_state_code{instance="a", node="1", host="b"}', values: '7x30'}
      - {series: 'pgwatchdog_peer_suspected{instance="a", node="1", host="b"}', values: '0x30'}
      - {series: 'pgwatchdog_pgpool_up{instance="a", node="1", host="b"}', values: '1x30'}
      - {series: 'pgwatchdog_backend_up{instance="a", backend="1", host="db", port="5432"}', values: '1x30'}
      - {series: 'pgwatchdog_backend_primary{instance="a"}', values: '0x30'}
      - {series: 'pgwatchdog_vip_monitor_ok{instance="a", monitor="address"}', values: '1x30'}
      - {series: 'pgwatchdog_vip_monitor_problem_code{instance="a", monitor="address"}', values: '0x30'}
      - {series: 'pgwatchdog_vip_drift_repairs_total{instance="a", method="address"}', values: '0x30'}
      - {series: 'pgwatchdog_notices_total{instance="a", code="vote_not_stored"}', values: '0x30'}
      - {series: 'pgwatchdog_leaders_seen_total{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_state_dir_writable{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_clock_seconds{instance="a"}', values: '1+5x30'}
    promql_expr_test:
      - {expr: 'count(ALERTS) or vector(0)', eval_time: 2m, exp_samples: [{labels: '{}', value: 0}]}
  - name: no node holds the address
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_vip_held{instance="a"}', values: '1x3 0x20'}
      - {series: 'pgwatchdog_vip_held{instance="b"}', values: '0x30'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogNoLeader", alertstate="firing", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a native holds the address, or Prometheus has lost the port of the leader
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_vip_held{job="pgwatchdog", instance="a"}', values: '1x3 stale'}
      - {series: 'pgwatchdog_vip_held{job="pgwatchdog", instance="b"}', values: '0x30'}
      - {series: 'pgwatchdog_vip_reachable{job="pgwatchdog", instance="b"}', values: '1x30'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogNoLeader"}) or vector(0)', eval_time: 2m, exp_samples: [{labels: '{}', value: 0}]}
  - name: all nodes are dead
    interval: 5s
    input_series:
      - {series: 'up{job="pgwatchdog", instance="a"}', values: '1x3 0x20'}
      - {series: 'pgwatchdog_vip_held{instance="a"}', values: '1x3 stale'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogNoLeader", alertstate="firing", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: two nodes hold the address
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_vip_held{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_vip_held{instance="b"}', values: '0x3 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogTwoHolders", alertstate="firing", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the quorum is lost
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_quorum{instance="a"}', values: '1x3 -1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogNoQuorum", alertstate="firing", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the port of pgpool is closed for everybody, then for one node only
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_vip_reachable{instance="a"}', values: '1x3 0x40'}
      - {series: 'pgwatchdog_vip_reachable{instance="b"}', values: '1x3 0x20 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogVipUnreachable", alertstate="firing", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="PgwatchdogVipUnreachable"})
        eval_time: 150s
        exp_samples: []
  - name: a daemon is killed, its host frozen or unplugged
    interval: 5s
    input_series:
      - {series: 'up{job="pgwatchdog", instance="a"}', values: '1x3 0x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogDown", alertstate="firing", instance="a", job="pgwatchdog", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a node is lost, or has the wrong key
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_peer_state_code{instance="a", node="1", host="b"}', values: '7x3 8x20'}
      - {series: 'pgwatchdog_quorum{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_peer_state_code{instance="b", node="0", host="a"}', values: '7x3 8x20'}
      - {series: 'pgwatchdog_quorum{instance="b"}', values: '1x3 -1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogPeerLost", alertstate="firing", host="b", node="1", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the way of the heartbeats is cut
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_peer_suspected{instance="a", node="1", host="b"}', values: '0x3 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogHeartbeatsMissing", alertstate="firing", host="b", instance="a", node="1", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a pgpool is dead
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_pgpool_up{instance="a", node="1", host="b"}', values: '1x3 0x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogPgpoolDown", alertstate="firing", host="b", node="1", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a database is down
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_backend_up{instance="a", backend="1", host="db", port="5432"}', values: '1x3 0x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogBackendDown", alertstate="firing", backend="1", host="db", port="5432", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a standby cannot follow
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_backend_trouble{instance="a", backend="1", host="db", port="5432"}', values: '0x3 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogBackendTrouble", alertstate="firing", backend="1", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the route was changed, or the API does not answer
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_vip_monitor_ok{instance="a", monitor="route rtb-1"}', values: '1x3 0x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogVipDisturbed", alertstate="firing", instance="a", monitor="route rtb-1", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the route was changed and put back within a second
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_vip_drift_repairs_total{instance="a", method="aws_route_table"}', values: '0x3 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogVipRepaired", alertstate="firing", method="aws_route_table", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the disk of state_dir is full
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_notices_total{instance="a", code="vote_not_stored"}', values: '0x3 2x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogVotesNotStored", alertstate="firing", instance="a", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the disk of state_dir is full, and nobody votes
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_state_dir_writable{instance="a"}', values: '1x3 0x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogVotesNotStored", alertstate="firing", instance="a", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a node has started with its last good configuration
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_configuration_invalid{instance="a"}', values: '0x3 1x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PgwatchdogConfigurationInvalid", alertstate="firing", instance="a", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a site is behind
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_site_ready{instance="a", site="west"}', values: '1x3 0x30'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PgwatchdogSiteNotReady", alertstate="firing", site="west", severity="warning"})
        eval_time: 100s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a former member has accepted writes
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_former_member_wrote{instance="a"}', values: '0x3 1x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PgwatchdogFormerMemberWrote", alertstate="firing", instance="a", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: the witness store is away
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_witness_ready{instance="a"}', values: '1x3 0x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogWitnessAway", alertstate="firing", instance="a", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: one of two nodes is alone and behind
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_witness_behind{instance="a"}', values: '0x3 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogBehind", alertstate="firing", instance="a", severity="critical"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: nobody ended a pause
    interval: 1m
    input_series:
      - {series: 'pgwatchdog_paused{instance="a"}', values: '0x3 1x70'}
      - {series: 'pgwatchdog_paused{instance="b"}', values: '0x3 1x70'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PgwatchdogPaused", alertstate="firing", severity="warning"}) or vector(0)
        eval_time: 60m
        exp_samples: [{labels: '{}', value: 0}]
      - expr: count(ALERTS{alertname="PgwatchdogPaused", alertstate="firing", severity="warning"})
        eval_time: 65m
        exp_samples: [{labels: '{}', value: 1}]
  - name: a clock is off
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_clock_seconds{instance="a"}', values: '1+5x30'}
      - {series: 'pgwatchdog_clock_seconds{instance="b"}', values: '-60+5x30'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PgwatchdogClockOff", alertstate="firing", instance="b", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a node starts again with the wrong key
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_quorum{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_role{instance="a", role="down"}', values: '0x30'}
      - {series: 'pgwatchdog_quorum{instance="b"}', values: '1x3 -1x20'}
      - {series: 'pgwatchdog_role{instance="b", role="down"}', values: '0x3 1x20'}
    promql_expr_test: # Within 30 s of the trouble, which begins after 20 s.
      - expr: count(ALERTS{alertname="PgwatchdogNotJoined", alertstate="firing", instance="b", severity="warning"})
        eval_time: 50s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a failover is not possible for more than a minute
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_quorum{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_failover_ready{instance="a"}', values: '1x3 0x26'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogFailoverNotReady", alertstate="firing"})', eval_time: 70s, exp_samples: []}
      - expr: count(ALERTS{alertname="PgwatchdogFailoverNotReady", alertstate="firing", severity="warning"})
        eval_time: 90s
        exp_samples: [{labels: '{}', value: 1}]
  - name: only a node without a quorum predicts that a failover is not possible
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_quorum{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_failover_ready{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_quorum{instance="b"}', values: '-1x30'}
      - {series: 'pgwatchdog_failover_ready{instance="b"}', values: '0x30'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogFailoverNotReady"})', eval_time: 2m, exp_samples: []}
  - name: a setting waits for a restart for more than five minutes
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_failover_warning{instance="a", backend="1", host="db", port="5432", code="pending-restart"}', values: '1x80'}
      - {series: 'pgwatchdog_failover_warning{instance="b", backend="1", host="db", port="5432", code="pending-restart"}', values: '1x80'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogFailoverWarning", alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - expr: count(ALERTS{alertname="PgwatchdogFailoverWarning", alertstate="firing", backend="1", code="pending-restart", severity="warning"})
        eval_time: 6m
        exp_samples: [{labels: '{}', value: 1}]
  - name: a parameter differs for more than five minutes
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_failover_warning{instance="a", backend="1", host="db", port="5432", code="settings-differ"}', values: '1x80'}
      - {series: 'pgwatchdog_configuration_difference{instance="a", backend="1", host="db", port="5432", code="settings-differ", name="timezone"}', values: '1x80'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogFailoverWarning"})', eval_time: 6m, exp_samples: []}
      - expr: count(ALERTS{alertname="PgwatchdogConfigurationDiffers", alertstate="firing", backend="1", name="timezone", severity="warning"})
        eval_time: 6m
        exp_samples: [{labels: '{}', value: 1}]
  - name: first one node and then all nodes find that clients are not served
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_clients_served{instance="a"}', values: '0x30'}
      - {series: 'pgwatchdog_clients_served{instance="b"}', values: '1x11 0x18'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogClientsNotServed"})', eval_time: 50s, exp_samples: []}
      - expr: count(ALERTS{alertname="PgwatchdogClientsNotServed", alertstate="firing", severity="critical"})
        eval_time: 90s
        exp_samples: [{labels: '{}', value: 1}]
  - name: first one node and then all nodes find that the primary address serves no client
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_primary_address_outage{instance="a"}', values: '1x30'}
      - {series: 'pgwatchdog_primary_address_outage{instance="b"}', values: '0x11 1x18'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="PgwatchdogPrimaryAddressNotServed"})', eval_time: 50s, exp_samples: []}
      - expr: count(ALERTS{alertname="PgwatchdogPrimaryAddressNotServed", alertstate="firing", severity="critical"})
        eval_time: 90s
        exp_samples: [{labels: '{}', value: 1}]
  - name: a clone of a host tries to join
    interval: 5s
    input_series:
      - {series: 'pgwatchdog_peer_duplicate{instance="a", node="1", host="b", address="192.0.2.14"}', values: '1x30'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="PgwatchdogDuplicateNode", alertstate="firing", address="192.0.2.14"})
        eval_time: 30s
        exp_samples: [{labels: '{}', value: 1}]
