/**
 * Divides the test files between `npm test`, `npm run test:all` and `npm run test:peers`.
 * An entry of a list is a file, or a folder with a slash at its end.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Tests in these folders are unit tests. The other tests in tests/ are end-to-end tests. */
export const unitFolders = [
  'bench/',
  'clients/',
  'cmd/',
  'deployment/',
  'lib/',
  'monitor/',
  'protocol/',
  'scripts/',
  'server/',
  'services/',
  'state-cluster/',
  'tests/sim/',
]

/**
 * Tests against heavy outside programs, which only `npm run test:peers` runs. .ci/setup.sh installs the programs. The exchange
 * is complete, so its long tests are here too, and `test:all` passes once over each of its main paths.
 */
const peers = [
  'scripts/exchange/matching.test.ts',
  'services/after-sale/bus/amqp.test.ts',
  'services/after-sale/bus/pulsar.test.ts',
  'services/after-sale/kit/database.test.ts',
  'tests/browser/other-browsers.test.ts',
  'tests/chaos/books.test.ts',
  'tests/e2e/cluster-members.test.ts',
  'tests/e2e/compose.test.ts',
  'tests/e2e/install-from-git.test.ts',
  'tests/e2e/member-https.test.ts',
  'tests/e2e/member-mistakes.test.ts',
  'tests/e2e/members-journey.test.ts',
  'tests/e2e/proxies.test.ts',
  'tests/e2e/quickfix-sessions.test.ts',
  'tests/e2e/quickfix.test.ts',
  'tests/e2e/sqs/foreign-endpoints.test.ts',
  'tests/e2e/sqs/order.test.ts',
  'tests/explore/every-theme.test.ts',
]

/**
 * Long tests of code that seldom changes, which are also left to `npm run test:peers`. The tests of upgrades and of
 * earlier releases' data stay in `test:all`, with the journeys of the gala and the marketplace.
 */
const long = [
  'scripts/fuzz/raft.test.ts',
  'tests/browser/documents-page.test.ts',
  'tests/browser/logs-page.test.ts',
  'tests/browser/machines.test.ts',
  'tests/browser/market-page.test.ts',
  'tests/chaos/dutch.test.ts',
  'tests/chaos/grow.test.ts',
  'tests/chaos/mail.test.ts',
  'tests/chaos/slow-disk.test.ts',
  'tests/e2e/cluster-command.test.ts',
  'tests/e2e/container.test.ts',
  'tests/e2e/copies.test.ts',
  'tests/e2e/data-file.test.ts',
  'tests/e2e/disk.test.ts',
  'tests/e2e/domain.test.ts',
  'tests/e2e/drill-mode.test.ts',
  'tests/e2e/every-read.test.ts',
  'tests/e2e/gala-journey-evening.test.ts',
  'tests/e2e/install.test.ts',
  'tests/e2e/ledger.test.ts',
  'tests/e2e/lost-disk.test.ts',
  'tests/e2e/next-sale.test.ts',
  'tests/e2e/operator-journey.test.ts',
  'tests/e2e/operator-journey-site.test.ts',
  'tests/e2e/removal.test.ts',
  'tests/e2e/saleroom-journey.test.ts',
  'tests/e2e/shop-example.test.ts',
  'tests/e2e/slow-line.test.ts',
  'tests/e2e/timed-journey.test.ts',
  'tests/e2e/streams.test.ts',
  'tests/e2e/terminal.test.ts',
  'tests/e2e/traces.test.ts',
  'tests/e2e/wrong-clock.test.ts',
  'tests/security/token-secret.test.ts',
  'tests/sim/history.test.ts',
]

/**
 * Browser tests that are left to `npm run test:peers` too. None of them has a warning, a confirmation or a preview that moves money
 * or goods. Such a test stays in `test:all`, because the server may allow what only the page warns of.
 */
const pagesWithoutMoney = [
  'tests/browser/letters-page.test.ts',
  'tests/browser/mail-pages.test.ts',
  'tests/browser/office-search.test.ts',
  'tests/browser/people-pages.test.ts',
  'tests/browser/staff-jobs.test.ts',
  'tests/browser/ways-in.test.ts',
]

/** The files of `npm run test:all` that take the most CPU time. They run last, and .ci/run skips them if it is short of time. */
const heavy = [
  'server/engine/dispatch/access-table.test.ts',
  'server/engine/dispatch/marketplace-table.test.ts',
  'tests/e2e/gala-journey.test.ts',
  'tests/explore/explore.test.ts',
  'tests/explore/orders.test.ts',
  'tests/sim/sim.test.ts',
]

/** These only read the source and the docs, so they run with the linter, and fail first. */
const sourceChecks = [
  'clients/web/base/newer-fields.test.ts',
  'scripts/containers/compose.test.ts',
  'scripts/dependencies/',
  'scripts/documents/documents.test.ts',
  'scripts/documents/limits.test.ts',
  'scripts/fuzz/attack.test.ts',
  'scripts/lint/',
  'scripts/release/fallbacks.test.ts',
  'scripts/release/go-back.test.ts',
  'scripts/release/release.test.ts',
  'scripts/release/schemas-check.test.ts',
  'server/office/directory/resolved-person.test.ts',
]

/** The engine, whose unit tests are in `npm test`: what a bid passes through, from the client to the disk and out as a notification. */
const engine = [
  'clients/core/',
  'lib/runtime/',
  'lib/wire/',
  'monitor/',
  'protocol/',
  'server/engine/',
  'services/notifier/',
  'state-cluster/',
]

/** Left to `npm run test:all`, although they are in those folders: the office's parts, fuzzers, and other slow files. */
const notQuick = [
  'clients/core/billing/',
  'lib/runtime/traces.test.ts',
  'server/engine/access/secrecy.test.ts',
  'server/engine/catalogue/room.test.ts',
  'server/engine/dispatch/access-table.test.ts',
  'server/engine/dispatch/marketplace-table.test.ts',
  'server/engine/dispatch/resent-writes.test.ts',
  'server/engine/limits/abuse.test.ts',
  'server/engine/transport/node.test.ts',
  'server/engine/transport/tls.test.ts',
  'services/notifier/by-hand.test.ts',
  'services/notifier/notifier.test.ts',
  'state-cluster/link/client/',
  'state-cluster/machine/billing-fuzz.test.ts',
  'state-cluster/machine/catalogue-fuzz.test.ts',
  'state-cluster/machine/codec.test.ts',
  'state-cluster/machine/fuzz.test.ts',
  'state-cluster/machine/live-fuzz.test.ts',
  'state-cluster/machine/office/',
  'state-cluster/migration/',
  'state-cluster/node/',
  'state-cluster/raft/fuzz/',
  'state-cluster/replica/archive.test.ts',
  'state-cluster/replica/catch-up.test.ts',
  'state-cluster/replica/fuzz/',
  'state-cluster/replica/growth.test.ts',
  'state-cluster/replica/history-removal.test.ts',
  'state-cluster/replica/replica-peers.test.ts',
  'state-cluster/storage/data-file.test.ts',
  'state-cluster/storage/folder-lock.test.ts',
  'state-cluster/storage/journal.test.ts',
]

/** These are in `npm test` too, and pass once over each main path: starting, bidding, failover, a sale, and its invoices. */
const mainPaths = [
  'server/office/billing/invoice-routes.test.ts',
  'server/office/sales/sales.test.ts',
  'tests/e2e/cluster.test.ts',
  'tests/e2e/examples.test.ts',
  'tests/e2e/first-start.test.ts',
]

/**
 * A file that can skip a test is never in `npm test`. CI runs that suite with nothing but Node, so the test would be skipped
 * there, and run nowhere.
 */
const canSkip = /\.(runIf|skipIf|skip)\(/

/**
 * Unit tests share worker processes, so that each module is imported once per worker instead of once per file. A file gets a
 * process of its own if it replaces modules, timers or globals, changes its process, or starts PostgreSQL, whose helper registers a
 * hook on import. Vitest removes spies after each file, and reading a variable or `process.execPath` changes nothing.
 */
const needsOwnProcess =
  /\bvi\.(?!fn\b|spyOn|restoreAllMocks|waitFor|waitUntil)|\bprocess\.(?!env\['\w+'\](?! =[^=])|execPath)|\bglobalThis\b|testing\/postgres/

/** These share workers in the same way, which loads Playwright once per worker. */
const browserTests = ['tests/browser/']

/** These take long, so they run beside the end-to-end tests instead of holding up a shared worker. */
const longUnit = ['tests/sim/']

/** These start first, in this order, so that no long file is left running alone at the end. */
export const longestFirst = [
  'tests/e2e/every-read.test.ts',
  'tests/e2e/image.test.ts',
  'tests/sim/sim.test.ts',
  'tests/explore/',
  'tests/e2e/guides.test.ts',
  'tests/e2e/gala-journey.test.ts',
  'tests/e2e/saleroom-journey.test.ts',
  'tests/e2e/operator-journey.test.ts',
  'tests/e2e/marketplace-journey.test.ts',
  'tests/e2e/continuous-backup.test.ts',
  'tests/e2e/ledger.test.ts',
  'tests/e2e/older-data.test.ts',
  'tests/e2e/older-sale-day.test.ts',
  'tests/chaos/',
  'tests/browser/failing-server.test.ts',
  'tests/browser/accessibility.test.ts',
  'tests/sim/',
  'tests/',
]

export const covers = (entry, file) => (entry.endsWith('/') ? file.startsWith(entry) : file === entry)

const readSource = (file) => readFileSync(join(root, file), 'utf8')

function chooseStep(file) {
  const isIn = (list) => list.some((entry) => covers(entry, file))
  if (isIn(peers) || isIn(long) || isIn(pagesWithoutMoney)) return 'peers'
  if (isIn(heavy)) return 'heavy'
  if (isIn(sourceChecks)) return 'source'

  const source = readSource(file)
  const isQuick = (isIn(mainPaths) || (isIn(engine) && !isIn(notQuick))) && !canSkip.test(source)
  if (!isIn(unitFolders) && !isIn(browserTests)) return isQuick ? 'smoke' : 'slow'

  const slowStep = isIn(browserTests) ? 'browser' : 'slow'
  const step = isQuick ? 'unit' : slowStep
  const canShare = !isIn(longUnit) && !needsOwnProcess.test(source)
  return canShare ? `${step}-shared` : step
}

function listAllFiles() {
  const files = [...unitFolders, 'tests/'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true })
      .filter((name) => name.endsWith('.test.ts') && !name.includes('node_modules'))
      .map((name) => folder + name.replaceAll(sep, '/')),
  )
  return [...new Set(files)].sort()
}

/** Lists the test files of a step of scripts/runner/test.mjs. Each file belongs to exactly one step. */
export const listFiles = (step) => listAllFiles().filter((file) => chooseStep(file) === step)

/** Lists the files that run some of their cases only in `npm run test:peers`. */
export const listShortenedFiles = () =>
  listAllFiles().filter((file) => readSource(file).includes('/long-run.ts'))
