# An image of a node, from the Debian packages. In the root of the repository:
#   docker build --file deploy/Dockerfile --tag troupe .
# This builds the packages in a first stage, which takes some minutes. To use packages that deploy/package has made:
#   docker build --file deploy/Dockerfile --tag troupe --build-context packages=build/packages .
# Without arguments a container is a single node, and a new one has its administrator's token in a file:
#   docker run --name troupe --detach --publish 8000:8000 --volume troupe:/var/lib/troupe troupe
#   docker exec troupe cat /var/lib/troupe/node/admin.token

# Debian 12 with micromamba, which fetches GCC, CMake and Node.js.
FROM mambaorg/micromamba:2-debian12 AS build
USER root
COPY . /source
RUN /source/deploy/package --out /packages

FROM scratch AS packages
COPY --from=build /packages /

FROM debian:12-slim
# A number of its own, so that a later image owns the volumes of this one. Kubernetes wants to see that it is not 0.
RUN groupadd --system --gid 10700 troupe && \
    useradd --system --uid 10700 --gid troupe --no-create-home --home-dir /var/lib/troupe --shell /usr/sbin/nologin troupe
ARG TARGETARCH
COPY --from=packages /troupe_*${TARGETARCH}.deb /troupe-model-minilm_*.deb /packages/
# ca-certificates: to verify an embedding endpoint with HTTPS.
# Mode 1777: a new volume inherits it, so any user id can make its data directory there.
RUN apt-get update && \
    apt-get install --yes --no-install-recommends /packages/*.deb ca-certificates openssl tzdata && \
    install --directory --owner=troupe --group=troupe --mode=1777 /certificates /var/lib/troupe && \
    rm -r /packages /var/lib/apt/lists/*
USER 10700
WORKDIR /var/lib/troupe
# For command lines that replace CMD (docs/operate/install.md, "In containers").
ENV TROUPE_IMAGE_DATA_DIR=/var/lib/troupe/node
# Up to ten minutes to load the data.
HEALTHCHECK --interval=10s --start-period=10m CMD ["troupe", "health", "--container"]
ENTRYPOINT ["trouped"]
CMD ["--host", "0.0.0.0", "--data-dir", "/var/lib/troupe/node"]
