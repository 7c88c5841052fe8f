# Stands in for the official image `postgres`, where no registry of images is reached: Debian's PostgreSQL, told the same by environment.
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends postgresql-15 xz-utils zstd && rm -rf /var/lib/apt/lists/* && \
    pg_dropcluster 15 main && mkdir /docker-entrypoint-initdb.d && \
    sed "s/^#listen_addresses = .*/listen_addresses = '*'/" -i /usr/share/postgresql/15/postgresql.conf.sample
ENV LANG=C.UTF-8 PATH=/usr/lib/postgresql/15/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
COPY docker-entrypoint.sh /usr/local/bin/
ENTRYPOINT ["docker-entrypoint.sh"]
# The fast shutdown: sessions are ended, not waited for.
STOPSIGNAL SIGINT
EXPOSE 5432
CMD ["postgres"]
