#!/usr/bin/env bash
# Prepares a GitHub runner as .ci/run prepares its machine. With the argument `peers`, also for `npm run test:peers`.
set -euo pipefail
. .ci/setup.sh "$@"
# tests/e2e/guides.test.ts runs each guide in its own network namespace, which Ubuntu 24.04 denies to ordinary users by default.
sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
dirname "$(command -v stripe-mock)" >>"$GITHUB_PATH"
# The folder that is added last comes first on the PATH.
dirname "$(command -v python3)" >>"$GITHUB_PATH"
echo "TEST_REQUIRE_TOOLS=$TEST_REQUIRE_TOOLS" >>"$GITHUB_ENV"
if [ -n "${TEST_CADDY:-}" ]; then echo "TEST_CADDY=$TEST_CADDY" >>"$GITHUB_ENV"; fi
# A runner can pull the image's real base.
echo "TEST_BASE_IMAGE=$(sed -n 's/^ARG BASE=//p' Dockerfile)" >>"$GITHUB_ENV"
