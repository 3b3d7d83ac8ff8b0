# One server on this machine:                    docker compose up --build
# Also a cluster with the after-sale services:   docker compose --profile cluster up --build
# The same on Pulsar:                            MARTILLO_PULSAR_URL=ws://pulsar:8080 docker compose --profile cluster --profile pulsar up --build
# The single server is at http://127.0.0.1:8080, and the cluster's two servers are at :8081 and :8082.
# Sign the first operator in:                    docker compose exec house martillo sign-in      (in the cluster: server-1)
# The public URLs, mail, Twilio, Stripe, the backup key and an upgrade's hold come from your shell, or from a file .env beside this one.
name: martillo

x-container: &container
  image: martillo
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 60s

x-mail: &mail
  MARTILLO_SMTP_URL: ${MARTILLO_SMTP_URL:-}
  MARTILLO_MAIL_FROM: ${MARTILLO_MAIL_FROM:-}
  MARTILLO_MAIL_DAILY_QUOTA: ${MARTILLO_MAIL_DAILY_QUOTA:-}
  MARTILLO_TWILIO_ACCOUNT_SID: ${MARTILLO_TWILIO_ACCOUNT_SID:-}
  MARTILLO_TWILIO_AUTH_TOKEN: ${MARTILLO_TWILIO_AUTH_TOKEN:-}
  MARTILLO_TEXTS_FROM: ${MARTILLO_TEXTS_FROM:-}
  MARTILLO_TEXTS_COUNTRIES: ${MARTILLO_TEXTS_COUNTRIES:-}
  MARTILLO_TEXTS_PER_DAY: ${MARTILLO_TEXTS_PER_DAY:-}
  MARTILLO_TEXTS_PER_NUMBER: ${MARTILLO_TEXTS_PER_NUMBER:-}
  MARTILLO_TEXTS_PER_SECOND: ${MARTILLO_TEXTS_PER_SECOND:-}
  MARTILLO_TEXTS_PRIVACY_URL: ${MARTILLO_TEXTS_PRIVACY_URL:-}
  MARTILLO_TEXTS_TERMS_URL: ${MARTILLO_TEXTS_TERMS_URL:-}

x-stripe: &stripe
  MARTILLO_STRIPE_KEY: ${MARTILLO_STRIPE_KEY:-}

x-site: &site
  <<: [*mail, *stripe]
  MARTILLO_PUBLIC_URL: ${MARTILLO_PUBLIC_URL:-}
  MARTILLO_TRUSTED_PROXIES: ${MARTILLO_TRUSTED_PROXIES:-}
  MARTILLO_STRIPE_WEBHOOK_SECRET: ${MARTILLO_STRIPE_WEBHOOK_SECRET:-}
  MARTILLO_BACKUP_RECIPIENT: ${MARTILLO_BACKUP_RECIPIENT:-}
  HOLD_MARTILLO_UPGRADE: ${HOLD_MARTILLO_UPGRADE:-}

# For local use only, because these values are public. k8s/ has its own secrets.
x-environment: &environment
  MARTILLO_CLUSTER_SECRET: for-a-cluster-on-this-machine-alone-0001
  MARTILLO_JWT_SECRET: Zm9yLWEtY2x1c3Rlci1vbi10aGlzLW1hY2hpbmUtYWxvbmUtMDAwMQ
  MARTILLO_MEMBERS: 1=state-1:7000,2=state-2:7000,3=state-3:7000
  MARTILLO_STATE_NODES: state-1:7000,state-2:7000,state-3:7000
  MARTILLO_MONITORS: monitor-1:7100,monitor-2:7100
  MARTILLO_HEALTH_PORT: 9090
  MARTILLO_HEALTH_NAMES: state-1,state-2,state-3
  MARTILLO_TIMEOUT_SCALE: ${MARTILLO_TIMEOUT_SCALE:-}
  MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: allow
  SQS_QUEUE_URL: http://queue:4566/000000000000/notification-events.fifo
  AWS_ENDPOINT_URL_SQS: http://queue:4566
  MARTILLO_AFTER_SALE_TOKEN: for-after-sale-on-this-machine-alone-0001
  MARTILLO_AFTER_SALE_SERVICES: orders=http://orders:7200,payments=http://payments:7200,distribution=http://distribution:7200,delivery=http://delivery:7200,reporting=http://reporting:7200
  MARTILLO_PULSAR_URL: ${MARTILLO_PULSAR_URL:-}

x-state-environment: &state-environment
  <<: *environment
  HOLD_MARTILLO_UPGRADE: ${HOLD_MARTILLO_UPGRADE:-}

x-server-environment: &server-environment
  <<: [*environment, *site]
  MARTILLO_PUBLIC_URL: ${MARTILLO_PUBLIC_URL:-http://127.0.0.1:8081}
  # Clients move to the other server when theirs fails. Behind a proxy, give the public addresses instead.
  MARTILLO_SERVER_URLS: ${MARTILLO_SERVER_URLS:-server-1=http://127.0.0.1:8081,server-2=http://127.0.0.1:8082}
  MARTILLO_PICTURES: /pictures
  MARTILLO_BACKUP_NODES: http://state-3:9090,http://state-2:9090,http://state-1:9090

x-state: &state
  <<: *container
  profiles: [cluster]
  command: [state]

x-monitor: &monitor
  <<: *container
  profiles: [cluster]
  command: [monitor]

x-server: &server
  <<: *container
  profiles: [cluster]
  command: [server]
  depends_on: [queue]

x-after-sale: &after-sale
  <<: *container
  profiles: [cluster]
  tmpfs: ["/data:uid=1000,gid=1000"]
  depends_on:
    postgres: { condition: service_healthy }

services:
  house:
    <<: *container
    build: .
    environment: { <<: *site }
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["house:/data"]

  state-1:
    <<: *state
    environment: { <<: *state-environment, MARTILLO_NODE_ID: 1, MARTILLO_PORT: 7000 }
    volumes: ["state-1:/data"]
  state-2:
    <<: *state
    environment: { <<: *state-environment, MARTILLO_NODE_ID: 2, MARTILLO_PORT: 7000 }
    volumes: ["state-2:/data"]
  state-3:
    <<: *state
    environment: { <<: *state-environment, MARTILLO_NODE_ID: 3, MARTILLO_PORT: 7000 }
    volumes: ["state-3:/data"]

  monitor-1:
    <<: *monitor
    environment: { <<: *environment, MARTILLO_MONITOR_ID: monitor-1, MARTILLO_PORT: 7100 }
  monitor-2:
    <<: *monitor
    environment: { <<: *environment, MARTILLO_MONITOR_ID: monitor-2, MARTILLO_PORT: 7100 }

  server-1:
    <<: *server
    environment: { <<: *server-environment, MARTILLO_SERVER_ID: server-1 }
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["server-1:/data", "pictures:/pictures"]
  server-2:
    <<: *server
    environment: { <<: *server-environment, MARTILLO_SERVER_ID: server-2 }
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["server-2:/data", "pictures:/pictures"]

  notifier:
    <<: *container
    profiles: [cluster]
    command: [notifier]
    environment: { <<: [*environment, *mail] }
    volumes: ["notifier:/data"]
    depends_on: [queue]

  # Without Stripe, the built-in provider records payments and deliveries as done, and moves neither money nor parcels.
  orders:
    <<: *after-sale
    command: [orders]
    environment:
      <<: *environment
      MARTILLO_PORT: 7200
      MARTILLO_ORDERS_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/orders
  payments:
    <<: *after-sale
    command: [payments]
    environment:
      <<: [*environment, *stripe]
      MARTILLO_PORT: 7200
      MARTILLO_PAYMENTS_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/payments
      MARTILLO_PROVIDERS_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/providers
  distribution:
    <<: *after-sale
    command: [distribution]
    environment:
      <<: *environment
      MARTILLO_PORT: 7200
      MARTILLO_DISTRIBUTION_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/distribution
      MARTILLO_PROVIDERS_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/providers
  delivery:
    <<: *after-sale
    command: [delivery]
    environment:
      <<: *environment
      MARTILLO_PORT: 7200
      MARTILLO_DELIVERY_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/delivery
      MARTILLO_PROVIDERS_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/providers
  reporting:
    <<: *after-sale
    command: [reporting]
    environment:
      <<: *environment
      MARTILLO_PORT: 7200
      MARTILLO_REPORTING_DATABASE_URL: postgres://martillo:for-this-machine-alone@postgres:5432/reporting

  postgres:
    profiles: [cluster]
    image: postgres:17
    restart: unless-stopped
    environment: { POSTGRES_USER: martillo, POSTGRES_PASSWORD: for-this-machine-alone }
    configs: [{ source: databases, target: /docker-entrypoint-initdb.d/databases.sql }]
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck:
      # Over TCP, because the temporary server that creates the databases listens only on a Unix socket.
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, martillo]
      interval: 2s
      retries: 60

  # The services wait for the broker by themselves.
  pulsar:
    profiles: [pulsar]
    image: apachepulsar/pulsar:4.2.4
    restart: unless-stopped
    command:
      - sh
      - -c
      - bin/apply-config-from-env.py conf/standalone.conf && exec bin/pulsar standalone --no-functions-worker --no-stream-storage
    environment:
      PULSAR_MEM: -Xms256m -Xmx768m -XX:MaxDirectMemorySize=768m
      PULSAR_PREFIX_webSocketServiceEnabled: "true"
      PULSAR_PREFIX_webSocketSessionIdleTimeoutMillis: 15000
      # Otherwise the broker confirms messages that are not on disk yet.
      PULSAR_PREFIX_journalSyncData: "true"
    volumes: ["pulsar:/pulsar/data"]

  # In memory: notifications that it holds are lost when it stops.
  queue:
    profiles: [cluster]
    build: { context: ., target: queue }
    image: martillo-queue
    restart: unless-stopped
    # The emulator handles no signals, so it needs an init process to stop it.
    init: true

# Inline content needs Docker Compose 2.23.1 or later.
configs:
  databases:
    content: |
      CREATE DATABASE orders;
      CREATE DATABASE payments;
      CREATE DATABASE distribution;
      CREATE DATABASE delivery;
      CREATE DATABASE reporting;
      CREATE DATABASE providers;

volumes:
  house:
  state-1:
  state-2:
  state-3:
  server-1:
  server-2:
  pictures:
  notifier:
  postgres:
  pulsar:
