/**
 * What the other processes of a cluster learn from the state nodes' health ports: drill mode, and the health of the backup.
 *
 * Each node records drill mode in its own folder. It has ended once any node says so, and a node that missed the end is told.
 * A replacement is the exception: one node finds the mark, and that counts until an operator overrules it.
 *
 * A trial is also announced on the cluster link, so that it holds a process that reaches no health port.
 */
import { z } from 'zod'
import { sleep } from '../../lib/runtime/clock.ts'
import { Drill, type DrillReason, drillReasons } from '../../lib/runtime/drill.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import { type BackupHealth, backupHealth } from '../../protocol/operating/backup.ts'
import { deadlines } from '../process/settings.ts'
import { BackupError } from './backup-error.ts'
import { announceDrill, type DrillParts } from './drill-mode.ts'
import type { BackupConfig } from './settings.ts'

const responseMs = 2_000
const pollMs = 2_000
/** A node's health port opens a moment after the node. */
const firstAttempts = 3

const nodeStatus = z.object({
  drill: z.enum([...drillReasons, 'ended']).optional(),
  backup: z.object(backupHealth.shape).optional(),
})

type NodeStatus = z.infer<typeof nodeStatus>

interface ClusterOptions extends DrillParts {
  readonly config: Pick<BackupConfig, 'backupNodes' | 'drill'>
  readonly healthToken: () => string | undefined
}

interface FollowOptions extends ClusterOptions {
  /** What the nodes have said of drill mode on this process's link, if it has one. */
  readonly readLinkedDrill: () => string | undefined
}

/** Resolves with `undefined` if the node is down or refuses. */
async function callNode({ healthToken }: ClusterOptions, method: string, url: URL): Promise<unknown> {
  const headers = { authorization: `Bearer ${healthToken() ?? ''}` }
  return await fetch(url, { method, headers, signal: AbortSignal.timeout(responseMs) })
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined)
}

const endOnNode = (options: ClusterOptions, url: string): Promise<unknown> =>
  callNode(options, 'DELETE', new URL('/drill', url))

/** The status of each node that responds. */
async function readNodes(options: ClusterOptions): Promise<readonly NodeStatus[]> {
  const urls = options.config.backupNodes
  const all = await Promise.all(
    urls.map(
      async (url) => nodeStatus.safeParse(await callNode(options, 'GET', new URL('/status', url))).data,
    ),
  )
  if (all.some((node) => node?.drill === 'ended'))
    await Promise.all(
      urls
        .filter((_, at) => !['ended', 'replaced'].includes(all[at]?.drill ?? 'ended'))
        .map((url) => endOnNode(options, url)),
    )
  return all.filter((node) => node !== undefined)
}

export async function readClusterBackup(options: ClusterOptions): Promise<BackupHealth> {
  const found = (await readNodes(options)).map(({ backup }) => backup)
  if (found.length === 0) return { state: 'unknown' }
  const others = found.find((health) => health !== undefined)
  return found.find((health) => health?.lagMs !== undefined) ?? others ?? { state: 'off' }
}

/** Only a trial that somebody asked for counts: a process could not end a mere suspicion without the health ports. */
function readLinkedTrial({ readLinkedDrill }: FollowOptions): NodeStatus[] {
  const drill = readLinkedDrill()
  return drill === 'requested' || drill === 'setting' || drill === 'ended' ? [{ drill }] : []
}

function findReason(nodes: readonly NodeStatus[]): DrillReason | undefined {
  const isGiven = (state: string): boolean => nodes.some((node) => node.drill === state)
  return isGiven('ended') && !isGiven('replaced') ? undefined : drillReasons.find(isGiven)
}

/** `mayBeCutOff`: a network policy may keep this role from the health ports, so it asks only once. */
export async function followClusterDrill(
  start: StartService,
  options: FollowOptions,
  mayBeCutOff = false,
): Promise<Drill> {
  const { clock, config, logger } = options
  let nodes = await readNodes(options)
  for (let attempt = 1; nodes.length === 0 && config.backupNodes.length > 0; attempt++) {
    if (mayBeCutOff || attempt === firstAttempts) {
      logger[mayBeCutOff ? 'info' : 'warn']('drill_unknown', {
        effect:
          'none of MARTILLO_BACKUP_NODES responds, so this process cannot learn that the cluster is replaced',
      })
      break
    }
    await sleep(clock, 500)
    nodes = await readNodes(options)
  }
  const isTrial = findReason(readLinkedTrial(options)) !== undefined
  const addTrial = (found: readonly NodeStatus[]): readonly NodeStatus[] =>
    isTrial ? [...found, ...readLinkedTrial(options)] : found
  const drill = new Drill(config.drill ? 'setting' : findReason(addTrial(nodes)), async () => {
    const results = await Promise.all(config.backupNodes.map((url) => endOnNode(options, url)))
    if (results.every((result) => result === undefined))
      throw new BackupError(
        "no state node recorded the end of drill mode: give this server the nodes' health addresses in MARTILLO_BACKUP_NODES",
      )
  })
  announceDrill(drill, options)
  const isCutOff = config.backupNodes.length === 0 || (mayBeCutOff && nodes.length === 0)
  if ((isCutOff && !isTrial) || drill.reason === 'setting') return drill
  async function turn(): Promise<boolean> {
    const before = drill.reason
    const current = await readNodes(options)
    const reason = findReason(addTrial(current))
    // The node that gave the reason may be down, and a response may be older than an operator's decision.
    const isKnown =
      reason !== undefined ||
      (before !== 'replaced' && addTrial(current).some((node) => node.drill === 'ended'))
    if (drill.reason === before && (isKnown || current.length === config.backupNodes.length))
      drill.follow(reason)
    return false
  }
  const onFault = (error: unknown): void => logger.warn('drill_unknown', { error })
  await start({
    ...deadlines,
    name: 'drill',
    start: async () => new Loop({ clock, random: Math.random, idleMs: pollMs, turn, onFault }),
    stop: (loop) => loop.stop(),
  })
  return drill
}
