# Stands in for the official image `prom/prometheus`, where no registry of images is reached: Debian's, started the same.
FROM debian:bookworm-slim
RUN apt-get update && cd /tmp && apt-get download prometheus && dpkg-deb -x prometheus_*.deb prometheus && \
    mv prometheus/usr/bin/* /bin/ && rm -r prometheus* /var/lib/apt/lists/* && mkdir /prometheus && chown nobody /prometheus
USER nobody
VOLUME /prometheus
WORKDIR /prometheus
ENTRYPOINT ["/bin/prometheus"]
EXPOSE 9090
CMD ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
