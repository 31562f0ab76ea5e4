# This image has not been built or run by the project's tests.
# From the root of a clone: docker build -f deploy/docker/Dockerfile -t pyralog .
FROM node:24-bookworm-slim AS build
WORKDIR /source
COPY . .
# The context has no .git. To have the programs show their commit, add:
# --build-arg PYRALOG_COMMIT=$(git describe --always --dirty --abbrev=40 --exclude '*')
ARG PYRALOG_COMMIT
RUN npm ci --ignore-scripts && mkdir /package && npm pack --pack-destination /package

FROM node:24-bookworm-slim
COPY --from=build /package /package
RUN npm install --global --ignore-scripts /package/*.tgz \
    && npm cache clean --force \
    && install -d -o node -g node -m 0700 /var/lib/pyralog
# The user node. Kubernetes can check only a number against runAsNonRoot.
USER 1000:1000
ENV PYRALOG_HOME=/var/lib/pyralog NODE_COMPILE_CACHE=/tmp/compile-cache
VOLUME /var/lib/pyralog
EXPOSE 1317 2379 2380 2381 2382 5432 8080 8545 9090 26656 26657 26659 26660
HEALTHCHECK --start-period=60s CMD ["node", "-e", "fetch('http://127.0.0.1:26657/livez').then((answer) => process.exit(answer.ok ? 0 : 1))"]
ENTRYPOINT ["pyralogd"]
CMD ["start"]
