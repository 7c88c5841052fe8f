# Alerts for the host machines, from the node exporter's metrics.
groups:
  - name: host
    rules:
      - alert: DiskSpaceLow
        # One alert per device, even if it has several mount points.
        expr: >-
          min by (instance, device)
          (node_filesystem_avail_bytes{fstype!~"tmpfs|overlay|squashfs|ramfs"} / node_filesystem_size_bytes) < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.device }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          runbook_url: docs/operate/runbooks.md#diskspacelow
