/**
 * One round of deliveries to a site's webhook: which events to post, and what the webhook stores afterwards.
 *
 * A webhook has one position in each group. A sale whose event fails becomes late: it gets a position of its own, and the
 * webhook's moves on without it.
 *
 *   on time ──an event fails──► stuck ──delivered or skipped──► catching up ──reaches the webhook's position──► on time
 *
 * After a round in which the receiver took nothing, rounds are probes: one stuck event, and one other. Each of the two has its own
 * backoff, so a receiver that is down gets few requests, and an event that it always refuses delays no other sale.
 * Source: docs/internals/spec.md SELLER4.
 */
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { bookIdOfAuction } from '../../../state-cluster/index.ts'
import { type Backlog, type LateSale, noBacklog } from './site-backlog.ts'
import type { BatchResult } from './site-batch.ts'
import type { SitePage, SiteWebhook } from './site-events.ts'

/** The longest wait before a failed delivery to a site's webhook is retried. */
const backoffMsMax = 300_000
/** Late sales of each sort, stuck and catching up, that one round reads a page for. */
const lateSalesPerRound = 16

interface Waiting {
  readonly event: SiteEvent
  readonly saleId: string
  readonly group: number
  readonly position: number
}

/** Reads a page of the group with this index. If the group is down, the page is empty and ends at `after`. */
export type ReadPage = (group: number, after: number) => Promise<SitePage>

export interface Round {
  /** One page for each group, from the webhook's positions. */
  readonly pages: readonly SitePage[]
  /** The late sales that take part, each with the position up to which `events` has its events. */
  readonly readTo: ReadonlyMap<string, number>
  /** The undelivered events, in order within each sale. */
  readonly events: readonly Waiting[]
}

const findBackoffMs = (failures: number): number => Math.min(backoffMsMax, 500 * 2 ** failures)

/** A longer wait than any backoff delay was set by a wrong clock. */
export const isDue = (atMs: number, nowMs: number): boolean =>
  atMs <= nowMs || atMs - nowMs > 2 * backoffMsMax

/** An auction outside a sale counts as a sale of its own. */
const findSaleId = (event: SiteEvent): string =>
  'bookId' in event ? event.bookId : bookIdOfAuction(event.auctionId)

const listEvents = ({ events }: SitePage, group: number): Waiting[] =>
  events.map(({ event, position }) => ({ event, position, group, saleId: findSaleId(event) }))

export const findLateSale = ({ backlog }: SiteWebhook, saleId: string): LateSale | undefined =>
  backlog?.lateSales.find((one) => one.saleId === saleId)

function chooseLateSales({ backlog = noBacklog, failures }: SiteWebhook, nowMs: number): LateSale[] {
  const catchingUp = backlog.lateSales.filter(({ stuck }) => stuck === undefined).slice(0, lateSalesPerRound)
  if (failures > 0 && !isDue(backlog.probeAtMs, nowMs)) return catchingUp

  const retried = backlog.lateSales
    .filter(({ stuck }) => stuck !== undefined && isDue(stuck.retryAtMs, nowMs))
    .sort((a, b) => (a.stuck?.retryAtMs ?? 0) - (b.stuck?.retryAtMs ?? 0))
  return [...catchingUp, ...retried.slice(0, failures > 0 ? 1 : lateSalesPerRound)]
}

/** Resolves with `undefined` if there is nothing to post or to store. */
export async function planRound(
  webhook: SiteWebhook,
  groupCount: number,
  readPage: ReadPage,
  nowMs: number,
): Promise<Round | undefined> {
  const positions = Array.from({ length: groupCount }, (_, group) => webhook.positions[group] ?? 0)
  const pages = await Promise.all(positions.map((after, group) => readPage(group, after)))
  const lateSales = webhook.backlog?.lateSales ?? []
  const lateIds = new Set(lateSales.map(({ saleId }) => saleId))
  const newEvents = pages.flatMap(listEvents)
  const events = newEvents.filter(({ saleId }) => !lateIds.has(saleId))

  const readTo = new Map<string, number>()
  for (const { group, position, saleId } of chooseLateSales(webhook, nowMs)) {
    const commonStart = positions[group] as number
    const common = pages[group] as SitePage
    const own = position < commonStart ? await readPage(group, position) : common
    const hasJoined = own.next >= commonStart
    const end = hasJoined ? common.next : own.next
    if (end <= position) continue

    const earlier = listEvents(own, group).filter((one) => one.position <= commonStart)
    const candidates = hasJoined ? [...earlier, ...newEvents] : earlier
    events.push(...candidates.filter((one) => one.saleId === saleId && one.position > position))
    readTo.set(saleId, end)
  }

  const hasWork =
    readTo.size > 0 ||
    pages.some((page) => page.events.length > 0 || !page.isEnd) ||
    lateSales.some((sale) => isOnTime(sale, positions))
  return hasWork ? { pages, readTo, events } : undefined
}

const isOnTime = ({ group, position, stuck }: LateSale, positions: readonly number[]): boolean =>
  stuck === undefined && position === positions[group]

/**
 * Chooses the events that show whether a failing receiver is back. Of the sales that are not stuck, the one with the latest
 * event goes, so that it need not wait for a row of events that the receiver refuses.
 */
export function chooseProbes(webhook: SiteWebhook, waiting: readonly Waiting[]): Waiting[] {
  const isStuck = ({ saleId }: Waiting): boolean => findLateSale(webhook, saleId)?.stuck !== undefined
  const latest = waiting
    .filter((one) => !isStuck(one))
    .toSorted((a, b) => a.event.at - b.event.at)
    .at(-1)
  const probes = [waiting.find(isStuck), waiting.find(({ saleId }) => saleId === latest?.saleId)]
  return probes.filter((one) => one !== undefined)
}

export interface Outcome extends Pick<BatchResult, 'errors'> {
  /** The round's events that are still undelivered. */
  readonly left: readonly Waiting[]
  readonly hasDelivered: boolean
  /** How many sales may be late. A further failure holds the webhook's own position back. */
  readonly lateSalesMax: number
  readonly nowMs: number
}

/** A sale that fails takes its failed event as its position. One that does not fail moves up to its next event. */
function moveLateSales(webhook: SiteWebhook, { readTo }: Round, outcome: Outcome): LateSale[] {
  const { errors, lateSalesMax, left, nowMs } = outcome
  const sales = new Map(webhook.backlog?.lateSales.map((sale) => [sale.saleId, sale]))

  for (const saleId of new Set([...readTo.keys(), ...errors.keys()])) {
    const known = sales.get(saleId)
    const next = left.find((one) => one.saleId === saleId)
    if (next === undefined) {
      const { atMs, group } = known as LateSale
      sales.set(saleId, { saleId, group, atMs, position: readTo.get(saleId) as number })
      continue
    }
    if (known === undefined && sales.size >= lateSalesMax) continue

    const { event, group, position } = next
    const lastError = errors.get(saleId)
    let stuck = known?.stuck?.eventId === event.id ? known.stuck : undefined
    if (lastError !== undefined) {
      const failures = (stuck?.failures ?? 0) + 1
      // A failure during an outage says nothing about the event, so it is due as soon as the receiver is back.
      const isRefused = stuck !== undefined && (webhook.failures === 0 || outcome.hasDelivered)
      const retryAtMs = nowMs + (isRefused ? findBackoffMs(failures) : 0)
      stuck = { eventId: event.id, kind: event.kind, failures, lastError, retryAtMs }
    }
    sales.set(saleId, { saleId, group, position: position - 1, atMs: event.at, ...(stuck && { stuck }) })
  }
  return [...sales.values()]
}

/** The webhook after a round. `notBeforeMs` is 0 unless the next round must wait. */
export function settleRound(webhook: SiteWebhook, round: Round, outcome: Outcome): SiteWebhook {
  const { backlog: before = noBacklog, lastError: earlierError, ...kept } = webhook
  const { errors, hasDelivered, lateSalesMax, left, nowMs } = outcome
  const moved = moveLateSales(webhook, round, outcome)
  const lateIds = new Set(moved.map(({ saleId }) => saleId))
  const waiting = left.filter(({ saleId }) => !lateIds.has(saleId))
  const positions = round.pages.map(({ next }, group) => {
    const first = waiting.find((one) => one.group === group)
    return first === undefined ? next : first.position - 1
  })
  const lateSales = moved.filter((sale) => !isOnTime(sale, positions))

  // Without room for another late sale, the failed event comes first in the next round too, which must therefore wait.
  const failedIds = [...errors.keys()]
  const isHeldBack = failedIds.some((saleId) => !lateIds.has(saleId))
  const isFailing = isHeldBack || (errors.size > 0 && !hasDelivered)
  const isRetried = (saleId: string): boolean => findLateSale(webhook, saleId)?.stuck !== undefined
  const hasNewFailure = isFailing && !failedIds.every(isRetried)
  const isClear = hasDelivered || (left.length === 0 && lateSales.length === 0)
  const failures = (isClear ? 0 : webhook.failures) + Number(isFailing)
  const newFailures = (isClear ? 0 : before.newFailures) + Number(hasNewFailure)

  const backlog: Backlog = {
    lateSales,
    ...(waiting.length > 0 && { waitingAtMs: Math.min(...waiting.map(({ event }) => event.at)) }),
    newFailures,
    probeAtMs: isFailing ? nowMs + findBackoffMs(failures) : before.probeAtMs,
  }
  const hasBacklog = lateSalesMax > 0 && (lateSales.length > 0 || waiting.length > 0)
  const lastError = failures === 0 ? undefined : ([...errors.values()].at(-1) ?? earlierError)
  return {
    ...kept,
    positions,
    failures,
    notBeforeMs: hasNewFailure ? nowMs + findBackoffMs(isHeldBack ? failures : newFailures) : 0,
    ...(lastError !== undefined && { lastError }),
    ...(hasBacklog && { backlog }),
  }
}
