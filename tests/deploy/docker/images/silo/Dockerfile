# Stands in for the image `pgsty/silo`, where no registry is reachable. It has the same paths, user and health check tool, and runs
# MinIO, of which Silo is a fork. `silo` is the program that `tests/install minio` provides.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl && rm -rf /var/lib/apt/lists/*
COPY silo docker-entrypoint.sh /usr/bin/
ENV HOME=/tmp
VOLUME /data
ENTRYPOINT ["/usr/bin/docker-entrypoint.sh"]
EXPOSE 9000
CMD ["silo"]
