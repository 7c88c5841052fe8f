route:
  # Send one notification for alerts with a common cause, and repeat it after four hours.
  group_by: [alertname, namespace, job]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  receiver: operators

receivers:
  # This receiver sends no notifications until you configure it; alerts are only displayed. For all receiver types, see
  # https://prometheus.io/docs/alerting/latest/configuration/. Examples for email and webhooks:
  #   email_configs: [{ to: ops@example.com, from: alerts@example.com, smarthost: "mail.example.com:587" }]
  #   webhook_configs: [{ url: "https://chat.example.com/hook" }]
  - name: operators

inhibit_rules:
  # Loss of quorum implies missing nodes and low traffic, so report only the cause.
  - source_matchers: [alertname = QuorumLost]
    target_matchers: [alertname =~ "NodeMissing|NodeOutOfService|MessagesFew|RegistrationsFew"]
    equal: [namespace, job]
  - source_matchers: [alertname = OutboxFull]
    target_matchers: [alertname = OutboxLag]
    equal: [namespace, job]
