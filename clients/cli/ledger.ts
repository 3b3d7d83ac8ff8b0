/**
 * `martillo ledger`, `receipt` and `audit`: fetch proofs from a running server. `martillo verify` checks them
 * offline.
 *
 * A checkpoint saved in a file is replaced only by one that is proven to extend it. Source:
 * docs/guides/ledger.md; docs/internals/spec.md LEDGER7, LEDGER8, AUDIT1.
 */
import { existsSync } from 'node:fs'
import { rename, rm, writeFile } from 'node:fs/promises'
import { type Command, Option } from 'commander'
import { nodePrimitives, sha256 } from '../../lib/runtime/signatures.ts'
import type { HttpQueryOf } from '../../protocol/http/http-queries.ts'
import type { OutcomeBody } from '../../protocol/ledger/answers.ts'
import {
  type Checkpoint,
  readCheckpoint,
  readPolicy,
  verifyCheckpoint,
  writeNoteKeys,
} from '../../protocol/ledger/checkpoint.ts'
import { fairnessOf } from '../../protocol/ledger/fairness.ts'
import { isConsistent } from '../../protocol/ledger/merkle.ts'
import { fromBase64, invalid } from '../../protocol/ledger/primitives.ts'
import { apiOf } from '../core/api/index.ts'
import { type Audit, type AuditLine, auditOf, readAuditPages, readSignedLedger } from '../core/http/audit.ts'
import type { HouseHttp } from '../core/index.ts'
import { AuditExport } from './audit-export.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, inert, note, printJson, printLine } from './io.ts'
import { ProgressLine } from './progress-line.ts'
import { asProof, policyText, timelineText, withKeyOption } from './proofs.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { plain } from './text.ts'
import { readSmallTextFile } from './text-file.ts'
import { readInteger } from './values.ts'

interface Options extends TargetOptions {
  readonly key?: readonly string[]
  readonly note?: true
  readonly group?: string
  readonly keep?: string
  readonly seq?: string
  readonly as?: string
  readonly why?: true
  readonly disclose: HttpQueryOf<'receipt'>['disclose']
  readonly export?: string
  readonly fairness?: true
}

const reasons: Readonly<Record<string, string>> = {
  BID5: 'a later bid exceeded your maximum',
  BID6: "an earlier bidder's maximum was already higher than your bid",
  BID7: 'an earlier bidder had the same maximum, and the earlier bid wins a tie',
  BUYNOW1: 'the lot was bought at its buy-now price',
  RESERVE2: 'no bid reached the reserve',
  CLOSE5: 'the auction was cancelled',
  SEALED1: 'another sealed bid was better, or equal and earlier',
  UNITS1: 'higher-ranked bids took all the units',
  UNITS3: 'total demand was less than the supply',
}

const examples = (...lines: readonly string[]): string =>
  `\nExamples:\n${lines.map((line) => `  $ martillo ${line}`).join('\n')}`

export function registerLedgerVerbs(program: Command, io: Io): void {
  const ledger = program.command('ledger').description('inspect the signed record of all events')
  withTargetOptions(ledger.command('keys').description('print the public keys used to verify proofs'))
    .option('--note', "print the keys in the form that Go's sumdb/note accepts, one per line")
    .addHelpText('after', examples('ledger keys > house.keys', 'ledger keys --note > note.keys'))
    .action(async (options: Options) => {
      const { policy } = await apiOf(new Target(options, io).http()).showLedger()
      if (options.note) {
        const noteKeys = await asProof('the key list', async () =>
          writeNoteKeys(sha256, readPolicy(sha256, policy)),
        )
        if (options.json) printJson(io, { policy, noteKeys })
        else for (const key of noteKeys) printLine(io, key)
      } else if (options.json) printJson(io, { policy })
      else printLine(io, policy)
    })
  withTargetOptions(withKeyOption(ledger.command('checkpoint')))
    .description("print the ledger's signed checkpoint, or monitor it as a witness")
    .option('--group <number>', 'number of the state group', '0')
    .option(
      '--keep <file>',
      'verify that the ledger has only been appended to since the checkpoint in this file, then update the file',
    )
    .addHelpText('after', examples('ledger checkpoint --keep house.checkpoint --key house.keys'))
    .action((options: Options) => asProof('the ledger', () => showCheckpoint(options, io)))
  withTargetOptions(program.command('receipt <auction>'))
    .description('print the proof of your last bid, or of any public event')
    .option('--seq <number>', 'prove the event with this sequence number')
    .addOption(new Option('--why', 'prove the event that beat your bid, and name the rule').conflicts('seq'))
    .option('--as <name>', 'bidder name used with `martillo bid --as`')
    .addOption(
      new Option('--disclose <what>', 'secrets of your own bid to include')
        .choices(['all', 'amount', 'party', 'none'])
        .default('all'),
    )
    .addHelpText('after', examples('receipt ID > bid.tlog-proof', 'receipt ID --why'))
    .action((id: string, options: Options) => showReceipt(id, options, io))
  withTargetOptions(withKeyOption(program.command('audit <id>')))
    .description(
      'print the verified timeline of an auction, sale, book, bidder, actor, order or request (except one that created an auction); use `house` for all audit events',
    )
    .option(
      '--export <file>',
      'write a bundle for `martillo verify`; export with an auditor token to make it replayable',
    )
    .addOption(
      new Option(
        '--fairness',
        "compare the order in which an auction's bids arrived with the order in which they were applied",
      ).conflicts('export'),
    )
    .addHelpText('after', examples('audit ID', 'audit SALE --export sale.jsonl --token AUDITOR_TOKEN'))
    .action((id: string, options: Options) =>
      asProof('the audit', () =>
        options.export === undefined
          ? showAudit(id, options, io)
          : exportAudit(id, options.export, options, io),
      ),
    )
}

async function showCheckpoint(options: Options, io: Io): Promise<void> {
  const http = new Target(options, io).http()
  const ledger = await apiOf(http).showLedger()
  const latest = ledger.groups.find(({ group }) => String(group) === options.group)
  if (latest === undefined)
    throw usageFailure(`no such group: this cluster has groups 0 to ${ledger.groups.length - 1}`)
  const policy = readPolicy(sha256, options.key === undefined ? ledger.policy : policyText(options.key))
  const head = await verifyCheckpoint(nodePrimitives, policy, latest.checkpoint)
  const [fork] = ledger.forks
  if (fork !== undefined)
    invalid(`node ${fork.nodeId} signed two different roots for the same ledger size; GET /ledger shows both`)
  if (options.keep !== undefined) {
    const kept = existsSync(options.keep) ? readSmallTextFile(options.keep) : undefined
    const old = kept === undefined ? head : readCheckpoint(kept).checkpoint
    // A lagging node may return an older checkpoint than the saved one. The two must still be proven
    // consistent.
    if (old.size > head.size) await proveGrowth(http, latest.group, head, old)
    else await proveGrowth(http, latest.group, old, head)
    if (old.size <= head.size) await save(options.keep, [latest.checkpoint])
  }
  if (options.json) printJson(io, latest)
  else io.stdout.write(inert(latest.checkpoint))
}

async function proveGrowth(http: HouseHttp, group: number, old: Checkpoint, head: Checkpoint): Promise<void> {
  if (old.origin !== head.origin)
    invalid(
      `${old.origin} does not match ${head.origin}: this is a different cluster, or it was restored from a backup`,
    )
  if (head.size === 0) return
  const { proof } = await apiOf(http).proveConsistency({
    group,
    query: {
      from: Math.max(1, old.size),
      to: head.size,
    },
  })
  const hashes = proof.map((hash) => fromBase64(hash, 'a hash of the proof'))
  if (old.size > 0 && !isConsistent(sha256, old, head, hashes))
    invalid(`its first ${old.size} events were changed`)
}

async function showReceipt(id: string, options: Options, io: Io): Promise<void> {
  const { disclose, seq, why } = options
  const target = new Target(options, io)
  const token = target.givenToken ?? (await target.keptToken(options.as))
  if (token === undefined && seq === undefined)
    throw usageFailure('specify the bidder with --token or --as, or the event with --seq')
  const http = target.http(token)
  const outcome: OutcomeBody =
    seq === undefined
      ? await apiOf(http).showOutcome({ id, query: { disclose } })
      : {
          receipt: await apiOf(http).showReceipt({
            id,
            query: { seq: readInteger('--seq', seq, 0, Number.MAX_SAFE_INTEGER), disclose },
          }),
        }
  if (options.json) return printJson(io, outcome)
  const { lost } = outcome
  if (lost !== undefined)
    note(io, `Your bid lost by rule ${lost.rule}: ${reasons[lost.rule] ?? 'see docs/internals/spec.md'}.`)
  else if (why) throw new CliFailure(exitCodes.refused, 'nothing has beaten your bid')
  io.stdout.write(inert((why && lost ? lost : outcome).receipt))
}

async function showAudit(id: string, options: Options, io: Io): Promise<void> {
  const target = new Target(options, io)
  const progress = new ProgressLine(io)
  const audit = await auditOf(target.http(await target.requireManagingToken()), id, {
    crypto: nodePrimitives,
    policy: options.key && policyText(options.key),
    goesOn(count) {
      progress.show(() => `${count} events checked`)
      return !io.signal.aborted
    },
  }).finally(() => progress.end())
  const { isWhole, lines } = audit
  if (!isWhole) throw stoppedFailure()
  if (lines.length === 0) throw noEventsFailure(id)
  if (options.fairness) printFairness(id, audit, options, io)
  else
    for (const { entry: _, ...line } of lines)
      if (options.json) printJson(io, { ...line, proven: line.fault === undefined })
      else printLine(io, timelineText(line))
  rejectWrong(lines.find(({ fault }) => fault !== undefined))
}

async function exportAudit(id: string, file: string, options: Options, io: Io): Promise<void> {
  const target = new Target(options, io)
  const http = target.http(await target.requireManagingToken())
  const policy = options.key && policyText(options.key)
  const signed = await readSignedLedger(http, { crypto: nodePrimitives, policy })

  const progress = new ProgressLine(io)
  function showProgress(text: string, share?: number): void {
    if (io.signal.aborted) throw stoppedFailure()
    progress.show(() => text, share)
  }

  const audit = await writing(file, AuditExport.open(`${file}.unsorted`))
  try {
    for await (const page of readAuditPages(http, id, signed.heads)) {
      await writing(file, audit.add(page))
      showProgress(`${audit.count} events fetched`)
    }
    const total = audit.count
    if (total === 0) throw noEventsFailure(id)
    const onProgress = (done: number): void =>
      showProgress(`${done} of ${total} events checked`, done / total)
    await save(file, audit.readBundle(signed, onProgress))
  } finally {
    progress.end()
    await audit.close()
  }

  if (options.json) printJson(io, { file, entries: audit.count })
  else printLine(io, `wrote ${audit.count} events to ${file}; check the file with: martillo verify`)
  rejectWrong(audit.firstWrong)
}

const stoppedFailure = (): CliFailure => new CliFailure(exitCodes.refused, 'stopped before the end')

const noEventsFailure = (id: string): CliFailure =>
  new CliFailure(exitCodes.refused, `the ledger has no events for ${id}`, { code: 'not_found' })

function rejectWrong(wrong: AuditLine | undefined): void {
  if (wrong !== undefined) invalid(`position ${wrong.position}: ${wrong.fault}`)
}

function printFairness(id: string, { lines }: Audit, options: Options, io: Io): void {
  const events = lines.map(({ event }) => event).filter(({ auctionId }) => auctionId === id)
  if (events.length === 0) throw usageFailure('--fairness requires an auction id')
  const report = fairnessOf(events)
  if (options.json) {
    printJson(io, report)
    return
  }
  printLine(
    io,
    `${report.bids.length} bids, of which ${report.inversions.length} were applied after a bid that arrived later`,
  )
  for (const { behind, byMs, seq } of report.inversions)
    printLine(io, `  seq ${seq} arrived ${byMs} ms before seq ${behind}`)
  const columns = ['server', 'bids', 'median wait', 'longest wait', 'clock error'].map((title) => ({ title }))
  const rows = report.servers.map((one) => [
    plain(one.serverId),
    String(one.bids),
    ...[one.waitMsMedian, one.waitMsMax, one.clockErrorMsMax].map((ms) => `${ms} ms`),
  ])
  if (rows.length > 0) printLine(io, table(columns, rows))
}

/** Writes a file atomically. Only its owner can read it, because a bundle may contain secrets. */
async function save(file: string, parts: Iterable<string | Uint8Array>): Promise<void> {
  const temporary = `${file}.new`
  try {
    await writing(file, writeFile(temporary, parts, { mode: 0o600, flush: true }))
    await writing(file, rename(temporary, file))
  } catch (error) {
    // The first error says more than one of the removal.
    await rm(temporary).catch(() => undefined)
    throw error
  }
}

/** Turns a failure of the file system into a message that names the user's file. */
function writing<Result>(file: string, work: Promise<Result>): Promise<Result> {
  return work.catch((error: NodeJS.ErrnoException) => {
    throw error.syscall === undefined ? error : usageFailure(`cannot write ${file}: ${error.message}`)
  })
}
