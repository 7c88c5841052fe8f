# Alerts on the machines below, from node exporter.
groups:
  - name: host
    rules:
      - alert: DiskSpaceLow
        # A disk is one, wherever it is mounted.
        expr: >-
          min by (instance, device)
          (node_filesystem_avail_bytes{fstype!~"tmpfs|overlay|squashfs|ramfs"} / node_filesystem_size_bytes) < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.device }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          runbook_url: docs/operate/runbooks.md#diskspacelow
