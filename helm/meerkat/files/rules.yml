# Alerts on Meerkat. `critical` wakes somebody up, `warning` waits until the morning; docs/runbooks.md says what to do.
# The name of the scrape job contains "meerkat"; jobs and namespaces are told apart, so that each may be a cluster.
groups:
  - name: meerkat-traffic
    rules:
      - record: job:meerkat_messages:rate15m
        expr: sum by (namespace, job) (rate(meerkat_stanzas_received_total{kind="message"}[15m]))
      - record: job:meerkat_registrations:increase3h
        expr: sum by (namespace, job) (increase(meerkat_accounts_created_total[3h]))

      # Both yesterday and last week at this hour, so that neither nights nor weekends are alerts.
      - alert: MessagesFew
        expr: >-
          job:meerkat_messages:rate15m < 0.2 * (job:meerkat_messages:rate15m offset 1d > 0.1)
          unless job:meerkat_messages:rate15m >= 0.2 * job:meerkat_messages:rate15m offset 1w
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} messages a second, less than a fifth of what is usual"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#messagesfew
      - alert: RegistrationsFew
        expr: >-
          job:meerkat_registrations:increase3h < 0.2 * (job:meerkat_registrations:increase3h offset 1d > 10)
          unless job:meerkat_registrations:increase3h >= 0.2 * job:meerkat_registrations:increase3h offset 1w
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} accounts made in three hours, less than a fifth of what is usual"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#registrationsfew

  - name: meerkat-servers
    rules:
      - alert: InstanceDown
        expr: up{job=~".*meerkat.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#instancedown
      - alert: QuorumLost
        expr: min by (namespace, job) (meerkat_cluster_quorum) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: nodes without a majority, where nobody can log in"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#quorumlost
      - alert: NodeMissing
        expr: max by (namespace, job) (meerkat_cluster_nodes - meerkat_cluster_nodes_up) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} nodes of the cluster have been down for ten minutes"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#nodemissing
      - alert: CertificateExpiresSoon
        expr: meerkat_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.certificate }} on {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#certificateexpiressoon
      # Bounds of the whole server only: those of single clients bite every day on a public server.
      - alert: CapacityReached
        expr: >-
          sum by (namespace, job, instance, bound) (increase(meerkat_refusals_total{
          bound=~"connections|max_connections|hashing_queue|waiting_writes|waiting_bytes"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses clients: {{ $labels.bound }} is reached"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#capacityreached
      - alert: OpenFilesHigh
        expr: process_open_fds{job=~".*meerkat.*"} / process_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the files open that it may"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#openfileshigh

  - name: meerkat-stores
    rules:
      # A full disk or a damaged database does not pass by itself; a database that is away may only have been restarted.
      - alert: DatabaseInsertFailed
        expr: >-
          sum by (namespace, job, instance, kind)
          (increase(meerkat_store_failures_total{kind=~"full|damaged"}[5m])) > 0
        labels: { severity: critical }
        annotations: &failed
          summary: "{{ $labels.instance }} cannot use its database ({{ $labels.kind }}): senders are told to wait"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#databaseinsertfailed
      - alert: DatabaseInsertFailed
        expr: >-
          sum by (namespace, job, instance, kind)
          (increase(meerkat_store_failures_total{kind="unavailable"}[2m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations: *failed
      - alert: OutboxLag
        expr: max by (namespace, job) (meerkat_outbox_age_seconds) > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: events have waited for Kafka for {{ $value | humanizeDuration }}"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#outboxlag
      - alert: OutboxFull
        expr: max by (namespace, job) (meerkat_outbox_full) == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the outbox is full; events are thrown away, or senders told to wait"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#outboxfull
      - alert: EventsDropped
        expr: sum by (namespace, job) (increase(meerkat_outbox_dropped_total[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} events were thrown away"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#eventsdropped
      - alert: PushRefused
        expr: sum by (namespace, job) (increase(meerkat_push_wake_ups_total{result="refused"}[10m])) > 20
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: push services refuse wake-ups"
          runbook_url: https://github.com/meerkat-im/meerkat/blob/main/docs/runbooks.md#pushrefused
