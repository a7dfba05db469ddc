# One image with every service, from the root of the repository:
#   docker build -f deploy/Dockerfile -t trunkline:0.1.0 .
# It runs as any user but root, and on a root file system that cannot be written: everything it keeps is in /data.
#
# A program that is built already is taken as it is when it lies in deploy/image/given, with the list of its crates:
# `deploy/image/build` does so; then BUILD may be the same image as BASE.
ARG BUILD=docker.io/library/rust:1.100-bookworm
ARG BASE=docker.io/library/debian:12-slim

FROM ${BUILD} AS program
WORKDIR /source
COPY . .
RUN deploy/image/program /out

FROM ${BASE}
# The first of the sounds has only the name `en` for the folder of the second. Only the chart's TURN pods run coturn.
RUN apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends ca-certificates coturn espeak-ng libssl3 \
    asterisk-core-sounds-en asterisk-core-sounds-en-wav asterisk-moh-opsound-wav \
 && apt-get clean \
 && rm -rf /var/lib/apt/lists/* /var/log/apt /var/log/dpkg.log /var/cache/ldconfig/aux-cache \
 && install -d -o 10001 -g 10001 /data
COPY --from=program /out/trunkline /usr/bin/
COPY --from=program /out/crates /usr/share/trunkline/
COPY deploy/image/sbom /usr/share/trunkline/
RUN /usr/share/trunkline/sbom /usr/share/trunkline/crates >/usr/share/trunkline/sbom.cdx.json
USER 10001:10001
WORKDIR /data
ENV TRUNKLINE_DATA_DIR=/data
ENTRYPOINT ["/usr/bin/trunkline"]
CMD ["--help"]
