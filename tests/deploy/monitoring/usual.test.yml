# What fires the alerts that compare with yesterday and last week. The days are long, so rules are seldom evaluated.
rule_files: [../../../docker/monitoring/rules/meerkat.yml]
evaluation_interval: 15m

tests:
  # Ten messages a second and an account a minute; from the eighth day on a tenth of both. In the other cluster every
  # eighth day is quiet.
  - name: fewer messages and registrations than usual
    interval: 5m
    input_series:
      - { series: 'meerkat_stanzas_received_total{job="meerkat",kind="message"}', values: "0+3000x2304 6912000+300x100" }
      - { series: 'meerkat_accounts_created_total{job="meerkat"}', values: "0+5x2304 11520+0.5x100" }
      - { series: 'meerkat_stanzas_received_total{job="quiet",kind="message"}', values: "0+300x288 86400+3000x1727 5267400+300x400" }
    alert_rule_test:
      - { eval_time: 8d, alertname: MessagesFew }
      - { eval_time: 8d, alertname: RegistrationsFew }
      - eval_time: 8d5h
        alertname: MessagesFew
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: 1 messages per second, less than a fifth of the usual rate"
              runbook_url: docs/operate/runbooks.md#messagesfew
      - eval_time: 8d5h
        alertname: RegistrationsFew
        exp_alerts:
          - exp_labels: { severity: warning, job: meerkat }
            exp_annotations:
              summary: "meerkat: 18 accounts created in three hours, less than a fifth of the usual number"
              runbook_url: docs/operate/runbooks.md#registrationsfew
