/**
 * The state of a whole deployment, which the office, the monitor's page, `state members` and `doctor` all show.
 *
 * Source: docs/reference/spec.md WATCH12.
 */
import { z } from 'zod'
import { count, instantMs } from './fields.ts'

const downSince = instantMs.exactOptional().describe('When it was lost, if a running state node saw that')

const node = z.strictObject({
  id: count,
  address: z.string().exactOptional(),
  status: z.enum(['leader', 'follower', 'learner', 'down']),
  leads: z.array(count).describe('The groups that it leads'),
  lag: count
    .exactOptional()
    .describe('Committed log entries that it lacks. Absent if down or without a leader'),
  downSince,
})

const server = z.strictObject({
  id: z.string(),
  status: z.enum(['up', 'down']),
  auctions: count.describe('Auctions that have not ended, and whose timers it runs'),
  downSince,
})

const monitor = z.strictObject({ id: z.string(), status: z.enum(['active', 'standby', 'down']), downSince })

const failover = z.strictObject({
  at: instantMs,
  kind: z.enum(['leader', 'server', 'monitor']),
  group: count,
  from: z.string().describe('The id of the node, server or monitor that was replaced'),
  to: z.array(z.string()),
  auctions: count.exactOptional().describe("How many of a server's auctions were moved"),
})
export type Failover = z.infer<typeof failover>

export const clusterView = z.strictObject({
  at: instantMs,
  status: z
    .enum(['healthy', 'degraded', 'stopped'])
    .describe('`degraded`: a member is down. `stopped`: a group has no leader, or no server is up'),
  isOneProcess: z.boolean().describe('Everything runs in one process, as with `martillo start`'),
  groups: count,
  spare: z
    .strictObject({ nodes: count, servers: count, monitors: count })
    .describe('How many more of each can fail while the others still do their work'),
  nodes: z.array(node),
  servers: z.array(server),
  monitors: z.array(monitor),
  queue: z.strictObject({
    outbox: count.describe('Notifications in the replicated state that no server has published yet'),
    waiting: count.exactOptional().describe('Messages in the queue, if a notifier has counted them lately'),
    notifier: z
      .enum(['up', 'down'])
      .exactOptional()
      .describe('Absent if no notifier has connected to the state nodes'),
    downSince,
  }),
  failovers: z.array(failover).describe('The latest, newest first'),
})
export type ClusterView = z.infer<typeof clusterView>
