# Adds a release of TiKV and PD to the tester's image, for --target binaries. docs/setup.md shows its use.
#   docker build -t jepsen-tikv .
#   docker build -t jepsen-tikv-servers - <packaging/servers.Dockerfile

ARG TESTER_IMAGE=jepsen-tikv
ARG VERSION=v8.5.7

FROM docker.io/pingcap/tikv:${VERSION} AS tikv
FROM docker.io/pingcap/pd:${VERSION} AS pd

FROM ${TESTER_IMAGE}
COPY --from=tikv /tikv-server /usr/local/bin/
COPY --from=pd /pd-server /usr/local/bin/
# A missing library fails the build instead of the first test.
RUN tikv-server --version && pd-server --version
