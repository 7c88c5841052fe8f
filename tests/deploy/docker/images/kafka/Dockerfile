# Stands in for the official image `apache/kafka`, where no registry of images is reached: the same libraries, told the same by
# environment. `libraries` is the folder that `tests/install kafka` makes.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends default-jre-headless && rm -rf /var/lib/apt/lists/*
COPY libraries /opt/kafka/libs
COPY run /etc/kafka/docker/
RUN useradd --uid 1000 --create-home appuser && mkdir -p /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config /opt/kafka/config && \
    chown -R appuser /var/lib/kafka /etc/kafka /opt/kafka/config
USER appuser
VOLUME ["/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"]
EXPOSE 9092
CMD ["/etc/kafka/docker/run"]
