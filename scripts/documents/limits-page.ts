/**
 * Generates docs/reference/limits.md from the limits in the code and the first paragraph of each doc comment.
 *
 * It lists protocol/limits.ts, the constants named `…Max` in the terms of sales and billing, and those limits of the
 * state machine, the server, the notifier and the FIX gateway that a user has to plan for.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { partition } from 'es-toolkit'
import { tableBytesMax } from '../../clients/spreadsheets/tables/table.ts'
import * as contract from '../../protocol/limits.ts'
import { allowances, slotsQuick, slotsSlow } from '../../services/notifier/destination-limits.ts'
import { limits } from '../../state-cluster/machine/index.ts'
import { formatCode, formatTable, generatedNote } from './markdown.ts'

interface Limit {
  readonly name: string
  readonly value: number
  readonly description: string
}

interface Source {
  readonly path: string
  readonly text: string
}

const root = join(import.meta.dirname, '../..')
const readSource = (path: string): Source => ({ path, text: readFileSync(join(root, path), 'utf8') })
const formatNumber = (value: number): string => value.toLocaleString('en')

/**
 * Pairs each value with the doc comment directly above its declaration, in the order of the file. Throws if there is no
 * such comment.
 */
function describeLimits({ path, text }: Source, values: Readonly<Record<string, number>>): Limit[] {
  const found = Object.entries(values).map(([name, value]) => {
    const declaration = String.raw`/\*\*((?:(?!\*/)[^])*)\*/\n *(?:export const|const|readonly) ${name}\b`
    const match = new RegExp(declaration).exec(text)
    if (match === null)
      throw new Error(`${name} in ${path} needs a doc comment: what it limits, and what happens at the limit`)
    const comment = (match[1] as string).replace(/^ *\*/gm, '').trim()
    const [paragraph = ''] = comment.split(/\n\s*\n/)
    return { index: match.index, limit: { name, value, description: paragraph.replace(/\s+/g, ' ') } }
  })
  return found.sort((one, other) => one.index - other.index).map(({ limit }) => limit)
}

/** Finds the constants named `…Max`. They are read from the text because most are not exported. */
export function findLimits(source: Source): Limit[] {
  const found = [...source.text.matchAll(/^(?:export )?const (\w+Max) = ([\d_]+(?: \* [\d_]+)*)$/gm)]
  const multiply = (text: string): number =>
    text.split(' * ').reduce((product, part) => product * Number(part.replaceAll('_', '')), 1)
  return describeLimits(
    source,
    Object.fromEntries(found.map(([, name = '', text = '']) => [name, multiply(text)])),
  )
}

function findLimitsInFolder(folder: string): Limit[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .filter((name) => /\.tsx?$/.test(name) && !/\.test\.ts$|contract\.ts$|(^|\/)testing\//.test(name))
    .sort()
    .flatMap((name) => findLimits(readSource(`${folder}/${name}`)))
}

function formatLimits(rows: readonly Limit[]): string {
  const cells = rows.map(({ description, name, value }) => [
    formatCode(name),
    formatNumber(value),
    description,
  ])
  return formatTable(['limit', 'value', 'description'], cells)
}

function formatWebhookRates(): string {
  const standings = {
    unknown: 'has not answered a challenge',
    answered: 'has answered a challenge',
    confirmed: 'has repeated the challenge in its response',
  } satisfies Record<keyof typeof allowances, string>
  const rates = Object.entries(allowances).map(([standing, { burstBytes, bytesPerSecond }]) => [
    standings[standing as keyof typeof standings],
    formatNumber(burstBytes),
    formatNumber(bytesPerSecond),
  ])
  return formatTable(['a host that', 'burst, bytes', 'bytes per second'], rates)
}

/** Returns the limits that have these names, and then the others. Throws if a name is unknown. */
function pickLimits(all: readonly Limit[], names: readonly string[]): [Limit[], Limit[]] {
  const unknown = names.find((name) => !all.some((limit) => limit.name === name))
  if (unknown !== undefined) throw new Error(`limits-page.ts names ${unknown}, which is not a limit`)
  return partition(all, ({ name }) => names.includes(name))
}

/** These pace or bound the state machine's own work. Its other limits concern users. */
export const internalStateLimits: readonly string[] = [
  'workPerEntryMax',
  'endedAuctionsMax',
  'archivedRowsPerEntry',
  'archivedRowsPerPage',
  'archiveRowsPerMs',
  'archiveBurstMs',
  'archiveBidBurstMs',
  'displacedPerCommandMax',
  'tagsReserved',
  'buyersReserved',
  'publishedLotsPerStep',
  'codeAddressesMax',
  'cachedBookEventsMax',
  'opensAtMsMax',
  'closesAtMsMax',
  'historyStepMs',
  'conductBatchMax',
  'conductEventsMax',
  'moveOutboxMax',
  'outageNearMs',
  'outageNearThresholdMs',
  'leaseMsMin',
  'leaseMsMax',
  'refusalsPerSubjectMax',
  'refusalsMax',
  'requestTransitMs',
  'requestOwnTransitMs',
  'ordersEndedPerEntry',
]

/** Most constants of these processes are internal. A user has to plan for the ones named here. */
const userLimits = {
  server: [
    'subjectLengthMax',
    'downloadsMax',
    'ownProofCallsMax',
    'pdfsPerCallerMax',
    'printedLettersMax',
    'signInCodeMsMax',
    'historyEventsMax',
    'behindPerRecipientMax',
    'queuedReadMsMax',
    'tradesMax',
    'accountsExportsMax',
    'pagesMax',
    'reportDownloadBytesMax',
    'logSearchesMax',
    'lotsSearchedMax',
  ],
  notifier: [
    'slotsQuick',
    'slotsSlow',
    'bodyBytesMax',
    'challengeAnswerBytesMax',
    'responseBytesMax',
    'deferralsMax',
    'fileBytesMax',
  ],
  fix: [
    'logonMsMax',
    'heartbeatSecondsMax',
    'symbolsMax',
    'messageBytesMax',
    'clOrdIdLengthMax',
    'requestsMax',
    'unreadBytesMax',
    'sentMax',
    'clockSkewMsMax',
  ],
}

type LimitsByPart = Readonly<Record<'state' | keyof typeof userLimits, readonly Limit[]>>

function findUserLimits(): LimitsByPart {
  // The protocol's limit of the same name is checked first, so no client meets the state machine's.
  const shadowed = Object.keys(limits).filter((name) => name in contract)
  const [, state] = pickLimits(
    describeLimits(readSource('state-cluster/machine/core/limits.ts'), { ...limits }),
    [...internalStateLimits, ...shadowed],
  )

  const notifierLimits = [
    ...describeLimits(readSource('services/notifier/destination-limits.ts'), { slotsQuick, slotsSlow }),
    ...findLimitsInFolder('services/notifier'),
  ]
  const [notifier] = pickLimits(notifierLimits, userLimits.notifier)
  const [server] = pickLimits(findLimitsInFolder('server'), userLimits.server)
  const [fix] = pickLimits(findLimitsInFolder('clients/fix'), userLimits.fix)
  return { state, server, notifier, fix }
}

const salesSources = [
  'protocol/sales/sale-modes.ts',
  'protocol/sales/lots.ts',
  'protocol/sales/charges.ts',
  'protocol/sales/guest-terms.ts',
  'protocol/office/guests.ts',
  'state-cluster/machine/office/links/link-paddles.ts',
]

export function writeLimitsPage(): string {
  const forUsers = findUserLimits()
  return `# Limits

${generatedNote}

These limits are fixed. Rate limits, numbers of sockets and other limits that you can change are [settings](settings.md#limits-and-timeouts).
Durations are in milliseconds unless the name says otherwise, sizes are in bytes, and lengths are in UTF-16 units. A code or status in
brackets is the response to a request that exceeds the limit. The sizes of queues and caches are documented in the code, at the constants named \`…Max\`.

* A limit counts for each IP address or token subject before it counts for everyone, so one client cannot use up a shared limit.
* One network (an IPv4 /24 or IPv6 /48) gets at most half of a shared limit.
* A connection that sends no request closes after 10 s. Such connections from one address never take the last quarter of the process's
  file descriptors (\`ulimit -n\`).
* Operators are exempt from rate limits and request budgets, and capacity is reserved for them in the state.
* Unused data expires: buyers that never bid, their tags, remembered requests and rate counters.

## Frames, bodies and terms

These are checked first. Unless a row says otherwise, a request that exceeds one gets 400, and a frame gets an error.

${formatLimits(describeLimits(readSource('protocol/limits.ts'), { ...contract }))}

## Auctions, people and markets

${formatLimits(forUsers.state)}

## Sales, guests and billing

${formatLimits([...salesSources.flatMap((path) => findLimits(readSource(path))), ...findLimitsInFolder('protocol/office/billing')])}

## Files that commands read

| file | limit |
|---|---|
| a catalogue, a guest list or a platform's results | ${tableBytesMax / 2 ** 20} MiB, also when a workbook is unpacked; 10,000 lots, guests or results; 1,000 columns, 2,000,000 cells, and 1,048,576 characters in a CSV record |
| a recorded sale for \`rehearse\` | as for a catalogue, but any number of rows. As CSV, it may have 256 MiB and any number of cells |
| a bundle for \`verify\` | 16,777,216 characters in a line; 256 MiB in all if it comes through a pipe |
| cases for \`exchange replay\` | 32 MiB |
| settings, keys, certificates, increments, a batch of orders, a saved checkpoint | 4 MiB |

JSON that is nested more than ${contract.depthMax} levels deep is refused too.

## Other requests

${formatLimits(forUsers.server)}

## Webhooks

A buyer chooses the webhook's address, so a host's rate limit depends on how it has responded.

${formatWebhookRates()}

${formatLimits(forUsers.notifier)}

## Traders by FIX

${formatLimits(forUsers.fix)}
`
}
