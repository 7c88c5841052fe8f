# Alerts for Meerkat. `critical` should page an operator; `warning` can wait for working hours. Each alert has a runbook in
# docs/operate/runbooks.md. The scrape job's name must contain "meerkat". Each job and namespace is a separate cluster.
groups:
  - name: meerkat-traffic
    rules:
      - record: job:meerkat_messages:rate15m
        expr: sum by (namespace, job) (rate(meerkat_stanzas_received_total{kind="message"}[15m]))
      - record: job:meerkat_registrations:increase3h
        expr: sum by (namespace, job) (increase(meerkat_accounts_created_total[3h]))

      # Compare with the same time both yesterday and last week, so that nights and weekends trigger no alert.
      - alert: MessagesFew
        expr: >-
          job:meerkat_messages:rate15m < 0.2 * (job:meerkat_messages:rate15m offset 1d > 0.1)
          unless job:meerkat_messages:rate15m >= 0.2 * job:meerkat_messages:rate15m offset 1w
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} messages per second, less than a fifth of the usual rate"
          runbook_url: docs/operate/runbooks.md#messagesfew
      - alert: RegistrationsFew
        expr: >-
          job:meerkat_registrations:increase3h < 0.2 * (job:meerkat_registrations:increase3h offset 1d > 10)
          unless job:meerkat_registrations:increase3h >= 0.2 * job:meerkat_registrations:increase3h offset 1w
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} accounts created in three hours, less than a fifth of the usual number"
          runbook_url: docs/operate/runbooks.md#registrationsfew

  - name: meerkat-servers
    rules:
      - alert: InstanceDown
        expr: up{job=~".*meerkat.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          runbook_url: docs/operate/runbooks.md#instancedown
      - alert: QuorumLost
        expr: min by (namespace, job) (meerkat_cluster_quorum) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: some nodes have lost quorum and refuse logins"
          runbook_url: docs/operate/runbooks.md#quorumlost
      - alert: NodeMissing
        expr: max by (namespace, job) (meerkat_cluster_nodes - meerkat_cluster_nodes_up) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} nodes of the cluster have been down for ten minutes"
          runbook_url: docs/operate/runbooks.md#nodemissing
      - alert: NodeOutOfService
        expr: meerkat_cluster_out_of_service == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses clients because of its links, its lag or its database"
          runbook_url: docs/operate/runbooks.md#nodeoutofservice
      - alert: ClockOffset
        expr: abs(meerkat_cluster_clock_offset_seconds) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the other nodes' by {{ $value | humanizeDuration }}"
          runbook_url: docs/operate/runbooks.md#clockoffset
      # ACME clients renew when a third of the lifetime is left, so a sixth means that renewals have failed for a while: 15 days of
      # 90, one day of six. The limit is 30 days at most, and 14 days for nodes that do not report the lifetime.
      - alert: CertificateExpiresSoon
        expr: >-
          meerkat_certificate_expiry_timestamp_seconds - time() < clamp_max(meerkat_certificate_lifetime_seconds / 6, 30 * 86400)
          or (meerkat_certificate_expiry_timestamp_seconds - time() < 14 * 86400 unless meerkat_certificate_lifetime_seconds)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.certificate }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook_url: docs/operate/runbooks.md#certificateexpiressoon
      # The server computes when a renewal is overdue, from the kind and the lifetime.
      - alert: ExpiresSoon
        expr: >-
          meerkat_expiry_timestamp_seconds{kind!="revocation_list"} - time()
          and meerkat_expiry_warning_timestamp_seconds <= time()
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.name }} ({{ $labels.kind }}) on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook_url: docs/operate/runbooks.md#expiressoon
      # An expired list refuses every certificate of its CA, and a short-lived one gives only hours of notice.
      - alert: RevocationListExpiresSoon
        expr: >-
          meerkat_expiry_timestamp_seconds{kind="revocation_list"} - time() > 86400
          and meerkat_expiry_warning_timestamp_seconds <= time()
        labels: { severity: warning }
        annotations: &list
          summary: "{{ $labels.name }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook_url: docs/operate/runbooks.md#revocationlistexpiressoon
      - alert: RevocationListExpiresSoon
        expr: >-
          meerkat_expiry_timestamp_seconds{kind="revocation_list"} - time() <= 86400
          and meerkat_expiry_warning_timestamp_seconds <= time()
        labels: { severity: critical }
        annotations: *list
      - alert: RefreshFailing
        expr: meerkat_refresh_failing == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has failed to refresh {{ $labels.name }} ({{ $labels.kind }}) for half an hour"
          runbook_url: docs/operate/runbooks.md#refreshfailing
      # The gauge outlasts a single failure on an idle server, so logins must keep failing too.
      - alert: AuthenticationUnavailable
        expr: >-
          meerkat_refresh_failing{kind="authentication"} == 1
          and on (namespace, job, instance) increase(meerkat_logins_total{result="temporary-auth-failure"}[5m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses logins, because the backend in {{ $labels.name }} is unavailable"
          runbook_url: docs/operate/runbooks.md#authenticationunavailable
      # A single failure is often a transient error at the CA, and the next attempt succeeds.
      - alert: AcmeOrdersFailing
        expr: max by (namespace, job) (meerkat_acme_failures) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: ACME certificate orders have failed for an hour ({{ $value }} in a row)"
          runbook_url: docs/operate/runbooks.md#acmeordersfailing
      - alert: ChallengePortTaken
        expr: meerkat_unbound_listeners > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: another program has the port for ACME challenges"
          runbook_url: docs/operate/runbooks.md#challengeporttaken
      # Server-wide limits only: a public server reaches per-client limits every day.
      - alert: CapacityReached
        expr: >-
          sum by (namespace, job, instance, bound) (increase(meerkat_refusals_total{
          bound=~"connections|max_connections|memory_bytes|open_files|hashing_queue|waiting_writes|waiting_bytes"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses clients: {{ $labels.bound }} is reached"
          runbook_url: docs/operate/runbooks.md#capacityreached
      # An overload can begin and end between two scrapes, so the counter is checked too.
      - alert: MemoryPressure
        expr: >-
          max by (namespace, job, instance) (meerkat_overload_stage) > 0
          or sum by (namespace, job, instance) (increase(meerkat_overload_shed_total[10m])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} sheds load to stay within its memory budget"
          runbook_url: docs/operate/runbooks.md#memorypressure
      - alert: OpenFilesHigh
        expr: process_open_fds{job=~".*meerkat.*"} / process_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its open-file limit in use"
          runbook_url: docs/operate/runbooks.md#openfileshigh

  - name: meerkat-stores
    rules:
      # A full disk or a corrupt database needs an operator at once. An unavailable database may only be restarting.
      - alert: DatabaseInsertFailed
        expr: >-
          sum by (namespace, job, instance, kind)
          (increase(meerkat_store_failures_total{kind=~"full|damaged"}[5m])) > 0
        labels: { severity: critical }
        annotations: &failed
          summary: "{{ $labels.instance }} cannot use its database ({{ $labels.kind }}): senders get temporary errors"
          runbook_url: docs/operate/runbooks.md#databaseinsertfailed
      - alert: DatabaseInsertFailed
        expr: >-
          sum by (namespace, job, instance, kind)
          (increase(meerkat_store_failures_total{kind="unavailable"}[2m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations: *failed
      # Commits wait for a checkpoint at 64 MiB, so only a reader lets the backlog grow further.
      - alert: CheckpointBlocked
        expr: meerkat_sqlite_wal_backlog_bytes > 128 * 1024 * 1024
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: an open read transaction keeps {{ $value | humanize1024 }}B in SQLite's WAL"
          runbook_url: docs/operate/runbooks.md#checkpointblocked
      # Only the nodes of a cluster on SQLite have the replica metrics.
      - alert: ReplicaStalled
        expr: meerkat_replica_stalled == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot apply writes to its copy of the database"
          runbook_url: docs/operate/runbooks.md#replicastalled
      - alert: ReplicaLag
        expr: meerkat_replica_lag_entries > 1000 unless meerkat_replica_copying == 1 unless meerkat_replica_stalled == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the database of {{ $labels.instance }} is {{ $value }} log entries behind"
          runbook_url: docs/operate/runbooks.md#replicalag
      - alert: ReplicaCopySlow
        expr: meerkat_replica_copying == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has been fetching a copy of the database for half an hour"
          runbook_url: docs/operate/runbooks.md#replicacopyslow
      - alert: ReplicasDiffer
        expr: max by (namespace, job) (meerkat_replica_differing_copies) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the nodes' copies of the database differ"
          runbook_url: docs/operate/runbooks.md#replicasdiffer
      - alert: BackupFailing
        expr: >-
          meerkat_backup_failures > 0
          or max without (kind) (0 < meerkat_backup_timestamp_seconds{kind="daily"} < time() - 2 * 86400)
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} fails to take its daily backup"
          runbook_url: docs/operate/runbooks.md#backupfailing
      - alert: UnclusteredServers
        expr: meerkat_database_unclustered_servers > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} shares its database and a domain with a server outside its cluster"
          runbook_url: docs/operate/runbooks.md#unclusteredservers
      - alert: OutboxLag
        expr: max by (namespace, job) (meerkat_outbox_age_seconds) > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: events have waited for Kafka or a webhook for {{ $value | humanizeDuration }}"
          runbook_url: docs/operate/runbooks.md#outboxlag
      - alert: OutboxFull
        expr: max by (namespace, job) (meerkat_outbox_full) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the outbox is full; events are dropped, or senders get temporary errors"
          runbook_url: docs/operate/runbooks.md#outboxfull
      - alert: EventsDropped
        expr: sum by (namespace, job) (increase(meerkat_outbox_dropped_total[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} events were dropped"
          runbook_url: docs/operate/runbooks.md#eventsdropped
      - alert: PushRefused
        expr: sum by (namespace, job) (increase(meerkat_push_wake_ups_total{result="refused"}[10m])) > 20
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: push services reject notifications"
          runbook_url: docs/operate/runbooks.md#pushrefused
      # Users choose their own services, of which a few are always down.
      - alert: PushFailing
        expr: >-
          max by (namespace, job) (meerkat_push_failing_vendors) > 0
          or sum by (namespace, job) (increase(meerkat_push_wake_ups_total{result="failed"}[30m])) > 5
            unless sum by (namespace, job) (increase(meerkat_push_wake_ups_total{result="failed"}[30m]))
              < sum by (namespace, job) (increase(meerkat_push_wake_ups_total{result="sent"}[30m]))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: push notifications are failing"
          runbook_url: docs/operate/runbooks.md#pushfailing
