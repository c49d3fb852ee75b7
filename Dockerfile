# The tester with its embedded cluster; it reaches real TiKV with --target attach.
# packaging/servers.Dockerfile adds TiKV and PD, and docs/setup.md explains both.
#   docker build -t jepsen-tikv .
#   mkdir -p runs
#   docker run --rm --init --user "$(id -u):$(id -g)" -v "$PWD/runs:/work/runs" jepsen-tikv test --time 30

ARG BASE_IMAGE=docker.io/library/debian:trixie-slim

# This image brings Rust and a C compiler, which is all that a build needs.
FROM docker.io/library/rust:1.100-slim-trixie AS build
# The commit that --version prints. The context has no .git, so pass --build-arg JEPSEN_TIKV_COMMIT="$(git rev-parse HEAD)".
ARG JEPSEN_TIKV_COMMIT
WORKDIR /source
COPY . .
# The caches stay with the builder, so another build compiles only what changed.
RUN --mount=type=cache,target=/usr/local/cargo/registry \
    --mount=type=cache,target=/source/target \
    cargo build --release --locked --features parquet \
    && install -D target/release/jepsen-tikv LICENSE -t /out \
    && strip /out/jepsen-tikv

# `--build-context binary=DIRECTORY` replaces this stage with an unpacked release archive, so that nothing is compiled.
FROM scratch AS binary
COPY --from=build /out/ /

FROM ${BASE_IMAGE}
# ssh reaches the stores of an attached cluster that are on other hosts, and the other packages serve --kubernetes. Any
# user may write to /work and to the notes of what must be undone in /state.
RUN apt-get update \
    && apt-get install -y --no-install-recommends openssh-client kubectl nftables iproute2 \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --create-home tester \
    && install -d -m 1777 /work /state
COPY --from=binary /jepsen-tikv /usr/local/bin/jepsen-tikv
COPY --from=binary /LICENSE* /usr/share/doc/jepsen-tikv/
ENV XDG_STATE_HOME=/state
USER tester
WORKDIR /work
ENTRYPOINT ["jepsen-tikv"]
CMD ["test"]
