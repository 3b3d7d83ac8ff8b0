import type { Drill } from '../../../lib/runtime/drill.ts'
import type { Metrics } from '../../../lib/runtime/metrics.ts'
import { cutOffHeader } from '../../../protocol/http/server-status.ts'
import type { Cluster } from '../../../state-cluster/engine.ts'
import type { Identity } from '../auth/auth.ts'
import { faultMessage, jsonAnswer, problemAnswer } from '../http/answers.ts'
import { senderOf } from '../http/call-parts.ts'
import type { Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { configureHouse, shiftClock, showHouse } from './house-settings.ts'

export interface DeploymentContext {
  readonly cluster: Cluster
  readonly drill?: Drill | undefined
  readonly registry: Metrics
  readonly beforeUpgrade?: (() => Promise<void>) | undefined
  readonly isDraining: () => boolean
  readonly isCutOff: () => boolean
  readonly notePollingClient: (identity: Identity) => void
  readonly isSecondSite?: (() => boolean) | undefined
  readonly readAuctionTime: () => number
}

/** Health checks and metrics. */
export function processHandlers({
  cluster,
  drill,
  isCutOff,
  isDraining,
  notePollingClient,
  isSecondSite,
  readAuctionTime,
  registry,
}: DeploymentContext) {
  const alive = (): HttpAnswer => jsonAnswer(200, { status: 'up' })
  return {
    isUp: alive,
    isAlive: alive,
    // The transport handles valid WebSocket upgrades, so only other requests get here.
    openSocket: () => problemAnswer('upgrade_required', {}, { Upgrade: 'websocket' }),
    isReady: ({ identity }) => {
      if (isDraining()) return problemAnswer('draining')
      if (drill?.reason === 'replaced')
        return problemAnswer('unavailable', { detail: faultMessage('replaced') })
      if (isSecondSite?.())
        return problemAnswer('unavailable', {
          detail:
            'this server is empty, and another cluster expects a member here: is its data disk mounted?',
        })

      // This request is the heartbeat of a polling session. A load balancer's check has no token.
      if (identity !== undefined) notePollingClient(identity)

      // A client without WebSockets learns from these headers what `hello` tells the others.
      const headers = {
        'Server-Time': String(Math.round(readAuctionTime())),
        ...(isCutOff() && { [cutOffHeader]: 'true' }),
        ...(identity && { 'Token-Subject': identity.subject, 'Token-Roles': [...identity.roles].join() }),
      }
      return cluster.status().ready
        ? jsonAnswer(200, { status: 'ready' }, headers)
        : problemAnswer('unavailable', { detail: 'no leader of the state nodes is reachable' })
    },
    readMetrics: async () => {
      const headers = { 'Content-Type': registry.contentType, 'Cache-Control': 'no-store' }
      return { status: 200, headers, body: await registry.text() }
    },
  } satisfies Partial<Handlers>
}

export function houseHandlers({ beforeUpgrade, cluster }: DeploymentContext) {
  return {
    showHouse: (call) => showHouse(call.cluster),
    async configureHouse(call, body) {
      try {
        if (body.features !== undefined) await beforeUpgrade?.()
      } catch (error) {
        return problemAnswer('terms_invalid', { detail: (error as Error).message })
      }
      return await configureHouse(cluster, body, {
        by: senderOf(call, body.reason),
        ifMatch: call.request.header('if-match'),
      })
    },
    shiftClock: (call, { reason, to }) => shiftClock(cluster, to, senderOf(call, reason)),
  } satisfies Partial<Handlers>
}
