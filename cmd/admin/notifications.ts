/**
 * Implements `martillo notifications`: lists, retries and drops dead letters, lists attempts, and tests
 * webhooks.
 *
 * Only the dead letters that the options select are retried or dropped.
 * Source: docs/internals/spec.md NOTE25 to NOTE27.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { serverSection } from '../../server/index.ts'
import {
  type Attempt,
  attemptsOf,
  type ByHand,
  countQueuedLetters,
  notifierConfig,
  openByHand,
  sharedWebhookKey,
  type Visited,
} from '../../services/notifier/index.ts'
import { knownVariables } from '../roles.ts'
import { isClusterFolder } from '../wiring/cluster-folder.ts'
import { print, type Shell } from './shell.ts'

interface CommonOptions {
  readonly data?: string
  readonly json?: true
}

export interface LetterOptions extends CommonOptions {
  readonly id?: string
  readonly buyer?: string
  readonly all?: true
  readonly limit?: string
}

export interface AttemptOptions extends CommonOptions {
  readonly id?: string
  readonly buyer?: string
  readonly failed?: true
  readonly limit?: string
}

export interface TestOptions extends CommonOptions {
  readonly endpoint: string
  readonly buyer: string
}

const limitDefault = 100

async function settings({ data }: CommonOptions, { io }: Shell) {
  const sections = { notifier: notifierConfig, server: serverSection }
  const overrides = data === undefined ? {} : { dataDir: data }
  return loadConfig(sections, { env: io.env, known: await knownVariables(), overrides })
}

function limitOf({ limit = String(limitDefault) }: { readonly limit?: string }): number {
  if (!/^[1-9]\d{0,6}$/.test(limit)) throw new ConfigError(['--limit must be a positive integer'])
  return Number(limit)
}

/** A buyer's additional webhooks are named `BUYER/…`, so only the first segment is compared. */
const isTo = (recipient: string, buyer: string | undefined): boolean =>
  buyer === undefined || recipient.split('/')[0] === buyer

async function open(options: CommonOptions, shell: Shell): Promise<ByHand> {
  const { notifier, server } = await settings(options, shell)
  const key = sharedWebhookKey(notifier, server.jwtSecret)
  const given = key === undefined ? {} : { key }
  return await openByHand({ config: notifier, dataFolder: server.dataDir, clock: systemClock, ...given })
}

/** Formats a dead letter as one line. */
function lineOf({ became, detail, letter }: Visited): string {
  const { atMs, id, kind, reason, recipient } = letter
  const what = `${new Date(atMs).toISOString()}  ${id || 'no id'}  ${kind || 'no event'}  to ${recipient}`
  if (became === 'kept') return `${what}: ${reason}`
  return `${what}: ${became}${detail === undefined ? '' : `, ${detail}`}`
}

/** A queue shows only a buyer's first dead letters. The warning goes to standard error, which a script does not parse. */
async function warnOfHiddenLetters(seen: number, options: CommonOptions, shell: Shell): Promise<void> {
  const queued = await countQueuedLetters((await settings(options, shell)).notifier)
  if (queued === undefined ? seen > 0 : queued > seen)
    shell.io.stderr.write(
      'warning: the queue may hide more dead letters behind these: retry or drop these first\n',
    )
}

export async function goThroughLetters(
  fate: 'keep' | 'retry' | 'drop',
  options: LetterOptions,
  shell: Shell,
): Promise<void> {
  const { all, buyer, id } = options
  if (fate !== 'keep' && [all, buyer, id].filter((one) => one !== undefined).length !== 1)
    throw new ConfigError(['give --id, --buyer or --all'])
  const limit = limitOf(options)
  const isMeant = (letter: Visited['letter']): boolean =>
    (id === undefined || letter.id === id) && isTo(letter.recipient, buyer)
  const most = fate === 'keep' ? limit : Number.POSITIVE_INFINITY
  const byHand = await open(options, shell)
  let found = 0
  let failed = 0
  let seen = 0
  try {
    for await (const visited of byHand.letters.visit((letter) => (isMeant(letter) ? fate : 'keep'))) {
      seen++
      if (!isMeant(visited.letter)) continue
      found++
      if (visited.became === 'failed') failed++
      const { became, detail, letter } = visited
      const isWhole = fate === 'keep' && id !== undefined
      print(shell, options, {
        text: isWhole ? `${lineOf(visited)}\n${letter.body}` : lineOf(visited),
        facts: { event: 'dead_letter', became, ...letter, ...(detail === undefined ? {} : { detail }) },
      })
      if (found >= most || (id !== undefined && found > 0)) break
    }
  } finally {
    byHand.close()
  }
  if (fate === 'keep' && id === undefined && found < most) await warnOfHiddenLetters(seen, options, shell)
  if (found === 0 && id !== undefined)
    throw new CliFailure(exitCodes.refused, `there is no dead letter ${id}`, { code: 'not_found' })
  if (found === 0 && options.json !== true) print(shell, options, { text: 'no dead letters', facts: {} })
  if (failed > 0)
    throw new CliFailure(
      exitCodes.refused,
      `${failed} of ${found} were not delivered and remain dead letters`,
    )
}

function attemptLine({ at, attempt, fault, id, ms, recipient }: Attempt): string {
  const outcome = fault ?? 'delivered'
  return `${new Date(at).toISOString()}  ${id}  to ${recipient}  attempt ${attempt}  ${ms} ms  ${outcome}`
}

/** In a local cluster, the notifier records the attempts. Members copy them to each other, so the first one will do. */
function findAttemptsFolder(dataDir: string): string {
  if (!isClusterFolder(dataDir)) return dataDir
  return ['notifier', 'member-1'].map((name) => join(dataDir, name)).find(existsSync) ?? dataDir
}

export async function listAttempts(options: AttemptOptions, shell: Shell): Promise<void> {
  const { buyer, failed, id } = options
  const limit = limitOf(options)
  const { server } = await settings(options, shell)
  const attempts = await attemptsOf(findAttemptsFolder(server.dataDir), {
    limit,
    fits: (attempt) =>
      (id === undefined || attempt.id === id) &&
      isTo(attempt.recipient, buyer) &&
      (failed === undefined || attempt.fault !== undefined),
  })
  for (const attempt of attempts)
    print(shell, options, { text: attemptLine(attempt), facts: { event: 'webhook_attempt', ...attempt } })
  if (attempts.length === 0 && options.json !== true)
    print(shell, options, { text: `no such attempts in ${server.dataDir}`, facts: {} })
}

export async function sendTest(options: TestOptions, shell: Shell): Promise<void> {
  const { buyer, endpoint } = options
  const byHand = await open(options, shell)
  const startedMs = systemClock.monotonicMs()
  try {
    const { repeated, result } = await byHand.test(endpoint, buyer)
    const ms = Math.round(systemClock.monotonicMs() - startedMs)
    if (!result.ok) throw new CliFailure(exitCodes.refused, `${endpoint}: ${result.detail} (after ${ms} ms)`)
    const { status } = result
    print(shell, options, {
      text: `${endpoint} answered ${status} after ${ms} ms, ${repeated ? 'and repeated the challenge' : 'without the challenge'}`,
      facts: { event: 'webhook_tested', endpoint, buyer, status, ms, repeated },
    })
  } finally {
    byHand.close()
  }
}
