/**
 * `martillo verify`: checks receipts, bundles, consignors' statements, checkpoints and data folders offline.
 *
 * It is here and not in clients/cli because it uses the state machine to replay auctions, and opens data
 * folders. It exits with 0 only if every path is verified, and reports what it could not replay.
 *
 * Source: docs/internals/spec.md LEDGER9 to LEDGER11.
 */
import type { Stats } from 'node:fs'
import { access, constants, stat } from 'node:fs/promises'
import {
  asProof,
  CliFailure,
  exitCodes,
  formatPromised,
  formatProvenStatement,
  type Io,
  ProgressLine,
  policyText,
  printJson,
  printLine,
  readSmallTextFile,
  timelineText,
} from '../../clients/cli/index.ts'
import { FileTooLargeError, readBoundedFile, readBoundedLines } from '../../lib/runtime/bounded-file.ts'
import { nodePrimitives, sha256 } from '../../lib/runtime/signatures.ts'
import { type Verified, verifyBundle } from '../../protocol/ledger/bundle.ts'
import {
  forkBetween,
  type Policy,
  readPolicy,
  type SignedCheckpoint,
} from '../../protocol/ledger/checkpoint.ts'
import type { LedgerEvent, OpenedEntry } from '../../protocol/ledger/entry.ts'
import { base64, invalid } from '../../protocol/ledger/primitives.ts'
import { type Promised, requireText } from '../../protocol/ledger/promised.ts'
import { verifyText } from '../../protocol/ledger/verify.ts'
import { checkFolder, replayAuction, StoreError, type StreamEvent } from '../../state-cluster/index.ts'

/** A larger file can only be a bundle, and is read line by line. */
const wholeBytesMax = 2 ** 24
/** A pipe has no size to decide by, so it is read whole. */
const pipedBytesMax = 2 ** 28

type Say = (text: string, facts: object) => void

export interface VerifyOptions {
  readonly json?: true
  readonly key?: readonly string[]
  readonly description?: string
  readonly descriptionFile?: string
  readonly conditionsFile?: string
}

/** The texts that each receipt must prove. */
type Claims = readonly (readonly [part: keyof Promised, text: string])[]

function readClaims({ conditionsFile, description, descriptionFile }: VerifyOptions): Claims {
  const lot = descriptionFile === undefined ? description : readSmallTextFile(descriptionFile)
  return [
    ...(lot === undefined ? [] : [['lot', lot] as const]),
    ...(conditionsFile === undefined ? [] : [['conditions', readSmallTextFile(conditionsFile)] as const]),
  ]
}

export async function verify(paths: readonly string[], options: VerifyOptions, io: Io): Promise<void> {
  const claims = readClaims(options)
  const say: Say = (text, facts) => (options.json ? printJson(io, facts) : printLine(io, text))
  const found = await Promise.all(paths.map(async (path) => ({ path, stats: await statsOf(path) })))
  if (claims.length > 0 && (found.length === 0 || found.some(({ stats }) => stats.isDirectory())))
    throw new CliFailure(exitCodes.usage, 'a description or conditions can be checked only against receipts')
  const checkpoints: SignedCheckpoint[] = []
  for (const { path, stats } of found.filter((one) => !one.stats.isDirectory())) {
    const policy = readPolicy(sha256, policyText(options.key ?? []))
    checkpoints.push(
      ...(await asProof(path, () => verifyFile(path, { policy, stats, earlier: checkpoints, claims }, say))),
    )
  }
  for (const { path } of found.filter((one) => one.stats.isDirectory()))
    await asProof(path, () => verifyFolder(path, checkpoints, new ProgressLine(io), say))
}

async function statsOf(path: string): Promise<Stats> {
  try {
    await access(path, constants.R_OK)
    return await stat(path)
  } catch (error) {
    throw new CliFailure(exitCodes.usage, `cannot read ${path}: ${(error as Error).message}`)
  }
}

interface FileOptions {
  readonly policy: Policy
  readonly stats: Stats
  /** The checkpoints from the files that were verified before this one. */
  readonly earlier: readonly SignedCheckpoint[]
  readonly claims: Claims
}

async function readProof(path: string, { size }: Stats, policy: Policy): Promise<Verified> {
  try {
    return size > wholeBytesMax
      ? await verifyBundle(nodePrimitives, policy, readBoundedLines(path, wholeBytesMax))
      : await verifyText(nodePrimitives, policy, readBoundedFile(path, pipedBytesMax).toString('utf8'))
  } catch (error) {
    if (!(error instanceof FileTooLargeError)) throw error
    return invalid(`${error.message}, so this is not a receipt, a checkpoint or a bundle`)
  }
}

async function verifyFile(
  path: string,
  { claims, earlier, policy, stats }: FileOptions,
  say: Say,
): Promise<readonly SignedCheckpoint[]> {
  const { checkpoints, digest, entries, promised = {}, statement } = await readProof(path, stats, policy)
  for (const checkpoint of checkpoints) {
    const { origin, size } = checkpoint
    const liars = earlier.map((other) => forkBetween(other, checkpoint)).find((names) => names !== undefined)
    if (liars !== undefined)
      invalid(
        `${origin} has two roots at size ${size}; both are signed by ${liars.join(', ') || 'no single key'}`,
      )
    const signers = checkpoint.signers.map(({ name }) => name)
    say(`${path}: ${origin} with ${size} events is signed by ${signers.join(', ')}`, {
      event: 'checkpoint',
      path,
      origin,
      size,
      signers,
    })
  }
  if (statement !== undefined)
    say(formatProvenStatement(statement), { event: 'statement', path, ...statement })
  else if (digest === undefined)
    for (const entry of entries)
      say([timelineText(entry), ...formatPromised(promised)].join('\n'), {
        event: 'receipt',
        path,
        position: entry.position,
        proves: entry.event,
        ...(promised.lot && { lot: promised.lot.event }),
        ...(promised.conditions && { conditions: promised.conditions.event }),
      })
  else {
    for (const [auctionId, own] of byAuction(entries)) replay(auctionId, own, say)
    say(`${entries.length} events are proven; their digest is ${digest}`, {
      event: 'bundle',
      path,
      entries: entries.length,
      digest,
    })
  }
  for (const [part, text] of claims) {
    requireText(promised, part, text)
    const what = part === 'lot' ? 'description' : 'conditions'
    say(`${path}: the given text matches the ${what} that applied to the bid`, {
      event: 'matches',
      path,
      what,
    })
  }
  return checkpoints
}

function byAuction(entries: readonly OpenedEntry[]): ReadonlyMap<unknown, readonly OpenedEntry[]> {
  const all = new Map(entries.map(({ event }) => [event['auctionId'], [] as OpenedEntry[]]))
  all.delete(undefined)
  for (const entry of entries) all.get(entry.event['auctionId'] ?? entry.event['object'])?.push(entry)
  return all
}

function replay(auctionId: unknown, entries: readonly OpenedEntry[], say: Say): void {
  const events = entries.map(({ event }) => eventOf(event))
  const versions = events.filter((event) => event.type === 'terms_recorded')
  const terms = versions.find(({ version }) => version === undefined)
  if (terms === undefined || entries.some(({ withheld }) => withheld > 0)) {
    const why =
      terms === undefined
        ? 'the bundle does not include its terms'
        : 'secrets are withheld; an auditor gets them once the auction is over'
    say(`${auctionId} is not replayed: ${why}`, { event: 'not_replayed', auctionId, why })
    return
  }
  const result = replayAuction(terms, events)
  if (!result.ok) invalid(`${auctionId} breaks its rules at seq ${result.seq}: ${result.fault}`)
  const { ok: _, ...facts } = result
  const end =
    result.winner === undefined
      ? result.status
      : `sold to ${result.winner} at ${result.hammerPrice} minor units of ${versions.at(-1)?.currency}`
  say(`${auctionId} replays by its rules: ${result.bidCount} bids, ${end}`, {
    event: 'replayed',
    auctionId,
    ...facts,
  })
}

/** Converts a ledger event to the state machine's form, in which a bid has a `secret` field. */
function eventOf(event: LedgerEvent): StreamEvent {
  return (event.type === 'bid_placed' ? { ...event, secret: event } : event) as unknown as StreamEvent
}

async function verifyFolder(
  path: string,
  checkpoints: readonly SignedCheckpoint[],
  progress: ProgressLine,
  say: Say,
): Promise<void> {
  const onProgress = (done: number, total: number): void =>
    progress.show(() => `${done} of ${total} events checked`)
  const ledgers = await checkFolder(path, { checkpoints, onProgress })
    .catch((error: unknown) => {
      if (!(error instanceof StoreError)) throw error
      if (['corrupt', 'data_damaged', 'data_lost'].includes(error.code)) invalid(error.message)
      throw new CliFailure(exitCodes.usage, error.message)
    })
    .finally(() => progress.end())
  for (const ledger of ledgers) {
    const { origin, removed, signedSize, size } = ledger
    const gone =
      removed === 0 ? '' : `, and ${removed} are gone (old history is removed by the retention policy)`
    const signed =
      signedSize === 0
        ? 'add a checkpoint that you kept to rule out a rewrite of both'
        : `the first ${signedSize} are as signed`
    say(`${path}: ${size - removed} events match the ledger ${origin}${gone}; ${signed}`, {
      event: 'folder',
      path,
      ...ledger,
      root: base64(ledger.root),
    })
  }
}
