/**
 * The state of a whole deployment, which the office, the monitor's page, `state members` and `doctor` all show.
 *
 * Source: docs/internals/spec.md WATCH12.
 */

import { z } from 'zod'
import { count, instantMs } from '../values/fields.ts'
import { memberVerdict } from './members.ts'

const downSince = instantMs.exactOptional().describe('When it was lost, if a running state node saw that')

const node = z.strictObject({
  id: count,
  address: z.string().exactOptional(),
  status: z.enum(['leader', 'follower', 'learner', 'down']),
  leads: z.array(count).describe('The groups that it leads'),
  lag: count
    .exactOptional()
    .describe('Committed log entries that it lacks. Absent if down or without a leader'),
  unapplied: count.exactOptional().describe('Committed log entries that it has, but has not applied'),
  isStalled: z
    .boolean()
    .exactOptional()
    .describe('It runs, but cannot get past an entry without an operator'),
  downSince,
})

const server = z.strictObject({
  id: z.string(),
  status: z.enum(['up', 'down']),
  auctions: count.describe('Auctions that have not ended, and whose timers it runs'),
  route: z
    .enum(['forwarded', 'none'])
    .exactOptional()
    .describe('Present if it is not connected to a leader. `forwarded`: a follower passes its bids on'),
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
    .describe(
      '`degraded`: a member is down, stalled or cut off, or has another problem. `stopped`: a bid would not commit',
    ),
  commits: z
    .boolean()
    .exactOptional()
    .describe(
      'Whether every group committed and applied an entry just now. Absent if a leader is too old to tell',
    ),
  isOneProcess: z.boolean().describe('Everything runs in one process, as with `martillo start`'),
  groups: count,
  spare: z
    .strictObject({ nodes: count, servers: count, monitors: count })
    .describe('How many more of each can fail while the others still do their work'),
  members: z
    .array(memberVerdict)
    .exactOptional()
    .describe('The health of each machine, in a cluster of members'),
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
