/**
 * Divides the test files between `npm test`, which should take about five minutes on two cores, and
 * `npm run test:all`. An entry is a file, or a folder with a slash at its end.
 */

/** Unit tests run in `npm test` unless they are listed here: simulations, fuzzers, and tests of the tooling. */
export const slowUnit = [
  'tests/sim/',
  'bench/',
  'services/after-sale/after-sale.test.ts',
  'clients/conformance/',
  'clients/reports/run.test.ts',
  'scripts/client-package.test.ts',
  'scripts/k8s-check.test.ts',
  'scripts/matching.test.ts',
  'scripts/raft.test.ts',
  'server/limits/abuse.test.ts',
  'server/transport/node.test.ts',
  'state-cluster/machine/fuzz.test.ts',
  'state-cluster/node/single-node.test.ts',
  'state-cluster/raft/fuzz/',
  'state-cluster/replica/archive.test.ts',
  'state-cluster/replica/catch-up.test.ts',
  'state-cluster/replica/fuzz/',
  'state-cluster/replica/replica-peers.test.ts',
  'state-cluster/storage/data-file.test.ts',
  'state-cluster/storage/folder-lock.test.ts',
]

/** End-to-end tests run in `npm run test:all`, except for these, which pass once over each main path. */
export const quickEndToEnd = [
  'tests/e2e/command.test.ts',
  'tests/e2e/cluster.test.ts',
  'tests/e2e/demo.test.ts',
  'tests/e2e/examples.test.ts',
  'tests/browser/order-page.test.ts',
]
