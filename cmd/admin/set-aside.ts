/** `martillo state set-aside`: sets failing commands aside, through the leader of a running cluster or in a stopped node's folder. */
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import {
  EntryError,
  type FailingCommand,
  type Standstill,
  setAsideInFolder,
} from '../../state-cluster/index.ts'
import { connectAsTool } from './members.ts'

/** How long a confirmed decision may take to be carried out. */
const decisionMsMax = 30_000
const pollMs = 100

interface Outcome {
  readonly text: string
  readonly facts: Readonly<Record<string, unknown>>
}

/** Rejects with StoreError if the folder is in use or damaged. */
export async function setAside(dataDir: string, isAccepted: boolean): Promise<Outcome> {
  const options = { dataDir, isDryRun: !isAccepted, nowMs: systemClock.nowMs() }
  const commands = await setAsideInFolder(options).catch(explain)
  const facts = { event: isAccepted ? 'set_aside' : 'listed', commands }
  if (commands.length === 0) return { text: 'Every command in the log applies. Nothing was changed.', facts }
  const advice = isAccepted
    ? 'These commands are set aside. Do the same on every other node with this version, then start the nodes.'
    : 'Nothing was changed. If the node stopped right after an upgrade, these commands may have been acknowledged, so ' +
      'go back to the earlier version. Otherwise add --accept-loss to set them aside.'
  return { text: [...commands.map(formatCommand), advice].join('\n'), facts }
}

/** Rejects with ConfigError, or with ClusterError if a group has no leader. */
export async function setAsideOnline(
  config: Parameters<typeof connectAsTool>[0],
  isAccepted: boolean,
): Promise<Outcome> {
  const cluster = await connectAsTool(config)
  const found: Standstill[] = []
  try {
    for (const groupId of cluster.groups) {
      const standstill = await cluster.setAside(groupId, isAccepted)
      if (standstill === undefined) continue
      const { index, obstacle } = standstill
      const refuse = (why: string) =>
        new CliFailure(exitCodes.refused, `group ${groupId}, entry ${index}: ${why}`)
      if (obstacle !== undefined) throw refuse(obstacle)
      const untilMs = systemClock.monotonicMs() + decisionMsMax
      while (isAccepted && (await cluster.setAside(groupId, false))?.index === index) {
        if (systemClock.monotonicMs() > untilMs) throw refuse('the decision was not carried out: retry')
        await sleep(systemClock, pollMs)
      }
      found.push(standstill)
    }
  } finally {
    await cluster.close()
  }
  const commands = found.flatMap((one) => one.commands)
  const unproven = [...new Set(found.flatMap((one) => one.unproven))]
  const facts = { event: isAccepted ? 'set_aside' : 'listed', commands, unproven }
  if (found.length === 0) return { text: 'No leader fails on a command. Nothing was changed.', facts }
  const advice = isAccepted
    ? 'These commands are set aside, and the cluster continues.'
    : `Nothing was changed. These nodes are down or have restarted, and may have acknowledged the commands: ${unproven.join(', ') || 'none'}. ` +
      'Start those that are down. After an upgrade, go back to the earlier version. Otherwise add --accept-loss to set the commands aside.'
  return { text: [...commands.map(formatCommand), advice].join('\n'), facts }
}

const formatCommand = ({ command, incident, reason }: FailingCommand): string =>
  `incident ${incident}: ${command}: ${reason}`

function explain(error: unknown): never {
  if (!(error instanceof EntryError)) throw error
  const why = error.cause instanceof Error ? error.cause.message : String(error.cause)
  const advice =
    error.code === 'feature_unknown' ? '' : '; martillo state drop-entry discards the whole entry'
  throw new CliFailure(
    exitCodes.refused,
    `entry ${error.index} of term ${error.term} has no command that can be set aside: ${why}${advice}`,
  )
}
