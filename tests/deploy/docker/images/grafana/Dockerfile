# Takes the place of the image `grafana/grafana`, where no registry is reachable. It contains no Grafana: it keeps running only if
# Grafana's user can read the provisioned files and write to the data directory.
FROM debian:bookworm-slim
USER 472:0
STOPSIGNAL SIGKILL
CMD cat /etc/grafana/provisioning/*/*.yml "$GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH" >/dev/null && \
    touch /var/lib/grafana/grafana.db && exec sleep infinity
