/**
 * The monitor's status page for operators, which reloads every second.
 *
 * It shows what `/status` returns as JSON: the picture of the cluster, and below it this monitor's own details. All
 * names are HTML-escaped.
 *
 * Source: docs/internals/spec.md WATCH11.
 */
import { type ClusterTier, describeCluster, listClusterLines } from '../protocol/operating/cluster-picture.ts'
import type { ClusterView } from '../protocol/operating/cluster-view.ts'
import type { Watched } from './detector.ts'
import type { MonitorStatus } from './monitor.ts'
import { style } from './page-style.ts'

/** One whole HTML page. `nowMs`: epoch ms. */
export function monitorPage(status: MonitorStatus, nowMs: number): string {
  const owners = listOwnerRows(status)
  const state = listGroupRows(status)
  const moved = listReassignmentRows(status, nowMs)

  const acting = status.isActing ? 'This monitor is active.' : 'This monitor is on standby.'
  const held = status.groups.map(({ groupId, owners: view }) => {
    const lease = view?.lease
    return lease === undefined
      ? `group ${groupId}: no monitor yet`
      : `group ${groupId}: ${text(lease.monitorId)}, token ${lease.token}`
  })

  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta http-equiv="refresh" content="1">
<meta name="viewport" content="width=device-width"><title>Martillo monitor</title><style>${style}</style>
<h1>Martillo cluster</h1><p class="old bad">This view is not current: the monitor does not respond.</p>
${status.view === undefined ? '' : drawCluster(status.view)}
<h2>Monitor ${text(status.monitorId)}</h2><p>${acting} <span class="quiet">${held.join(' · ')}</span></p>
<h3>Owners</h3>${table(['server', 'group', 'status', 'epoch', 'link', 'sockets', 'auctions', 'outbox', 'last heartbeat'], owners)}
<h3>Groups</h3>${table(['group', 'state', 'term', 'committed', 'lag', 'open', 'auctions', 'outbox'], state)}
<h3>Reassignments by this monitor</h3>${table(['ago', 'server', 'group', 'reason', 'auctions', 'outbox', 'took'], moved)}</html>`
}

function listOwnerRows({ groups, watched }: MonitorStatus): string[][] {
  const links = new Map(watched.map((one) => [one.serverId as string, one]))
  return groups.flatMap(({ groupId, owners: view }) =>
    (view?.servers ?? []).map((server) => {
      const link = links.get(server.serverId)
      return [
        text(server.serverId),
        `${groupId}`,
        server.standing === 'dead' ? bad('dead') : server.standing,
        `${server.epoch}`,
        drawLinkState(link),
        `${link?.sockets ?? '–'}`,
        `${server.auctions}`,
        `${server.outboxEntries}`,
        seconds((view?.atMs ?? 0) - server.lastConductedMs),
      ]
    }),
  )
}

function drawLinkState(link: Watched | undefined): string {
  if (link === undefined) return '–'
  return link.state === 'up' || link.state === 'left' ? link.state : bad(link.state)
}

function listGroupRows({ cluster }: MonitorStatus): string[][] {
  return cluster.groups.map((group) => [
    `${group.groupId}`,
    group.ready ? 'has a leader' : bad('no leader'),
    `${group.term}`,
    `${group.commitIndex}`,
    `${group.commitIndex - group.appliedIndex}`,
    `${group.openAuctions}`,
    `${group.auctions}`,
    `${group.outboxLength}`,
  ])
}

function listReassignmentRows({ recent }: MonitorStatus, nowMs: number): string[][] {
  return recent.map((one) => [
    seconds(nowMs - one.atMs),
    text(one.serverId),
    `${one.groupId}`,
    one.reason,
    `${one.auctions}`,
    `${one.outboxEntries}`,
    `${one.tookMs} ms`,
  ])
}

function drawCluster(view: ClusterView): string {
  const { failovers, headline, summary, tiers } = describeCluster(view)
  const past = failovers.map((one) => `<li><span class="quiet">${one.ago}</span> ${text(one.text)}</li>`)
  return `<header data-status="${view.status}"><h2>${text(headline)}</h2><p>${summary}</p></header>
<main>${tiers.map(drawTier).join('')}</main>
<h2>Recent failovers</h2>${past.length === 0 ? '<p class="quiet">none</p>' : `<ol>${past.join('')}</ol>`}`
}

function drawTier({ cards, isAtRisk, kind, link, margin, purpose, title }: ClusterTier): string {
  const members = cards.map(({ facts, name, status, tone }) => {
    const lines = facts.map((fact) => `<small>${text(fact)}</small>`).join('')
    return `<li data-tone="${tone}"><b>${text(name)}</b><span>${status}</span>${lines}</li>`
  })
  return `<div class="${kind}"><p class="link">${link}</p><section><h3>${title}</h3><p class="quiet">${purpose}</p>
<ul>${members.join('')}</ul><p class="${isAtRisk ? 'bad' : 'quiet'}">${margin}</p></section></div>`
}

/** The same status as a few lines of plain text. */
export function monitorLines({
  monitorId,
  isActing,
  groups,
  recent,
  view,
  watched,
}: MonitorStatus): string[] {
  const lines = [`monitor ${monitorId}: ${isActing ? 'acts' : 'stands by'}`]

  for (const { groupId, owners } of groups) {
    const { lease } = owners ?? {}
    lines.push(
      `group ${groupId}: ${lease === undefined ? 'no lease' : `lease of ${lease.monitorId}, token ${lease.token}`}`,
    )
    for (const { serverId, standing, epoch, auctions, outboxEntries } of owners?.servers ?? []) {
      const link = watched.find((one) => one.serverId === serverId)?.state ?? 'no link'
      lines.push(
        `  ${serverId}  ${standing}  epoch ${epoch}  ${link}  ${auctions} auctions  ${outboxEntries} outbox entries`,
      )
    }
  }

  for (const { atMs, serverId, reason, auctions, tookMs } of recent)
    lines.push(
      `${new Date(atMs).toISOString()}  ${serverId}  ${reason}  ${auctions} auctions in ${tookMs} ms`,
    )

  return view === undefined ? lines : [...lines, '', ...listClusterLines(view)]
}

function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '<p class="quiet">none</p>'
  const head = heads.map((one) => `<th>${one}</th>`).join('')
  const body = rows.map((row) => `<tr>${row.map((cell) => `<td>${cell}</td>`).join('')}</tr>`).join('')
  return `<div class="scroll"><table><tr>${head}</tr>${body}</table></div>`
}

function bad(words: string): string {
  return `<span class="bad">${words}</span>`
}

function seconds(ms: number): string {
  return `${(Math.max(0, ms) / 1000).toFixed(1)} s`
}

const escapes: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

function text(value: string): string {
  return value.replace(/[&<>"]/g, (one) => escapes[one] ?? one)
}
