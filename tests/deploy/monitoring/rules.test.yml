# What fires each alert, and what does not: `promtool test rules tests/deploy/monitoring/rules.test.yml`.
rule_files: [../../../docker/monitoring/rules/meerkat.yml, ../../../docker/monitoring/rules/host.yml]
evaluation_interval: 1m

tests:
  - name: a node that does not answer for a minute
    interval: 1m
    input_series:
      - { series: 'up{job="meerkat",instance="meerkat-1:9100"}', values: "1 1 1 0 0 0" }
      - { series: 'up{job="chat-meerkat",instance="meerkat-2:9100"}', values: "1 1 1 0 1 1" }
      - { series: 'up{job="node",instance="node-exporter:9100"}', values: "0 0 0 0 0 0" }
    alert_rule_test:
      - { eval_time: 3m, alertname: InstanceDown }
      - eval_time: 5m
        alertname: InstanceDown
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat, instance: "meerkat-1:9100" }
            exp_annotations:
              summary: "meerkat-1:9100 is unreachable"
              runbook_url: docs/operate/runbooks.md#instancedown

  - name: no majority for a minute, in one of two clusters; a node that does not come back
    interval: 1m
    input_series:
      - { series: 'meerkat_cluster_quorum{job="meerkat",instance="meerkat-1:9100"}', values: "1 1 0x20" }
      - { series: 'meerkat_cluster_quorum{job="meerkat",instance="meerkat-2:9100"}', values: "1 1 1x20" }
      - { series: 'meerkat_cluster_quorum{job="meerkat",namespace="other"}', values: "1 0 1x20" }
      - { series: 'meerkat_cluster_nodes{job="meerkat"}', values: "3x30" }
      - { series: 'meerkat_cluster_nodes_up{job="meerkat"}', values: "3 3 2x30" }
    alert_rule_test:
      - { eval_time: 2m, alertname: QuorumLost }
      - eval_time: 4m
        alertname: QuorumLost
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat }
            exp_annotations:
              summary: "meerkat: some nodes have lost quorum and refuse logins"
              runbook_url: docs/operate/runbooks.md#quorumlost
      - { eval_time: 11m, alertname: NodeMissing }
      - eval_time: 13m
        alertname: NodeMissing
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: 1 nodes of the cluster have been down for ten minutes"
              runbook_url: docs/operate/runbooks.md#nodemissing

  - name: a node that stays out of service, one that returns, and a clock that is behind
    interval: 1m
    input_series:
      - { series: 'meerkat_cluster_out_of_service{instance="a"}', values: "0 1x10" }
      - { series: 'meerkat_cluster_out_of_service{instance="b"}', values: "0 1 0x10" }
      - { series: 'meerkat_cluster_clock_offset_seconds{instance="a"}', values: "0.5x10" }
      - { series: 'meerkat_cluster_clock_offset_seconds{instance="b"}', values: "-90x10" }
    alert_rule_test:
      - eval_time: 3m
        alertname: NodeOutOfService
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "a refuses clients because of its links, its lag or its database"
              runbook_url: docs/operate/runbooks.md#nodeoutofservice
      - eval_time: 6m
        alertname: ClockOffset
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations:
              summary: "The clock of b differs from the other nodes' by 1m 30s"
              runbook_url: docs/operate/runbooks.md#clockoffset

  - name: replicas that stall, lag, fetch a copy, and recover at once; lag has an alert only without another cause
    interval: 1m
    input_series:
      - { series: 'meerkat_replica_stalled{instance="a"}', values: "0 0 1x40" }
      - { series: 'meerkat_replica_lag_entries{instance="a"}', values: "5000x40" }
      - { series: 'meerkat_replica_stalled{instance="b"}', values: "0x40" }
      - { series: 'meerkat_replica_copying{instance="b"}', values: "0x40" }
      - { series: 'meerkat_replica_lag_entries{instance="b"}', values: "0 0 5000x40" }
      - { series: 'meerkat_replica_copying{instance="c"}', values: "1x40" }
      - { series: 'meerkat_replica_lag_entries{instance="c"}', values: "5000x40" }
      - { series: 'meerkat_replica_stalled{instance="d"}', values: "0 0 1 0x40" }
      - { series: 'meerkat_replica_lag_entries{instance="d"}', values: "0 0 5000 20x40" }
    alert_rule_test:
      - { eval_time: 2m, alertname: ReplicaStalled }
      - eval_time: 3m
        alertname: ReplicaStalled
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: "a cannot apply writes to its copy of the database"
              runbook_url: docs/operate/runbooks.md#replicastalled
      - { eval_time: 6m, alertname: ReplicaLag }
      - eval_time: 8m
        alertname: ReplicaLag
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations:
              summary: "the database of b is 5000 log entries behind"
              runbook_url: docs/operate/runbooks.md#replicalag
      - { eval_time: 29m, alertname: ReplicaCopySlow }
      - eval_time: 31m
        alertname: ReplicaCopySlow
        exp_alerts:
          - exp_labels: { severity: warning, instance: c }
            exp_annotations:
              summary: "c has been fetching a copy of the database for half an hour"
              runbook_url: docs/operate/runbooks.md#replicacopyslow

  - name: all nodes report a differing copy, which gives one alert until it is repaired
    interval: 1m
    input_series:
      - { series: 'meerkat_replica_differing_copies{job="meerkat",instance="a"}', values: "0 0 1 1 1 0" }
      - { series: 'meerkat_replica_differing_copies{job="meerkat",instance="b"}', values: "0 0 1 1 1 0" }
    alert_rule_test:
      - { eval_time: 1m, alertname: ReplicasDiffer }
      - eval_time: 4m
        alertname: ReplicasDiffer
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat }
            exp_annotations:
              summary: "meerkat: the nodes' copies of the database differ"
              runbook_url: docs/operate/runbooks.md#replicasdiffer
      - { eval_time: 5m, alertname: ReplicasDiffer }

  - name: a server shares its database with one outside its cluster
    interval: 1m
    input_series:
      - { series: 'meerkat_database_unclustered_servers{job="meerkat",instance="a"}', values: "0 1x8" }
    alert_rule_test:
      - { eval_time: 5m, alertname: UnclusteredServers }
      - eval_time: 7m
        alertname: UnclusteredServers
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat, instance: a }
            exp_annotations:
              summary: "a shares its database and a domain with a server outside its cluster"
              runbook_url: docs/operate/runbooks.md#unclusteredservers

  - name: certificates with 13 and 15 days left, on a node that reports no lifetime; time starts in 1970
    interval: 1m
    input_series:
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="a",certificate="a.crt"}', values: "1123200x5" }
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="a",certificate="b.crt"}', values: "1296000x5" }
    alert_rule_test:
      - eval_time: 1m
        alertname: CertificateExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, certificate: a.crt }
            exp_annotations:
              summary: "a.crt on a expires in 12d 23h 59m 0s"
              runbook_url: docs/operate/runbooks.md#certificateexpiressoon

  - name: certificates alert in the last sixth of their lifetime, and not before the last 30 days
    interval: 1m
    input_series:
      # Six days, with two days left (renewal is due) and with twelve hours left.
      - { series: 'meerkat_certificate_lifetime_seconds{instance="a",certificate="short"}', values: "518400x5" }
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="a",certificate="short"}', values: "172800x5" }
      - { series: 'meerkat_certificate_lifetime_seconds{instance="b",certificate="short"}', values: "518400x5" }
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="b",certificate="short"}', values: "43200x5" }
      # 90 days, with 16 and with 14.5 days left.
      - { series: 'meerkat_certificate_lifetime_seconds{instance="a",certificate="usual"}', values: "7776000x5" }
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="a",certificate="usual"}', values: "1382400x5" }
      - { series: 'meerkat_certificate_lifetime_seconds{instance="b",certificate="usual"}', values: "7776000x5" }
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="b",certificate="usual"}', values: "1252800x5" }
      # Ten years, with 31 days left.
      - { series: 'meerkat_certificate_lifetime_seconds{instance="a",certificate="long"}', values: "315360000x5" }
      - { series: 'meerkat_certificate_expiry_timestamp_seconds{instance="a",certificate="long"}', values: "2678400x5" }
    alert_rule_test:
      - eval_time: 1m
        alertname: CertificateExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: b, certificate: short }
            exp_annotations:
              summary: "short on b expires in 11h 59m 0s"
              runbook_url: docs/operate/runbooks.md#certificateexpiressoon
          - exp_labels: { severity: warning, instance: b, certificate: usual }
            exp_annotations:
              summary: "usual on b expires in 14d 11h 59m 0s"
              runbook_url: docs/operate/runbooks.md#certificateexpiressoon

  - name: what expires alerts from the time that the server reports, and not once it is gone
    interval: 1m
    input_series:
      - { series: 'meerkat_expiry_timestamp_seconds{instance="a",kind="ca",name="cluster.ca"}', values: "7200x9" }
      - { series: 'meerkat_expiry_warning_timestamp_seconds{instance="a",kind="ca",name="cluster.ca"}', values: "120x9" }
      - { series: 'meerkat_expiry_timestamp_seconds{instance="a",kind="token",name="crm"}', values: "7200 7200 stale" }
      - { series: 'meerkat_expiry_warning_timestamp_seconds{instance="a",kind="token",name="crm"}', values: "120 120 stale" }
    alert_rule_test:
      - { eval_time: 1m, alertname: ExpiresSoon }
      - { eval_time: 3m, alertname: RevocationListExpiresSoon }
      - eval_time: 3m
        alertname: ExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, kind: ca, name: cluster.ca }
            exp_annotations:
              summary: "cluster.ca (ca) on a expires in 1h 57m 0s"
              runbook_url: docs/operate/runbooks.md#expiressoon

  - name: an overdue revocation list is critical on its last day; a short-lived one that is renewed in time does not alert
    interval: 1m
    input_series:
      - { series: 'meerkat_expiry_timestamp_seconds{instance="a",kind="revocation_list",name="monthly"}', values: "86520x9" }
      - { series: 'meerkat_expiry_warning_timestamp_seconds{instance="a",kind="revocation_list",name="monthly"}', values: "0x9" }
      - { series: 'meerkat_expiry_timestamp_seconds{instance="a",kind="revocation_list",name="daily"}', values: "28800x9" }
      - { series: 'meerkat_expiry_warning_timestamp_seconds{instance="a",kind="revocation_list",name="daily"}', values: "14400x9" }
    alert_rule_test:
      - { eval_time: 1m, alertname: ExpiresSoon }
      - eval_time: 1m
        alertname: RevocationListExpiresSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, kind: revocation_list, name: monthly }
            exp_annotations:
              summary: "monthly on a expires in 1d 0h 1m 0s"
              runbook_url: docs/operate/runbooks.md#revocationlistexpiressoon
      - eval_time: 3m
        alertname: RevocationListExpiresSoon
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, kind: revocation_list, name: monthly }
            exp_annotations:
              summary: "monthly on a expires in 23h 59m 0s"
              runbook_url: docs/operate/runbooks.md#revocationlistexpiressoon

  - name: a refresh that fails for half an hour alerts; one that a retry fixes does not
    interval: 1m
    input_series:
      - { series: 'meerkat_refresh_failing{instance="a",kind="directory",name="example.com"}', values: "0 1x40" }
      - { series: 'meerkat_refresh_failing{instance="a",kind="issuer",name="auth.oidc.issuer"}', values: "0 1x14 0x25" }
    alert_rule_test:
      - { eval_time: 30m, alertname: RefreshFailing }
      - eval_time: 32m
        alertname: RefreshFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, kind: directory, name: example.com }
            exp_annotations:
              summary: "a has failed to refresh example.com (directory) for half an hour"
              runbook_url: docs/operate/runbooks.md#refreshfailing

  - name: an authentication backend alerts while logins keep failing, but not after one failure on an idle server
    interval: 1m
    input_series:
      - { series: 'meerkat_refresh_failing{instance="a",kind="authentication",name="auth.ldap"}', values: "0 1x14" }
      - { series: 'meerkat_logins_total{instance="a",mechanism="PLAIN",result="temporary-auth-failure"}', values: "0+1x15" }
      - { series: 'meerkat_refresh_failing{instance="b",kind="authentication",name="auth.ldap"}', values: "0 1x14" }
      - { series: 'meerkat_logins_total{instance="b",mechanism="PLAIN",result="temporary-auth-failure"}', values: "0 1x14" }
    alert_rule_test:
      - { eval_time: 5m, alertname: AuthenticationUnavailable }
      - eval_time: 6m
        alertname: AuthenticationUnavailable
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, kind: authentication, name: auth.ldap }
            exp_annotations:
              summary: "a refuses logins, because the backend in auth.ldap is unavailable"
              runbook_url: docs/operate/runbooks.md#authenticationunavailable

  - name: a daily backup alerts if it fails for an hour or is two days old, but not if none is scheduled
    interval: 1m
    input_series:
      - { series: 'meerkat_backup_failures{instance="failing"}', values: "0x2900 1x70" }
      - { series: 'meerkat_backup_failures{instance="retried"}', values: "0x2900 1x30 0x39" }
      - { series: 'meerkat_backup_timestamp_seconds{instance="hanging",kind="daily"}', values: "1x2970" }
      - { series: 'meerkat_backup_timestamp_seconds{instance="unscheduled",kind="daily"}', values: "0x2970" }
      - { series: 'meerkat_backup_timestamp_seconds{instance="unscheduled",kind="manual"}', values: "1x2970" }
    alert_rule_test:
      - { eval_time: 48h30m, alertname: BackupFailing }
      - eval_time: 49h25m
        alertname: BackupFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: failing }
            exp_annotations:
              summary: "failing fails to take its daily backup"
              runbook_url: docs/operate/runbooks.md#backupfailing
          - exp_labels: { severity: warning, instance: hanging }
            exp_annotations:
              summary: "hanging fails to take its daily backup"
              runbook_url: docs/operate/runbooks.md#backupfailing

  - name: a WAL backlog alerts if it lasts, but not during a short backup
    interval: 1m
    input_series:
      - { series: 'meerkat_sqlite_wal_backlog_bytes{instance="a"}', values: "0 314572800x20" }
      - { series: 'meerkat_sqlite_wal_backlog_bytes{instance="b"}', values: "0 314572800x9 0x10" }
    alert_rule_test:
      - { eval_time: 15m, alertname: CheckpointBlocked }
      - eval_time: 17m
        alertname: CheckpointBlocked
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "a: an open read transaction keeps 300MiB in SQLite's WAL"
              runbook_url: docs/operate/runbooks.md#checkpointblocked

  - name: ACME orders that fail for an hour alert once per cluster; a failure that a retry fixes does not
    interval: 1m
    input_series:
      - { series: 'meerkat_acme_failures{job="meerkat",instance="a"}', values: "0 1x9 2x19 3x40" }
      - { series: 'meerkat_acme_failures{job="meerkat",instance="b"}', values: "0x70" }
      - { series: 'meerkat_acme_failures{job="other-meerkat",instance="c"}', values: "0 1x9 0x60" }
    alert_rule_test:
      - { eval_time: 59m, alertname: AcmeOrdersFailing }
      - eval_time: 62m
        alertname: AcmeOrdersFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: ACME certificate orders have failed for an hour (3 in a row)"
              runbook_url: docs/operate/runbooks.md#acmeordersfailing

  - name: a bound of the server bites for five minutes; one of a client is no alert; files run out
    interval: 1m
    input_series:
      - { series: 'meerkat_refusals_total{job="meerkat",instance="a",bound="connections"}', values: "0 0 1+1x20" }
      - { series: 'meerkat_refusals_total{job="meerkat",instance="a",bound="stanza_bytes"}', values: "0 0 1+1x20" }
      - { series: 'meerkat_refusals_total{job="meerkat",instance="b",bound="open_files"}', values: "0 0 1+1x20" }
      - { series: 'process_open_fds{job="meerkat",instance="a"}', values: "81x20" }
      - { series: 'process_max_fds{job="meerkat",instance="a"}', values: "100x20" }
      - { series: 'process_open_fds{job="prometheus",instance="b"}', values: "90x20" }
      - { series: 'process_max_fds{job="prometheus",instance="b"}', values: "100x20" }
    alert_rule_test:
      - eval_time: 8m
        alertname: CapacityReached
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat, instance: a, bound: connections }
            exp_annotations:
              summary: "a refuses clients: connections is reached"
              runbook_url: docs/operate/runbooks.md#capacityreached
          - exp_labels: { severity: critical, job: meerkat, instance: b, bound: open_files }
            exp_annotations:
              summary: "b refuses clients: open_files is reached"
              runbook_url: docs/operate/runbooks.md#capacityreached
      - eval_time: 8m
        alertname: OpenFilesHigh
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat, instance: a }
            exp_annotations:
              summary: "a has 81% of its open-file limit in use"
              runbook_url: docs/operate/runbooks.md#openfileshigh

  - name: lasting memory pressure and an overload between two scrapes both alert
    interval: 1m
    input_series:
      - { series: 'meerkat_overload_stage{job="meerkat",instance="a"}', values: "0 0 1x20" }
      - { series: 'meerkat_overload_stage{job="meerkat",instance="b"}', values: "0x22" }
      - { series: 'meerkat_overload_shed_total{job="meerkat",instance="b",action="slow_reader"}', values: "0 0 40x20" }
      - { series: 'meerkat_overload_stage{job="meerkat",instance="c"}', values: "0x22" }
      - { series: 'meerkat_overload_shed_total{job="meerkat",instance="c",action="slow_reader"}', values: "7x22" }
    alert_rule_test:
      - eval_time: 5m
        alertname: MemoryPressure
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat, instance: a }
            exp_annotations:
              summary: "a sheds load to stay within its memory budget"
              runbook_url: docs/operate/runbooks.md#memorypressure
          - exp_labels: { severity: warning, job: meerkat, instance: b }
            exp_annotations:
              summary: "b sheds load to stay within its memory budget"
              runbook_url: docs/operate/runbooks.md#memorypressure
      - eval_time: 20m
        alertname: MemoryPressure
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat, instance: a }
            exp_annotations:
              summary: "a sheds load to stay within its memory budget"
              runbook_url: docs/operate/runbooks.md#memorypressure

  - name: a full disk is told at once, a database that was away for a moment is not
    interval: 1m
    input_series:
      - { series: 'meerkat_store_failures_total{job="meerkat",instance="a",kind="full"}', values: "0 0 3x20" }
      - { series: 'meerkat_store_failures_total{job="meerkat",instance="b",kind="unavailable"}', values: "0 0 3x20" }
      - { series: 'meerkat_store_failures_total{job="meerkat",instance="c",kind="unavailable"}', values: "0x9 3+3x20" }
      - { series: 'meerkat_store_failures_total{job="meerkat",instance="c",kind="conflict"}', values: "0+3x20" }
    alert_rule_test:
      - eval_time: 3m
        alertname: DatabaseInsertFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat, instance: a, kind: full }
            exp_annotations: &full
              summary: "a cannot use its database (full): senders get temporary errors"
              runbook_url: docs/operate/runbooks.md#databaseinsertfailed
      - { eval_time: 9m, alertname: DatabaseInsertFailed }
      - eval_time: 13m
        alertname: DatabaseInsertFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat, instance: c, kind: unavailable }
            exp_annotations:
              summary: "c cannot use its database (unavailable): senders get temporary errors"
              runbook_url: docs/operate/runbooks.md#databaseinsertfailed

  - name: Kafka does not take events
    interval: 1m
    input_series:
      - { series: 'meerkat_outbox_age_seconds{job="meerkat",instance="a"}', values: "0 0 30 90 150 210" }
      - { series: 'meerkat_outbox_full{job="meerkat",instance="a"}', values: "0 0 0 0 0 1" }
      - { series: 'meerkat_outbox_dropped_total{job="meerkat",instance="a"}', values: "0 0 0 0 0 0 40 40" }
    alert_rule_test:
      - { eval_time: 3m, alertname: OutboxLag }
      - eval_time: 4m
        alertname: OutboxLag
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: events have waited for Kafka or a webhook for 2m 30s"
              runbook_url: docs/operate/runbooks.md#outboxlag
      - { eval_time: 4m, alertname: OutboxFull }
      - eval_time: 5m
        alertname: OutboxFull
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat }
            exp_annotations:
              summary: "meerkat: the outbox is full; events are dropped, or senders get temporary errors"
              runbook_url: docs/operate/runbooks.md#outboxfull
      - { eval_time: 5m, alertname: EventsDropped }
      - eval_time: 7m
        alertname: EventsDropped
        exp_alerts:
          - exp_labels: { severity: critical, job: meerkat }
            exp_annotations:
              summary: "meerkat: 40 events were dropped"
              runbook_url: docs/operate/runbooks.md#eventsdropped

  - name: a key for push that has ended
    interval: 1m
    input_series:
      - { series: 'meerkat_push_wake_ups_total{job="meerkat",instance="a",result="refused"}', values: "0+1x10 20+10x10" }
    alert_rule_test:
      - { eval_time: 10m, alertname: PushRefused }
      - eval_time: 15m
        alertname: PushRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: push services reject notifications"
              runbook_url: docs/operate/runbooks.md#pushrefused

  - name: a firewall before all push services, a wrong APNs setting, and one dead endpoint among many
    interval: 1m
    input_series:
      - { series: 'meerkat_push_wake_ups_total{job="meerkat",instance="a",result="failed"}', values: "0+1x40" }
      - { series: 'meerkat_push_wake_ups_total{job="meerkat",instance="a",result="sent"}', values: "0x40" }
      - { series: 'meerkat_push_failing_vendors{job="meerkat-apns",instance="a"}', values: "0x10 1x30" }
      - { series: 'meerkat_push_wake_ups_total{job="meerkat-busy",instance="a",result="failed"}', values: "0+1x40" }
      - { series: 'meerkat_push_wake_ups_total{job="meerkat-busy",instance="a",result="sent"}', values: "0+9x40" }
    alert_rule_test:
      - { eval_time: 15m, alertname: PushFailing }
      - eval_time: 30m
        alertname: PushFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: push notifications are failing"
              runbook_url: docs/operate/runbooks.md#pushfailing
          - exp_labels: { severity: warning, job: meerkat-apns }
            exp_annotations:
              summary: "meerkat-apns: push notifications are failing"
              runbook_url: docs/operate/runbooks.md#pushfailing

  - name: a web server takes port 80
    interval: 1m
    input_series:
      - { series: 'meerkat_unbound_listeners{job="meerkat",instance="a"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: ChallengePortTaken }
      - eval_time: 20m
        alertname: ChallengePortTaken
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat, instance: a }
            exp_annotations:
              summary: "a: another program has the port for ACME challenges"
              runbook_url: docs/operate/runbooks.md#challengeporttaken

  - name: a disk that fills up, and is mounted twice
    interval: 1m
    input_series:
      - { series: 'node_filesystem_avail_bytes{instance="a",device="/dev/vda",mountpoint="/",fstype="ext4"}', values: "9x20" }
      - { series: 'node_filesystem_size_bytes{instance="a",device="/dev/vda",mountpoint="/",fstype="ext4"}', values: "100x20" }
      - { series: 'node_filesystem_avail_bytes{instance="a",device="/dev/vda",mountpoint="/b",fstype="ext4"}', values: "9x20" }
      - { series: 'node_filesystem_size_bytes{instance="a",device="/dev/vda",mountpoint="/b",fstype="ext4"}', values: "100x20" }
    alert_rule_test:
      - eval_time: 5m
        alertname: DiskSpaceLow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, device: /dev/vda }
            exp_annotations:
              summary: "/dev/vda of a has 9% left"
              runbook_url: docs/operate/runbooks.md#diskspacelow
