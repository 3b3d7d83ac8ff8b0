/**
 * Builds the view of the cluster from the reports of all reachable state nodes. It needs no leader.
 *
 * A node is up if the leaders hear from it or, without a leader, if it reported. A server or monitor is up if it is
 * connected to any node. Being up is not enough: bidding counts as stopped unless an entry has just been committed and
 * applied, and some server has a route to the leaders.
 *
 * Source: docs/internals/spec.md WATCH12, WATCH14.
 */
import { groupBy, maxBy, sumBy, uniq, uniqBy } from 'es-toolkit'
import { formatAddress } from '../lib/wire/stream.ts'
import type { ClusterView, Failover } from '../protocol/operating/cluster-view.ts'
import type { Cluster, Survey } from './cluster.ts'
import type { NodeReport } from './link/survey-wire.ts'
import { readOwnersIfAble } from './owners-read.ts'

const failoversShownMax = 10
/** A notifier authenticates as a server. */
export const notifierPrincipal = 'server:notifier'
/** So does the order service. */
export const ordersPrincipal = 'server:orders'

/** Whether a link client is a server that takes bids. */
export function isServerPrincipal(name: string): boolean {
  return name.startsWith('server:') && name !== notifierPrincipal && name !== ordersPrincipal
}

type GroupReport = NodeReport['groups'][number] & { readonly reporter: number }

interface Sighting {
  readonly isUp: boolean
  readonly hasFailed: boolean
  readonly down: { readonly downSince?: number }
}

/** A monitor's lease is held under its name and a random suffix for the run. */
export const findMonitorName = (monitorId: string): string => monitorId.replace(/\.[0-9a-f]+$/, '')

export async function readClusterView(
  cluster: Pick<Cluster, 'probe' | 'read' | 'status' | 'survey'>,
  nowMs: number,
): Promise<ClusterView> {
  const survey = await (cluster.survey?.() ?? surveyOneProcess(cluster))
  return buildClusterView(survey, nowMs, cluster.survey === undefined)
}

async function surveyOneProcess(cluster: Pick<Cluster, 'probe' | 'read' | 'status'>): Promise<Survey> {
  const commits = await cluster.probe?.()
  const address = { host: '', port: 0 }
  const groups = await Promise.all(
    cluster.status().groups.map(async ({ commitIndex, groupId, ready, term }) => {
      const self = { nodeId: 1, role: 'voter', isActive: true, matchIndex: commitIndex, address } as const
      const owners = await readOwnersIfAble(cluster, groupId)
      return { term, commitIndex, owners, ...(ready && { members: [self] }) }
    }),
  )
  const servers = groups.flatMap(({ owners }) => owners.servers.filter(({ standing }) => standing === 'live'))
  const names = [notifierPrincipal, ...servers.map(({ serverId }) => `server:${serverId}`)]
  const clients = names.map((name) => ({ name, hasFailed: false }))
  const report = { groups, clients, lostPeers: [], failovers: [] }
  return {
    groupCount: groups.length,
    members: [{ nodeId: 1, address }],
    reports: new Map([[1, report]]),
    commits,
  }
}

function buildClusterView(survey: Survey, nowMs: number, isOneProcess: boolean): ClusterView {
  const reports = [...survey.reports.values()]
  const groups = pickGroupReports(survey)
  const clients = mergeClients(reports)
  const nodes = listNodes(survey, groups)
  const servers = listServers(survey, groups, clients)
  const monitors = listMonitors(groups, clients)
  const notifier = clients.get(notifierPrincipal)
  const waiting = reports.find(({ queued }) => queued !== undefined)?.queued

  const voters = nodes.filter(({ id }) => !isLearner(id, groups))
  const isLed = groups.filter(({ members }) => members !== undefined).length === survey.groupCount
  const all = [...nodes, ...servers, ...monitors]
  const isWhole = countUp(all) === all.length && notifier?.isUp !== false
  const running = isWhole ? 'healthy' : 'degraded'
  const { commits } = survey

  return {
    at: nowMs,
    status: isLed && commits !== false && countUp(servers) > 0 ? running : 'stopped',
    ...(commits !== undefined && { commits }),
    isOneProcess,
    groups: survey.groupCount,
    spare: {
      nodes: Math.max(0, countUp(voters) - Math.floor(voters.length / 2) - 1),
      servers: Math.max(0, countUp(servers) - 1),
      monitors: Math.max(0, countUp(monitors) - 1),
    },
    nodes,
    servers,
    monitors,
    queue: {
      outbox: sumBy(
        groups.flatMap(({ owners }) => owners.servers),
        ({ outboxEntries }) => outboxEntries,
      ),
      ...(waiting !== undefined && { waiting }),
      ...(notifier && { notifier: notifier.isUp ? 'up' : 'down', ...notifier.down }),
    },
    failovers: mergeFailovers(reports),
  }
}

/** Counts the members that do their work. */
function countUp(members: readonly { status: string; isStalled?: boolean; route?: string }[]): number {
  return members.filter(({ isStalled, route, status }) => status !== 'down' && !isStalled && route !== 'none')
    .length
}

/** A leader lists no members while it is stalled or still catching up. */
const isOfLeader = ({ members, progress, reporter }: GroupReport): boolean =>
  members !== undefined || progress?.leaderId === reporter

/** For each group, the report of its leader in the latest term, or else the most advanced one. */
function pickGroupReports({ groupCount, reports }: Survey): GroupReport[] {
  return Array.from({ length: groupCount }).flatMap((_, group) => {
    const all = [...reports].flatMap(([reporter, { groups }]) =>
      groups[group] === undefined ? [] : [{ ...groups[group], reporter }],
    )
    const leaders = all.filter(isOfLeader)
    return maxBy(leaders, ({ term }) => term) ?? maxBy(all, ({ commitIndex }) => commitIndex) ?? []
  })
}

const isLearner = (id: number, groups: readonly GroupReport[]): boolean =>
  groups.some(({ members }) => members?.some(({ nodeId, role }) => nodeId === id && role === 'learner'))

function listNodes({ members, reports }: Survey, groups: readonly GroupReport[]): ClusterView['nodes'] {
  const rows = groups.flatMap(({ commitIndex, members = [] }) =>
    members.map((row) => ({ ...row, lag: Math.max(0, commitIndex - row.matchIndex) })),
  )
  const lostPeers = [...reports.values()].flatMap((report) => report.lostPeers)
  const known = uniqBy(rows.length > 0 ? rows : members, ({ nodeId }) => nodeId)
  return known
    .sort((a, b) => a.nodeId - b.nodeId)
    .map(({ address, nodeId: id }) => {
      const own = rows.filter(({ nodeId }) => nodeId === id)
      const leads = groups.flatMap((one, group) => (isOfLeader(one) && one.reporter === id ? [group] : []))
      const node = { id, ...(address.port > 0 && { address: formatAddress(address) }), leads }
      if (leads.length === 0 && !(own.length > 0 ? own.some(({ isActive }) => isActive) : reports.has(id))) {
        const times = lostPeers.filter(([nodeId]) => nodeId === id).map(([, atMs]) => atMs)
        return { ...node, status: 'down', ...(times.length > 0 && { downSince: Math.max(...times) }) }
      }
      const role = isLearner(id, groups) ? 'learner' : 'follower'
      const lag = own.length > 0 && { lag: sumBy(own, (row) => row.lag) }
      return {
        ...node,
        status: leads.length > 0 ? 'leader' : role,
        ...lag,
        ...judgeProgress(reports.get(id)),
      }
    })
}

function judgeProgress(
  report: NodeReport | undefined,
): Pick<ClusterView['nodes'][number], 'isStalled' | 'unapplied'> {
  const groups = report?.groups ?? []
  const unapplied = sumBy(groups, ({ commitIndex, progress }) =>
    Math.max(0, commitIndex - (progress?.appliedIndex ?? commitIndex)),
  )
  const isStalled = groups.some(({ progress }) => progress?.isStalled)
  return { ...(unapplied > 0 && { unapplied }), ...(isStalled && { isStalled }) }
}

/** How a running server reaches the leaders: the worst over all groups. `undefined`: directly, or it is not known. */
function findRoute(
  { reports }: Survey,
  groups: readonly GroupReport[],
  serverId: string,
): ClusterView['servers'][number]['route'] {
  const connected = [...reports].filter(([, { clients }]) =>
    clients.some(({ lostAt, name }) => name === `server:${serverId}` && lostAt === undefined),
  )

  const routes = groups.map(({ members, owners, progress, reporter: leaderId }, group) => {
    if (members === undefined || connected.some(([nodeId]) => nodeId === leaderId)) return undefined

    const hasForwarder = connected.some(([, report]) => report.groups[group]?.progress?.leaderId === leaderId)
    const isDead = owners.servers.some((one) => one.serverId === serverId && one.standing === 'dead')
    if (progress !== undefined && hasForwarder && !isDead) return 'forwarded'

    // A node that did not report may be the one that forwards.
    return members.every(({ isActive, nodeId }) => !isActive || reports.has(nodeId)) ? 'none' : undefined
  })
  return routes.includes('none') ? 'none' : routes.find((route) => route !== undefined)
}

function mergeClients(reports: readonly NodeReport[]): ReadonlyMap<string, Sighting> {
  const byName = groupBy(
    reports.flatMap(({ clients }) => clients),
    ({ name }) => name,
  )
  return new Map(
    Object.entries(byName).map(([name, seen]) => {
      const isUp = seen.some(({ lostAt }) => lostAt === undefined)
      const down = isUp ? {} : { downSince: Math.max(...seen.map(({ lostAt = 0 }) => lostAt)) }
      return [name, { isUp, hasFailed: seen.some(({ hasFailed }) => hasFailed), down }]
    }),
  )
}

function listIds(clients: ReadonlyMap<string, Sighting>, role: 'server:' | 'monitor:'): string[] {
  const names = [...clients.keys()].filter((name) => name.startsWith(role) && name !== notifierPrincipal)
  return names.map((name) => name.slice(role.length)).sort()
}

/** A server that stopped in an orderly way has left, and is not listed. */
function listServers(
  survey: Survey,
  groups: readonly GroupReport[],
  clients: ReadonlyMap<string, Sighting>,
): ClusterView['servers'] {
  const owners = groups.flatMap((group) => group.owners.servers)
  const present = owners.filter(({ standing }) => standing !== 'left').map(({ serverId }) => serverId)
  const failed = listIds(clients, 'server:').filter((id) => clients.get(`server:${id}`)?.hasFailed)
  // Stalled nodes cannot read the owners, but they know who is connected.
  const isUnread = groups.some(({ progress }) => progress?.isStalled)
  const connected = listIds(clients, 'server:').filter(
    (id) => isUnread && isServerPrincipal(`server:${id}`) && clients.get(`server:${id}`)?.isUp,
  )
  return uniq([...present, ...failed, ...connected])
    .sort()
    .map((id) => {
      const seen = clients.get(`server:${id}`)
      const auctions = sumBy(owners, (owner) => (owner.serverId === id ? owner.auctions : 0))
      if (!seen?.isUp) return { id, status: 'down', auctions, ...seen?.down }

      const route = findRoute(survey, groups, id)
      return { id, status: 'up', auctions, ...(route && { route }) }
    })
}

function listMonitors(
  groups: readonly GroupReport[],
  clients: ReadonlyMap<string, Sighting>,
): ClusterView['monitors'] {
  const holders = groups.flatMap(({ owners: { lease } }) => (lease ? [findMonitorName(lease.monitorId)] : []))
  return listIds(clients, 'monitor:').map((id) => {
    const seen = clients.get(`monitor:${id}`)
    if (!seen?.isUp) return { id, status: 'down', ...seen?.down }
    return { id, status: holders.includes(id) ? 'active' : 'standby' }
  })
}

/** Several nodes record each failover. The first to see it has the truest time. */
function mergeFailovers(reports: readonly NodeReport[]): Failover[] {
  const all = reports.flatMap(({ failovers }) => failovers).sort((a, b) => a.at - b.at)
  return uniqBy(all, ({ from, group, kind, serial }) =>
    [kind, group, serial, kind === 'server' && from].join(),
  )
    .reverse()
    .slice(0, failoversShownMax)
    .map(({ serial: _, to, ...failover }) => ({ ...failover, to: [...to] }))
}
