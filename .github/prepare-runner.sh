#!/usr/bin/env bash
# Prepares a GitHub runner for `npm run test:all`.
set -euo pipefail
sudo apt-get update
sudo apt-get install --yes chromium-browser haproxy iproute2 libquickfix-dev nginx openssl prometheus python3-websockets rabbitmq-server
# tests/e2e/guides.test.ts runs each guide in its own network namespace, which Ubuntu 24.04 denies to ordinary users by default.
sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
