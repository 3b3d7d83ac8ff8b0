/**
 * Puts a `ClusterView` into words, once for the office, the monitor's page and the command line.
 *
 * The web pages pass their translating template tag as `t`, so every text here needs its Spanish.
 */
import type { ClusterView, Failover } from './cluster-view.ts'
import { describeProblem, english, type Tag } from './member-problems.ts'

export interface MemberCard {
  readonly name: string
  /** `leading` marks the Raft leader and the active monitor. */
  readonly tone: 'leading' | 'up' | 'down'
  readonly status: string
  readonly facts: readonly string[]
}

export interface ClusterTier {
  readonly kind: 'servers' | 'nodes' | 'monitors' | 'queue'
  readonly title: string
  readonly purpose: string
  /** How the tier is connected to the rest. */
  readonly link: string
  readonly cards: readonly MemberCard[]
  readonly margin: string
  readonly isAtRisk: boolean
}

export interface ClusterPicture {
  readonly headline: string
  /** Who leads, and how many more state nodes can fail. */
  readonly summary: string
  readonly tiers: readonly ClusterTier[]
  readonly failovers: readonly { readonly ago: string; readonly text: string }[]
}

export function describeCluster(view: ClusterView, t: Tag = english): ClusterPicture {
  const tiers = [describeServers, describeNodes, describeMonitors, describeQueue].map((one) =>
    addProblems(one(view, t), view, t),
  )
  const down = tiers.flatMap(({ cards }) => cards.filter(({ tone }) => tone === 'down'))

  // A member's server, node and monitor fail together, so the headline names the member once.
  const unwell = (view.members ?? []).filter(({ health }) => health !== 'well')
  const missing = [...down, ...unwell.filter(({ health }) => health === 'fault')]
  const names = [...new Set(missing.map(({ name }) => name))].join(', ')
  const toCheck = unwell.map(({ name }) => name).join(', ')

  const headlines = {
    healthy: t`Everything is running`,
    degraded:
      names === '' ? t`Bidding continues, but check ${toCheck}` : t`Bidding continues without ${names}`,
    stopped: t`Bidding has stopped`,
  }
  return {
    headline: headlines[view.status],
    summary: summarize(view, t),
    tiers,
    failovers: view.failovers.map((one) => ({
      ago: t`${formatSpan(view.at - one.at)} ago`,
      text: describeFailover(one, view, t) + (view.groups > 1 ? ` (${t`group ${one.group}`})` : ''),
    })),
  }
}

/** The picture as lines of English text. */
export function listClusterLines(view: ClusterView): string[] {
  const { failovers, headline, summary, tiers } = describeCluster(view)
  return [
    `${headline}. ${summary}`,
    ...tiers.flatMap(({ cards, margin, title }) => [
      `${title}: ${margin}`,
      ...cards.map(({ facts, name, status }) => `  ${name.padEnd(11)} ${[status, ...facts].join(', ')}`),
    ]),
    ...(failovers.length > 0 ? ['Recent failovers:'] : []),
    ...failovers.map(({ ago, text }) => `  ${ago.padEnd(11)} ${text}`),
  ]
}

const isOfMembers = ({ members }: ClusterView): boolean => members !== undefined

const nameMembers = (ids: readonly (string | number)[]): string => ids.map((id) => `member-${id}`).join(', ')

/** Says why a part of a member is out of service, or else adds the member's problems to its state node. */
function addProblems(tier: ClusterTier, { members }: ClusterView, t: Tag): ClusterTier {
  const cards = tier.cards.map((card): MemberCard => {
    const { health, problems = [] } = members?.find(({ name }) => name === card.name) ?? {}
    if (problems.some(({ code }) => code === 'down')) return card

    const labels = problems.map((problem) => describeProblem(problem, t).label)
    if (card.tone === 'down' && health === 'fault') return { ...card, status: labels.join(', ') }
    return tier.kind === 'nodes' ? { ...card, facts: [...card.facts, ...labels] } : card
  })
  return { ...tier, cards }
}

function nameLeaders(ids: readonly number[], view: ClusterView, t: Tag): string {
  if (isOfMembers(view)) return t`Led by ${nameMembers(ids)}.`
  return ids.length === 1 ? t`Node ${ids.join()} leads.` : t`Nodes ${ids.join(', ')} lead.`
}

function summarize(view: ClusterView, t: Tag): string {
  const { commits, groups, isOneProcess, nodes, spare } = view
  if (isOneProcess && commits === false) return t`Nothing can be saved. Check the disk and the log.`
  if (isOneProcess) return t`One process does all the work. If it stops, bidding waits until it is restarted.`
  const voters = nodes.filter(({ status }) => status !== 'learner')
  const up = voters.filter(({ status }) => status !== 'down').length
  const count = t`State nodes up: ${up} of ${voters.length}.`
  const leaders = nodes.filter(({ status }) => status === 'leader')
  if (leaders.flatMap(({ leads }) => leads).length < groups)
    return `${t`There is no leader.`} ${count} ${t`An election needs ${Math.floor(voters.length / 2) + 1}.`}`
  const ids = leaders.map(({ id }) => id)
  const who = nameLeaders(ids, view, t)
  if (view.status === 'stopped') return `${who} ${count} ${explainStop(view, t)}`
  const margin =
    spare.nodes === 0 ? t`If one more fails, bidding stops.` : t`The cluster can lose ${spare.nodes} more.`
  return `${who} ${count} ${margin}`
}

/** Says why bidding has stopped although every group has a leader. */
function explainStop({ commits, nodes, servers }: ClusterView, t: Tag): string {
  if (nodes.some(({ isStalled, status }) => isStalled && status === 'leader'))
    return t`The leader cannot apply an entry: run martillo state set-aside.`
  if (commits === false) return t`Nothing commits. Check the disks and the network of the state nodes.`
  return servers.some(({ status }) => status === 'up')
    ? t`No server reaches the leader.`
    : t`No server is up.`
}

function describeServers(view: ClusterView, t: Tag): ClusterTier {
  const cards = view.servers.map(({ auctions, downSince, id, route, status }): MemberCard => {
    const facts = [t`auctions: ${auctions}`]
    if (route === 'none') return { name: id, tone: 'down', status: t`cut off from the leader`, facts }
    if (route === 'forwarded') facts.push(t`reaches the leader through a follower`)
    return status === 'down'
      ? { ...describeDown(id, downSince, view, t), facts }
      : { name: id, tone: 'up', status: t`up`, facts }
  })
  return {
    kind: 'servers',
    title: t`Servers`,
    purpose: t`Take bids, push prices and close auctions on time.`,
    link: t`Bidders connect to any server, by WebSocket or HTTP`,
    cards,
    ...describeMargin(cards, view.spare.servers, view, t),
  }
}

function describeNodes(view: ClusterView, t: Tag): ClusterTier {
  const statuses = { leader: t`leader`, follower: t`follower`, learner: t`joining` }
  const cards = view.nodes.map((node): MemberCard => {
    const { address, downSince, id, isStalled, lag, leads, status, unapplied } = node
    const name = isOfMembers(view) ? nameMembers([id]) : t`node ${id}`
    const facts = address === undefined ? [] : [address]
    if (status === 'down') return { ...describeDown(name, downSince, view, t), facts }
    if (view.groups > 1 && leads.length > 0) facts.push(t`groups: ${leads.join(', ')}`)
    const behind = (lag ?? 0) + (unapplied ?? 0)
    if (behind > 0) facts.push(t`entries behind: ${behind}`)
    else if (lag !== undefined) facts.push(t`up to date`)
    if (isStalled) return { name, tone: 'down', status: t`stalled`, facts }
    return { name, tone: status === 'leader' ? 'leading' : 'up', status: statuses[status], facts }
  })
  return {
    kind: 'nodes',
    title: t`State nodes`,
    purpose: t`Agree on one order of bids with Raft. A bid is acknowledged once a majority has it on disk.`,
    link: t`Every bid goes to the leader`,
    cards,
    ...describeMargin(cards, view.spare.nodes, view, t),
  }
}

function describeMonitors(view: ClusterView, t: Tag): ClusterTier {
  const cards = view.monitors.map(({ downSince, id, status }): MemberCard => {
    if (status === 'down') return describeDown(id, downSince, view, t)
    return status === 'active'
      ? { name: id, tone: 'leading', status: t`active`, facts: [] }
      : { name: id, tone: 'up', status: t`standby`, facts: [] }
  })
  return {
    kind: 'monitors',
    title: t`Monitors`,
    purpose: t`Move a dead server’s auctions to the others.`,
    link: t`Heartbeats`,
    cards,
    ...describeMargin(cards, view.spare.monitors, view, t),
  }
}

function describeQueue(view: ClusterView, t: Tag): ClusterTier {
  const { downSince, notifier, outbox, waiting } = view.queue
  const cards: MemberCard[] = []
  if (notifier === 'down') cards.push(describeDown(t`notifier`, downSince, view, t))
  if (notifier === 'up') cards.push({ name: t`notifier`, tone: 'up', status: t`up`, facts: [] })
  const counts = [t`in the outbox: ${outbox}`]
  if (waiting !== undefined) counts.push(t`in the queue: ${waiting}`)
  return {
    kind: 'queue',
    title: t`Queue`,
    purpose: t`Delivers webhooks, push and e-mail, in order for each buyer.`,
    link: t`Notifications`,
    cards,
    margin: counts.join(', '),
    isAtRisk: notifier === 'down',
  }
}

function describeDown(name: string, since: number | undefined, { at }: ClusterView, t: Tag): MemberCard {
  const status = since === undefined ? t`down` : t`down for ${formatSpan(at - since)}`
  return { name, tone: 'down', status, facts: [] }
}

function describeMargin(cards: readonly MemberCard[], spare: number, view: ClusterView, t: Tag) {
  if (spare > 0) return { margin: t`can lose ${spare} more`, isAtRisk: false }
  if (view.isOneProcess)
    return { margin: cards.length > 0 ? t`in this process` : t`not needed with one server`, isAtRisk: false }
  const isAnyUp = cards.some(({ tone }) => tone !== 'down')
  return { margin: isAnyUp ? t`none to spare` : t`none is known to be up`, isAtRisk: true }
}

function describeFailover({ auctions = 0, from, kind, to }: Failover, view: ClusterView, t: Tag): string {
  const heirs = to.join(', ')
  if (kind === 'leader' && isOfMembers(view))
    return t`${nameMembers(to)} replaced ${nameMembers([from])} as leader`
  if (kind === 'leader') return t`Node ${heirs} replaced node ${from} as leader`
  if (kind === 'monitor') return t`${heirs} replaced ${from} as the active monitor`
  return t`${heirs} took over from ${from}; auctions moved: ${auctions}`
}

function formatSpan(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000))
  if (seconds < 120) return `${seconds} s`
  const minutes = Math.floor(seconds / 60)
  return minutes < 120 ? `${minutes} min` : `${Math.floor(minutes / 60)} h`
}
