# Stands in for the official image `prom/alertmanager`, where no registry of images is reached: Debian's, started the same.
FROM debian:bookworm-slim
RUN apt-get update && cd /tmp && apt-get download prometheus-alertmanager && dpkg-deb -x prometheus-*.deb alertmanager && \
    mv alertmanager/usr/bin/prometheus-alertmanager /bin/alertmanager && mv alertmanager/usr/bin/amtool /bin/ && \
    mv alertmanager/usr/share/prometheus /usr/share/ && \
    rm -r alertmanager prometheus-* /var/lib/apt/lists/* && mkdir /alertmanager && chown nobody /alertmanager
USER nobody
VOLUME /alertmanager
WORKDIR /alertmanager
ENTRYPOINT ["/bin/alertmanager"]
EXPOSE 9093
CMD ["--config.file=/etc/alertmanager/alertmanager.yml", "--storage.path=/alertmanager"]
