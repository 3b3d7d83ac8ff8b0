/**
 * Runs one role, such as `martillo start`, `state` or `server`, until the process is asked to stop.
 *
 * Its first output says where the role listens. It resolves only after the role has stopped, and fails if a
 * part did not stop.
 * Source: docs/reference/protocol.md, "Command line".
 */

import { resolve } from 'node:path'
import { CliFailure, exitCodes, type Io, operatorLink, playDemo } from '../../clients/cli/index.ts'
import { fetchFromSelf } from '../../deployment/certificates/own-fetch.ts'
import { planDomain } from '../../deployment/certificates/settings.ts'
import type { RoleFacts, RunningRole } from '../../deployment/process/role.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { listLanAddresses } from '../../lib/runtime/lan-addresses.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import type { StartProgress } from '../../state-cluster/index.ts'
import { listOtherVariables, type RoleName, roles } from '../roles.ts'
import { lendToken, markAsDemo, planDemo, removeDemoMark, takeTokenBack } from './demo-folder.ts'
import { planLocalNetwork } from './local-network.ts'
import { openBrowser } from './open-browser.ts'
import type { Shell } from './shell.ts'

/** Startup progress is printed only after this long, and then at most this often. */
const quietMs = 1_000

type Flags = Readonly<Record<'isJson' | 'hasDemo' | 'isOnLan' | 'opensOffice', boolean>>

/** `overrides` are settings that options of the command line gave, by key. */
export async function runRole(
  name: RoleName,
  overrides: Readonly<Record<string, unknown>>,
  flags: Flags,
  shell: Shell,
): Promise<void> {
  const { io } = shell
  const { hasDemo, isJson } = flags
  const role = await roles[name].load()
  const known = await listOtherVariables(role, io.env)
  const namedFolder =
    (overrides['dataDir'] as string | undefined) ?? (io.env['MARTILLO_DATA_DIR'] || undefined)
  const ofDemo = hasDemo ? planDemo(namedFolder) : undefined
  const lendsToken = hasDemo && namedFolder === undefined
  const { domain, lan } = name === 'start' ? planAddress(overrides, flags, io) : {}
  const start = (more = {}) =>
    role.start(
      {
        env: io.env,
        origins: shell.origins,
        known,
        overrides: { ...ofDemo, ...overrides, ...lan?.settings, ...domain, ...more },
      },
      {
        clock: systemClock,
        metrics: createMetrics({ withProcess: true }),
        onProgress: progressLine(shell),
        onFatal(error) {
          // The disk's contents are uncertain now, so responding or writing more could only do harm.
          io.stderr.write(`martillo: stopped: ${error.message}\n`)
          shell.exit(exitCodes.refused)
        },
      },
    )
  // A demo that was killed has left its token behind.
  if (name === 'start' && (lendsToken || resolve(namedFolder ?? 'data') === resolve('data'))) takeTokenBack()
  if (lendsToken) lendToken()
  if (!hasDemo) removeDemoMark(namedFolder)
  const addsOrders = hasDemo && overrides['afterSale'] === undefined && !io.env['MARTILLO_AFTER_SALE']
  const running = addsOrders ? await startWithOrders(start, io) : await start()
  if (lendsToken) lendToken()
  if (ofDemo?.demo) markAsDemo(ofDemo.dataDir)
  shell.serving()
  const listening = {
    ...running.facts,
    ...lan?.describe(running.facts.url),
    ...(domain && { publicUrl: domain['publicUrl'] }),
  }
  const facts = { ...listening, ...(await linkOf(name, listening, flags, io)) }
  io.stdout.write(isJson ? `${JSON.stringify({ event: 'listening', ...facts })}\n` : role.greeting(facts))
  if (!isJson) io.stdout.write(lan?.invite(running.facts.url, io.stdout.isTTY === true) ?? '')
  if (flags.opensOffice) openBrowser(facts.signIn ?? facts.url, io)
  const demo = hasDemo ? demoIn(listening, isJson, io) : undefined
  await aborted(io.signal)
  // This comes first, because a second Ctrl-C ends the process immediately.
  if (lendsToken) takeTokenBack()
  if (name === 'start' && io.stdout.isTTY === true)
    io.stderr.write('martillo: informing bidders and stopping; Ctrl-C again to stop immediately\n')
  await demo
  const faults = await running.stop()
  if (faults.length > 0)
    throw new CliFailure(exitCodes.refused, faults.map((fault) => fault.message).join('; '))
}

function planAddress(
  overrides: Readonly<Record<string, unknown>>,
  { hasDemo, isOnLan, opensOffice }: Flags,
  io: Io,
): { domain?: ReturnType<typeof planDomain>; lan?: ReturnType<typeof planLocalNetwork> } {
  const domain = planDomain(overrides, io.env)
  if (domain !== undefined && (isOnLan || hasDemo))
    throw new CliFailure(exitCodes.usage, '--domain cannot be used with --lan or --demo')
  if (!isOnLan) return { domain }
  if (!opensOffice || listLanAddresses().length > 0) return { lan: planLocalNetwork(overrides, io.env) }
  // A double click must still open the office, where a sale can be prepared.
  io.stderr.write('martillo: there is no network, so phones cannot connect. Join the Wi-Fi and start again\n')
  return {}
}

/** A demo shows orders too. They need PostgreSQL, which not every platform has. */
async function startWithOrders(start: (more?: object) => Promise<RunningRole>, io: Io): Promise<RunningRole> {
  try {
    return await start({ afterSale: true })
  } catch (error) {
    const running = await start()
    io.stderr.write(`martillo: the demo runs without orders: ${(error as Error).message}\n`)
    return running
  }
}

/** Runs the demo. If the demo fails, the server keeps running. */
async function demoIn({ dataDir, demo, url }: RoleFacts, isJson: boolean, io: Io): Promise<void> {
  try {
    const target = { url: String(url), data: String(dataDir), ...(isJson && { json: true as const }) }
    await playDemo({ ...target, hasTourLink: demo === true }, io)
  } catch (error) {
    io.stderr.write(
      `martillo: the demo has ended: ${error instanceof Error ? error.message : String(error)}\n`,
    )
  }
}

/** Creates a back-office sign-in link when `martillo start` runs in a terminal, opens the office or serves a domain. */
async function linkOf(
  name: RoleName,
  facts: RoleFacts,
  { isJson, opensOffice }: Flags,
  io: Io,
): Promise<{ signIn?: string }> {
  const isPublic = facts['publicUrl'] !== undefined
  const isWanted = opensOffice || (!isJson && (isPublic || io.stdout.isTTY === true))
  if (name !== 'start' || !isWanted) return {}
  const signIn = await operatorLink(
    facts.url,
    String(facts['dataDir']),
    io,
    isPublic ? fetchFromSelf : undefined,
  )
  return signIn === undefined ? {} : { signIn }
}

function progressLine({ io }: Shell): (progress: StartProgress) => void {
  let saidMs = systemClock.monotonicMs()
  return ({ groupId, phase, done, total }) => {
    if (systemClock.monotonicMs() - saidMs < quietMs) return
    saidMs = systemClock.monotonicMs()
    const of = total === undefined ? '' : ` of ${total.toLocaleString('en')}`
    const what = phase === 'rows' ? 'rows of the checkpoint' : 'log entries after it'
    io.stderr.write(`martillo: loading group ${groupId}: ${done.toLocaleString('en')}${of} ${what}\n`)
  }
}

async function aborted(signal: AbortSignal): Promise<void> {
  await new Promise<void>((done) => {
    if (signal.aborted) done()
    signal.addEventListener('abort', () => done(), { once: true })
  })
}
