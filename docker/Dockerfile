# The Meerkat image. Build it with BuildKit in the repository's root: `docker build -f docker/Dockerfile -t meerkat .`
# Build arguments, besides those declared next:
#   FEATURES              `full`, or some of sqlite,postgres,redis,kafka,s3,graphql,mysql
#   VERSION, REVISION     the image's labels; REVISION is also the commit that the programs report
#   MEERKAT_PROJECT_URL   the repository's URL, for the `source` label and the server's links
# Behind a proxy with its own CA, add `--secret id=ca,src=/etc/ssl/certs/ca-certificates.crt`.
# If RUST is a Debian image without Rust, Debian's rustc-web is installed, which must be 1.100 or newer.
# Debian 12 is the release on which the tests run, and for which the package is built.
ARG RUST=rust:1.100-slim-bookworm
ARG DEBIAN=debian:bookworm-20261104-slim@sha256:734a72b3d6142a71993b4bc580ca01d8ca687f77a2c422d96a961d3376b179bc
# `compiled` from this checkout, or `prebuilt`: docker/binaries/ARCH/meerkat and meerkatctl.
ARG BINARIES=compiled
# The stage `meerkat`, or an image in a registry. See the last line.
ARG IMAGE=meerkat

# Cross-compile on the build platform: a build under emulation would take hours.
FROM --platform=$BUILDPLATFORM ${RUST} AS dependencies
ARG TARGETARCH
COPY docker/toolchain /usr/local/bin/
RUN toolchain "$TARGETARCH"
WORKDIR /src
COPY Cargo.toml Cargo.lock ./
# SQLite's compile options.
COPY .cargo .cargo
COPY xmpp-core/Cargo.toml xmpp-core/
COPY cluster/Cargo.toml cluster/
COPY server/Cargo.toml server/
COPY server/admin/Cargo.toml server/admin/
COPY server/admin-http/Cargo.toml server/admin-http/
COPY server/backends/Cargo.toml server/backends/
COPY server/base/Cargo.toml server/base/
COPY server/config/Cargo.toml server/config/
COPY server/convert/Cargo.toml server/convert/
COPY server/ctl/Cargo.toml server/ctl/
COPY server/doctor/Cargo.toml server/doctor/
COPY server/import/Cargo.toml server/import/
COPY server/installation/Cargo.toml server/installation/
COPY server/membership/Cargo.toml server/membership/
COPY server/modules/Cargo.toml server/modules/
COPY server/net/Cargo.toml server/net/
COPY server/node/Cargo.toml server/node/
COPY server/pgconnect/Cargo.toml server/pgconnect/
COPY server/router/Cargo.toml server/router/
COPY server/services/Cargo.toml server/services/
COPY server/sources/Cargo.toml server/sources/
COPY server/storage/Cargo.toml server/storage/
COPY server/telemetry/Cargo.toml server/telemetry/
COPY server/transport/Cargo.toml server/transport/
COPY tests/Cargo.toml tests/
COPY tests/perf/load/Cargo.toml tests/perf/load/
COPY tests/quick/Cargo.toml tests/quick/
# Compile the dependencies against empty workspace crates, so that this layer changes only with Cargo's files.
RUN for package in xmpp-core cluster server server/*/ tests tests/perf/load tests/quick; do \
      mkdir -p $package/src && touch $package/src/lib.rs && sed -i '/^\[\[/,/^$/d; /^path = /d' $package/Cargo.toml || exit; \
    done && mkdir server/src/bin && echo 'fn main() {}' >server/src/bin/meerkat.rs
ARG FEATURES=full
ENV CARGO_PROFILE_DIST_STRIP=symbols
# The secret `ca` is for networks whose proxy uses a private CA.
RUN --mount=type=secret,id=ca \
    if [ -e /run/secrets/ca ]; then export CARGO_HTTP_CAINFO=/run/secrets/ca; fi && \
    cargo build --locked --profile dist -p server --no-default-features --features "$FEATURES"

FROM dependencies AS compiler
COPY xmpp-core xmpp-core
COPY cluster cluster
COPY server server
COPY priv priv
# Declared in this stage, so that a change does not invalidate the dependency layer.
ARG MEERKAT_PROJECT_URL=""
ARG REVISION=""
ENV MEERKAT_COMMIT=$REVISION
# Cargo compares modification times, and the copied sources are older than the empty crates that it compiled.
RUN touch ./*/src/lib.rs server/*/src/lib.rs server/src/bin/*.rs && \
    cargo build --locked --offline --profile dist -p server --no-default-features --features "$FEATURES" && \
    mkdir /out && cp target/*/dist/meerkat target/*/dist/meerkatctl /out/

FROM scratch AS compiled
COPY --from=compiler /out/ /

FROM scratch AS prebuilt
ARG TARGETARCH
COPY docker/binaries/$TARGETARCH/meerkat docker/binaries/$TARGETARCH/meerkatctl /

FROM ${BINARIES} AS binaries

FROM --platform=$BUILDPLATFORM ${DEBIAN} AS rootfs
ARG TARGETARCH
COPY docker/rootfs docker/sbom /usr/local/bin/
RUN rootfs "$TARGETARCH"
COPY Cargo.lock /
RUN mkdir /rootfs/usr/share/meerkat && \
    sbom /rootfs/var/lib/dpkg/status.d /Cargo.lock >/rootfs/usr/share/meerkat/sbom.cdx.json

FROM --platform=$BUILDPLATFORM ${DEBIAN} AS web-client
COPY docker/fetch-web-client docker/*.tgz /src/
RUN --mount=type=secret,id=ca \
    if [ -e /run/secrets/ca ]; then export NODE_EXTRA_CA_CERTS=/run/secrets/ca; fi && \
    if [ ! -e /src/*.tgz ]; then apt-get update -qq && apt-get install -y -qq --no-install-recommends npm; fi && \
    /src/fetch-web-client /web-client

FROM scratch AS meerkat
ARG VERSION=unversioned
ARG REVISION=unknown
ARG MEERKAT_PROJECT_URL=""
LABEL org.opencontainers.image.title="Meerkat" \
      org.opencontainers.image.description="An XMPP server that saves a message before it is routed" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.source="$MEERKAT_PROJECT_URL" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
COPY --from=rootfs /rootfs /
COPY --from=web-client /web-client /usr/local/share/meerkat/web-client
COPY --from=binaries / /usr/local/bin/
ENV PATH=/usr/local/bin:/usr/bin \
    MEERKAT_DATA=/var/lib/meerkat \
    MEERKAT_CLUSTER_BY_HOSTNAME=true
# Numeric IDs, so that Kubernetes can verify that the user is not root.
USER 1000:1000
WORKDIR /var/lib/meerkat
VOLUME ["/var/lib/meerkat", "/var/log/meerkat", "/member"]
EXPOSE 80 443 5222 5223 5269 5270 5280 5443 4369 5551 9100 3478 3478/udp
# Healthy means ready: the node is a cluster member, reaches its database, and accepts clients.
HEALTHCHECK --interval=5s --timeout=10s --start-period=60s --retries=3 CMD ["meerkatctl", "started", "--timeout", "8"]
# tini reaps the processes that `docker exec` leaves behind, and forwards signals.
ENTRYPOINT ["/usr/bin/tini", "--"]
CMD ["meerkat"]

# Compose builds every missing image that has a `build` section. It passes MEERKAT_IMAGE as IMAGE, so that any name but `meerkat`
# is pulled instead of being given to a build of this checkout.
FROM ${IMAGE}
