#!/usr/bin/env bash
# Pushes a release's certificate to main, which may have moved during the hours that the tests took.
# The certificate is a new file with the hashes of the tested manifests, so a rebase neither conflicts nor changes its meaning.
set -euo pipefail

for _ in 1 2 3 4 5; do
  git pull --rebase origin main
  if git push origin HEAD:main; then exit 0; fi
done
exit 1
