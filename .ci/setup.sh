# Installs the outside programs and the npm packages that the tests need, and makes a missing program a failure.
# Source it from the root of a checkout: `. .ci/setup.sh`, or `. .ci/setup.sh peers` to add those of `npm run test:peers`.
# Needs bash on Debian or Ubuntu, and root or sudo when something is missing. Ubuntu has no packages of Chromium and Firefox ESR,
# so there it needs Google Chrome and Firefox to be installed, as they are on GitHub's runners.
# Debian's languages are too old, so bring Python 3.15 as `python3`, Go 1.27, and for `peers` Java 25 with Maven.

if ! python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))'; then
  echo 'The tests need Python 3.15 or later. Put it on the PATH as python3, and run this again.' >&2
  return 1
fi

as_root=(env DEBIAN_FRONTEND=noninteractive)
[ "$(id -u)" = 0 ] || as_root=(sudo "${as_root[@]}")

need=()
if ! command -v google-chrome >/dev/null; then
  command -v chromium >/dev/null || need+=(chromium)
  # Lighter than the whole browser. Only Debian has it.
  command -v chromium-headless-shell >/dev/null || ! grep -q '^ID=debian' /etc/os-release || need+=(chromium-headless-shell)
fi
# The pages use the device's font, and the tests lay them out in Android's.
[ -d /usr/share/fonts/truetype/roboto ] || need+=(fonts-roboto-unhinted)
command -v curl >/dev/null || need+=(curl)
[ -x /usr/sbin/ip ] || [ -x /sbin/ip ] || need+=(iproute2)
command -v xz >/dev/null || need+=(xz-utils)
command -v openssl >/dev/null || need+=(openssl)
# The alert rules are tested with promtool, and one of them with a running Prometheus.
{ command -v promtool && command -v prometheus; } >/dev/null || need+=(prometheus)
command -v hledger >/dev/null || need+=(hledger)
command -v pdftoppm >/dev/null || need+=(poppler-utils)
command -v ps >/dev/null || need+=(procps)
# Debian 12's kubectl is too old for the manifests, so conda-forge's comes first.
command -v kubectl >/dev/null || command -v micromamba >/dev/null || need+=(kubectl)
# For .ci/only-node.
command -v bwrap >/dev/null || need+=(bubblewrap)
# Go builds stripe-mock, and the checker of the linearizability test.
export PATH=$PATH:/usr/local/go/bin

if [ "${1:-}" = peers ]; then
  # Debian starts these two as services; the tests use ports and folders of their own.
  [ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || need+=(rabbitmq-server)
  [ -x /usr/sbin/pgbouncer ] || need+=(pgbouncer)
  [ -x /usr/sbin/nginx ] || need+=(nginx)
  [ -x /usr/sbin/haproxy ] || need+=(haproxy)
  command -v firefox-esr >/dev/null || command -v firefox >/dev/null || need+=(firefox-esr)
  command -v WebKitWebDriver >/dev/null || need+=(webkit2gtk-driver)
  command -v xvfb-run >/dev/null || need+=(xvfb xauth)
  command -v pebble >/dev/null || need+=(pebble)
  # The image is built and run with podman, on a base that debootstrap assembles unless TEST_BASE_IMAGE names one.
  command -v podman >/dev/null || need+=(podman)
  command -v runc >/dev/null || need+=(runc)
  [ -x /usr/sbin/debootstrap ] || need+=(debootstrap)
  # The network between the services of compose.yaml, and the init process of its queue.
  [ -x /usr/lib/podman/netavark ] || need+=(netavark)
  [ -x /usr/lib/podman/aardvark-dns ] || need+=(aardvark-dns)
  [ -x /usr/sbin/iptables ] || need+=(iptables)
  command -v catatonit >/dev/null || need+=(catatonit)
  command -v g++ >/dev/null || need+=(g++)
  [ -f /usr/include/quickfix/Application.h ] || need+=(libquickfix-dev)
fi

# npm does not need the system packages, so both download at the same time.
npm ci --no-audit --no-fund &
npm_ci=$!
if [ ${#need[@]} -gt 0 ]; then
  "${as_root[@]}" apt-get update -qq
  for package in "${need[@]}"; do
    apt-cache show "$package" 2>/dev/null | grep '^Package:' >/dev/null ||
      echo "This system has no package $package. Install the program in another way, and run this again." >&2
  done
  "${as_root[@]}" apt-get install -y -qq --no-install-recommends "${need[@]}" >/dev/null
fi
if ! command -v stripe-mock >/dev/null; then
  tools=$(mktemp -d)
  GOBIN=$tools go install github.com/stripe/stripe-mock@v0.208.0
  export PATH=$tools:$PATH
fi
if ! command -v kubectl >/dev/null; then
  tools=$(mktemp -d)/kubectl
  micromamba create --yes --quiet --prefix "$tools" --channel conda-forge kubernetes-client
  export PATH=$PATH:$tools/bin
fi
# Debian's Caddy is older than the one that the guide to proxies describes. Without micromamba, its tests are skipped.
if [ "${1:-}" = peers ] && [ -z "${TEST_CADDY:-}" ] && command -v micromamba >/dev/null; then
  tools=$(mktemp -d)/caddy
  micromamba create --yes --quiet --prefix "$tools" --channel conda-forge caddy
  export TEST_CADDY=$tools/bin/caddy
fi
# The tests run the first python3 on the PATH (tests/support/python.ts).
tools=$(mktemp -d)
python3 -m venv "$tools"
"$tools/bin/pip" install --quiet --disable-pip-version-check urllib3 websockets mypy
export PATH=$tools/bin:$PATH
wait "$npm_ci"
npm run --silent tool -- extras
if [ "${1:-}" = peers ]; then npm run --silent tool -- pulsar:fetch; fi

export TEST_REQUIRE_TOOLS=1
# ../shared holds public test data that is not part of this repository.
if [ -d ../shared ]; then
  export TEST_REQUIRE_SHARED=1
else
  unset TEST_REQUIRE_SHARED
  echo '../shared is missing. The tests that need its data are skipped, and listed under "== skipped".'
fi
