# Three nodes in containers of one machine, for trying and for tests:
#   docker compose --file deploy/compose.yml up --build --wait
#   curl -X PUT localhost:8000/v1/kv/greeting -d hello
#   curl localhost:8002/v1/kv/greeting
#   docker compose --file deploy/compose.yml exec n1 troupe status
# Nodes that are not on one machine's loopback need certificates. The service `certificates` makes them once, in a volume that
# all nodes read. That volume also holds the authority's key, so for production make the certificates elsewhere
# (docs/operate/security.md, "The peer port").
name: troupe

x-image: &image
  image: troupe
  pull_policy: never # built here; an image of this name in a registry is somebody else's

x-node: &node
  <<: *image
  depends_on:
    certificates:
      condition: service_completed_successfully
  restart: on-failure:5 # an engine cannot tell exit code 2, after which another start is no use
  stop_grace_period: 30s # to save the text index
  read_only: true # /tmp is a volume, because in memory a backup there would count towards mem_limit
  cap_drop: [ALL]
  mem_limit: 1g
  pids_limit: 100
  environment:
    # The ports are published on loopback only, but to a node the host is another machine.
    TROUPE_TRUSTED_NETWORK: "true"
    TROUPE_ALLOW_PLAINTEXT_CREDENTIALS: "true"
    # These are for `troupe` in the container.
    TROUPE_ENDPOINTS: n1:7000,n2:7000,n3:7000
    TROUPE_CERTIFICATE: /certificates/client.pem
    TROUPE_KEY: /certificates/client-key.pem
    TROUPE_CA: /certificates/ca.pem
  healthcheck:
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8000 && printf 'GET /readyz?for=kv HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q ' 200 ' <&3"]
    interval: 2s
    timeout: 5s
    retries: 30

services:
  certificates:
    <<: *image
    # Only this service builds the image: parallel builds of one tag fail with "image already exists".
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    entrypoint: ["bash", "-ec"]
    command:
      - for name in n1 n2 n3 client; do [ -e /certificates/$$name.pem ] || /usr/share/troupe/make-certificates --out /certificates $$name=$$name; done
    volumes: ["certificates:/certificates"]

  n1:
    <<: *node
    command: ["--config", "/etc/troupe/compose.toml", "--node", "n1"]
    ports: ["127.0.0.1:8000:8000"]
    volumes: ["./compose.toml:/etc/troupe/compose.toml:ro", "certificates:/certificates:ro", "n1:/var/lib/troupe", "/tmp"]

  n2:
    <<: *node
    command: ["--config", "/etc/troupe/compose.toml", "--node", "n2"]
    ports: ["127.0.0.1:8001:8000"]
    volumes: ["./compose.toml:/etc/troupe/compose.toml:ro", "certificates:/certificates:ro", "n2:/var/lib/troupe", "/tmp"]

  n3:
    <<: *node
    command: ["--config", "/etc/troupe/compose.toml", "--node", "n3"]
    ports: ["127.0.0.1:8002:8000"]
    volumes: ["./compose.toml:/etc/troupe/compose.toml:ro", "certificates:/certificates:ro", "n3:/var/lib/troupe", "/tmp"]

volumes:
  certificates:
  n1:
  n2:
  n3:
