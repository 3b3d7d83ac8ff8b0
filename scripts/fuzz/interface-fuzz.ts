/**
 * `npm run tool -- interface:fuzz`: tests a running server against openapi.json with Schemathesis.
 *
 * It sends valid and invalid requests. An undocumented field or status is a failure, and so is any 5xx. About
 * half of the ids in requests exist, so that it tests more than refusals.
 *
 * Needs `npm run build`, Python 3.15 and PyPI; without them it exits with 77, which counts as skipped. Source:
 * docs/internals/spec.md HTTP30.
 */
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { apiOf } from '../../clients/core/api/index.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { python } from '../../tests/support/python.ts'
import { openApi } from '../documents/openapi.ts'
import type { Json } from '../documents/schemas.ts'

const version = '4.32.5'

/**
 * The first three would invalidate the run's tokens or move the server's clock. The last needs a WebSocket
 * upgrade.
 */
const excluded = ['revokeTokens', 'endOtherSessions', 'shiftClock', 'removeBuyer', 'openSocket']

const checks = [
  'not_a_server_error',
  'status_code_conformance',
  'content_type_conformance',
  'response_headers_conformance',
  'response_schema_conformance',
]

const { values } = parseArgs({
  options: {
    examples: { type: 'string', default: '25' },
    seed: { type: 'string', default: '1' },
    operation: { type: 'string', multiple: true, default: [] },
    help: { type: 'boolean', default: false },
  },
})
if (values.help) {
  console.log('usage: npm run tool -- interface:fuzz [--examples N] [--seed N] [--operation ID]…')
  process.exit(0)
}

/** Ids that exist on the server, by field or path parameter name. */
type Known = Readonly<Record<string, readonly string[]>>

async function furnish(url: string, operatorToken: string): Promise<{ known: Known; token: string }> {
  const operator = houseHttp(url, operatorToken)
  const { token } = await operator.issueToken({
    subject: 'sam' as never,
    roles: ['bidder', 'seller', 'operator'],
  })
  const { token: bidding } = await operator.issueToken({ subject: 'ann' as never, roles: ['bidder'] })
  const seller = houseHttp(url, token)
  const terms = { title: 'A clock', openingBid: 100, durationMs: 86_400_000, tags: ['clocks'] }
  const auction = await seller.createAuction(terms)
  const sealed = await seller.createAuction({ ...terms, format: 'sealed' })
  const sale = await apiOf(seller).createSale({ body: { title: 'Spring' } })
  const lot = await apiOf(seller).createLot({ id: sale.id, body: { ...terms, lot: '1' } })
  const ann = houseHttp(url, bidding)
  await ann.placeBid({ auctionId: auction.id, amount: 500 })
  await ann.enterSale(sale.id)
  await apiOf(operator).createMarket({ body: { id: 'nyx', feesTo: 'house' } })
  await apiOf(operator).createBook({ body: { id: 'nyx:gold', base: 'GOLD', quote: 'USD' } })
  await apiOf(operator).changePhase({ id: 'nyx:gold', body: { phase: 'continuous' } })
  await apiOf(operator).configureAccount({ body: { marketId: 'nyx', subject: 'sam' } })
  for (const asset of ['USD', 'GOLD'])
    await apiOf(operator).moveFunds({
      body: {
        id: asset,
        marketId: 'nyx',
        subject: 'sam',
        asset,
        amount: 1_000_000,
        direction: 'deposit',
      },
    })
  const auctionIds = [auction.id, sealed.id, lot.id]
  const people = ['ann', 'sam']
  const known = {
    auctions: auctionIds,
    auction: auctionIds,
    auctionId: auctionIds,
    sales: [sale.id],
    books: ['nyx:gold'],
    bookId: ['nyx:gold'],
    accounts: ['nyx'],
    marketId: ['nyx'],
    market: people,
    bidderId: people,
    subject: people,
    streams: people,
    account: people,
  }
  return { known, token }
}

/**
 * Replaces `prefixItems`, which this Schemathesis version rejects in responses, with an unordered equivalent.
 */
function withoutTuples(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutTuples)
  if (typeof value !== 'object' || value === null) return value
  const { prefixItems, ...rest } = value as Json
  const given = prefixItems === undefined ? rest : { ...rest, items: { anyOf: prefixItems } }
  return Object.fromEntries(Object.entries(given).map(([name, one]) => [name, withoutTuples(one)]))
}

/** Returns a copy of the document in which each id field also suggests existing ids. */
function withKnown(document: Json, known: Known): Json {
  const choice = (name: string, schema: unknown): unknown =>
    known[name] === undefined ? schema : { anyOf: [{ enum: known[name] }, schema] }
  const { components, paths } = document as { components: { schemas: Record<string, Json> }; paths: Json }
  for (const [name, schema] of Object.entries(components.schemas)) {
    if (!name.endsWith('Request')) continue
    const properties = (schema['properties'] ?? {}) as Json
    for (const [field, one] of Object.entries(properties)) properties[field] = choice(field, one)
  }
  for (const [path, item] of Object.entries(paths) as [string, Record<string, { parameters?: Json[] }>][])
    for (const { parameters = [] } of Object.values(item))
      for (const parameter of parameters) {
        const before = path.split('/')[path.split('/').indexOf(`{${parameter['name']}}`) - 1]
        if (parameter['in'] === 'path' && before !== undefined && !before.startsWith('{'))
          parameter['schema'] = choice(before, parameter['schema'])
      }
  return document
}

const folder = temporaryFolder()
const bin = join(folder, 'python', 'bin')

function isInstalled(): boolean {
  const quiet = { stdio: 'ignore', timeout: 300_000 } as const
  return (
    spawnSync(python, ['-m', 'venv', join(folder, 'python')], quiet).status === 0 &&
    spawnSync(join(bin, 'pip'), ['install', '-q', `schemathesis==${version}`], quiet).status === 0
  )
}

if (!isInstalled()) {
  removeFolder(folder)
  console.log('interface:fuzz LEFT OUT: schemathesis cannot be installed here (Python 3.15 and PyPI)')
  process.exit(process.env['TEST_REQUIRE_TOOLS'] === '1' ? 1 : 77)
}
// The setup operations would connect to the hosts in generated requests.
const house = await startHouse({ dataDir: join(folder, 'data'), env: { MARTILLO_OFFICE_SETUP: 'false' } })
let status: number | null = 1
try {
  const { known, token } = await furnish(house.url, house.operatorToken())
  const file = join(folder, 'openapi.json')
  writeFileSync(file, JSON.stringify(withoutTuples(withKnown(openApi('strict'), known))))
  const only = values.operation.flatMap((id) => ['--include-operation-id', id])
  const run = spawnSync(
    join(bin, 'schemathesis'),
    [
      ...['run', file, '--url', house.url],
      ...['--header', `Authorization: Bearer ${token}`, '--checks', checks.join(',')],
      ...['--max-examples', values.examples, '--seed', values.seed, '--continue-on-failure'],
      ...['--suppress-health-check', 'all', '--warnings', 'off', '--output-sanitize', 'false'],
      ...(only.length > 0 ? only : excluded.flatMap((id) => ['--exclude-operation-id', id])),
    ],
    { cwd: folder, stdio: ['ignore', 'inherit', 'inherit'] },
  )
  status = run.status
  if (house.process.exitCode !== null) {
    console.error('interface:fuzz: the house ended')
    status = 1
  }
} finally {
  await house.stop()
  removeFolder(folder)
}
process.exit(status ?? 1)
