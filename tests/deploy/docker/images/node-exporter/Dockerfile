# Stands in for the official image `prom/node-exporter`, where no registry of images is reached: Debian's, started the same.
FROM debian:bookworm-slim
RUN apt-get update && cd /tmp && apt-get download prometheus-node-exporter && dpkg-deb -x prometheus-*.deb exporter && \
    mv exporter/usr/bin/prometheus-node-exporter /bin/node_exporter && rm -r exporter prometheus-* /var/lib/apt/lists/*
USER nobody
ENTRYPOINT ["/bin/node_exporter"]
EXPOSE 9100
