/**
 * The parts of `martillo start` that only a member has: its replica process, its link to all replicas, and the shared keys.
 *
 * None of them waits for a majority, except at a join, so members start in any order.
 *
 * Source: docs/internals/members.md; docs/internals/spec.md MEMBERS1.
 */
import { randomBytes } from 'node:crypto'
import { sleep } from '../../lib/runtime/clock.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import { linkCounter } from '../process/node-metrics.ts'
import { createTiming, deadlines, loadDeadlineMs } from '../process/settings.ts'
import { connectMembers, loopService, showAddresses } from './link.ts'
import { nameMember } from './member-file.ts'
import { MemberNetwork } from './network.ts'
import { listKeyFiles, type MemberOptions } from './options.ts'
import { planListening } from './port.ts'
import { prepareMember } from './prepare.ts'
import { type ChildOptions, ReplicaChild } from './replica-child.ts'
import { RunningMember } from './running-member.ts'
import { matchKeys, readKeyTexts, sharedKeysPart, sharedKeysSchema } from './shared-keys.ts'
import { SharedRecord } from './shared-record.ts'

const matchKeysEveryMs = 500

export async function startMember(
  start: StartService,
  options: MemberOptions,
  { address, onTraces }: { readonly address: string } & Pick<ChildOptions, 'onTraces'>,
): Promise<RunningMember> {
  const { clock, config, logger, metrics } = options
  const run = randomBytes(8).toString('hex')
  const settings = {
    dataDir: config.server.dataDir,
    address,
    hints: config.member.findMembers,
    run,
    timeoutScale: config.process.timeoutScale,
    acceptClock: config.state.acceptClock,
    opensLedger: config.state.ledger,
    hold: config.upgrade.holdUpgrade,
  }
  const child = await start({
    ...deadlines,
    name: 'replica',
    startDeadlineMs: loadDeadlineMs,
    async start() {
      const file = await prepareMember(options, address)
      return await ReplicaChild.start({ ...options, settings, file, onTraces })
    },
    stop: (started) => started.stop(),
  })

  const { nodeId } = child.file
  const readFile = () => child.file
  const network = new MemberNetwork({ run, readFile, localAddress: planListening(address).local })
  const instance = `${nameMember(nodeId)}.${run}`
  const parts = { child, network, timing: createTiming(clock, config.process), logger, instance }
  const identity = { nodeIds: [nodeId], principal: `server:${nameMember(nodeId)}` }
  const cluster = await start({
    ...deadlines,
    name: 'link',
    start: () => connectMembers({ ...parts, ...identity, count: linkCounter(metrics) }),
    stop: (link) => link.close(),
  })
  const { survey } = cluster
  Object.assign(cluster, { survey: async () => showAddresses(await survey(), child.file) })

  const member = await start({
    ...deadlines,
    name: 'member',
    async start() {
      const record = await SharedRecord.open({ cluster, readFile, clock, logger })
      return new RunningMember({ ...parts, cluster, record })
    },
    stop: (started) => started.parts.record.close().finally(() => started.close()),
  })
  await startSharedKeys(start, options, member)
  return member
}

async function startSharedKeys(
  start: StartService,
  options: MemberOptions,
  member: RunningMember,
): Promise<void> {
  const { clock, config, logger } = options
  const files = listKeyFiles(config)
  let isRunning = false
  const sync = {
    dataDir: config.server.dataDir,
    files,
    part: member.share(sharedKeysPart, sharedKeysSchema),
    clock,
    logger,
    onReplaced(name: string): void {
      // The server follows the token key by itself.
      if (isRunning && name === 'webhook.key')
        logger.warn('webhook_key_changed', { advice: 'restart this member to sign with the new key' })
    },
  }

  // A server that finds no key would create one of its own.
  await start({
    ...deadlines,
    name: 'keys',
    async start() {
      for (;;) {
        await matchKeys(sync, false)
        if (Object.keys(await readKeyTexts(files)).length === files.length) return
        await sleep(clock, matchKeysEveryMs)
      }
    },
    stop: async () => undefined,
  })
  isRunning = true
  await start(loopService('shared keys', member.parts, matchKeysEveryMs, () => matchKeys(sync, true)))
}
