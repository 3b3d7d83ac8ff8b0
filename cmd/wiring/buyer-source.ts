/** Lets the notifier look up buyers in the replicated state, and maintain their push subscriptions. */

import { randomBytes } from 'node:crypto'
import {
  addressesOf,
  createTiming,
  type KeySettings,
  type stateNodesSection,
} from '../../deployment/process/settings.ts'
import { waitForFloor } from '../../deployment/upgrade/features.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { ConfigOf } from '../../lib/runtime/config.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { tcpDial } from '../../lib/wire/tcp.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { PicturePlaces } from '../../server/index.ts'
import type { BuyerSource } from '../../services/notifier/index.ts'
import { type Cluster, connectCluster, notifierPrincipal, reads } from '../../state-cluster/index.ts'
import { followClusterKeys } from './cluster-keys.ts'
import { createMailSource } from './mail-source.ts'
import { createTextSource } from './text-source.ts'

/** How long a notifier waits for the state nodes before it starts without them. */
const startWaitMs = 5_000
const retryMs = 60_000
const queueCountEveryMs = 5_000

export function buyersIn(cluster: Cluster, places: PicturePlaces = {}): BuyerSource {
  return {
    mail: createMailSource(cluster, places),
    texts: createTextSource(cluster),
    find: (buyerId) => cluster.read(reads.buyer, { buyerId }),
    refresh: async () => await cluster.readBarrier?.(cluster.groups[0] as GroupId),
    async notePush(buyerId, endpointId, word) {
      await cluster.propose(cluster.groups[0] as GroupId, { type: 'note_push', buyerId, endpointId, word })
    },
    async removeEndpoint(buyerId, endpointId) {
      const reply = await cluster.propose(cluster.groups[0] as GroupId, {
        type: 'remove_endpoint',
        buyerId,
        endpointId,
      })
      if (!reply.ok) throw new Error(`the webhook was not removed: ${reply.code}`)
    },
  }
}

interface LinkParts {
  readonly config: KeySettings & {
    readonly process: { readonly timeoutScale: number }
    readonly upgrade: { readonly holdUpgrade: string | undefined }
    readonly link: ConfigOf<typeof stateNodesSection.settings>
  }
  readonly clock: Clock
  readonly logger: Logger
}

export interface OptionalBuyers {
  /** `undefined` until the state nodes have been reached. */
  current(): BuyerSource | undefined
  /** What the state nodes have said of drill mode. */
  readDrill(): string | undefined
  /** Until `close`, tells the state nodes the queue's length, for the view of the cluster. */
  reportQueue(count: () => Promise<number>): Promise<void>
  close(): Promise<void>
}

/**
 * Connects a separate notifier process to the state nodes. The link is optional, because deployments may share one
 * settings file among all processes and still firewall the notifier off from the cluster.
 */
export async function linkBuyers(parts: LinkParts): Promise<OptionalBuyers> {
  const { clock, config, logger } = parts
  const closing = new AbortController()
  const firstTry = new AbortController()
  let link: Awaited<ReturnType<typeof connect>> | undefined
  async function keepTrying(): Promise<void> {
    while (link === undefined && !closing.signal.aborted) {
      link = await connect(parts, closing.signal).catch(() => undefined)
      firstTry.abort()
      if (link === undefined) await sleep(clock, retryMs, closing.signal)
    }
    if (closing.signal.aborted) await link?.close()
    else logger.info('removed_buyers_checked')
  }
  if (config.link.stateNodes.length > 0) {
    void keepTrying()
    await sleep(clock, startWaitMs, firstTry.signal)
  }
  if (link === undefined)
    logger.warn('removed_buyers_unchecked', {
      effect:
        'notifications that were queued before a buyer was removed are still delivered, and expired push subscriptions are not removed',
      remedy:
        'give the notifier --state and the cluster secret or a certificate, and let it reach the state nodes',
    })
  return {
    current: () => link?.buyers,
    readDrill: () => link?.cluster.drill,
    async reportQueue(count) {
      while (!closing.signal.aborted) {
        // The consumer logs a queue that fails. Here the count merely expires.
        const queued = link && (await count().catch(() => undefined))
        if (queued !== undefined) link?.cluster.announce({ queued })
        await sleep(clock, queueCountEveryMs, closing.signal)
      }
    },
    async close() {
      closing.abort()
      await link?.close()
    },
  }
}

async function connect({ clock, config, logger }: LinkParts, closing: AbortSignal) {
  const keys = await followClusterKeys(config, { clock, logger })
  const cluster = await connectCluster({
    nodes: addressesOf(config.link.stateNodes),
    dial: tcpDial(keys.inUse),
    timing: createTiming(clock, config.process),
    instance: `notifier.${randomBytes(4).toString('hex')}`,
    principal: notifierPrincipal,
    hold: config.upgrade.holdUpgrade,
    limits: { startTimeoutMs: config.link.stateWaitMs },
  }).catch((error: unknown) => {
    keys.end()
    throw error
  })
  await waitForFloor(cluster, { clock, logger }, closing)
  return {
    cluster,
    buyers: buyersIn(cluster),
    async close(): Promise<void> {
      keys.end()
      await cluster.close()
    },
  }
}
