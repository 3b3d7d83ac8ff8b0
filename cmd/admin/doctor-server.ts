/** The doctor's checks that need an operator's token: those of "Ready for guests?", drill mode, the cluster, incidents and refunds. */

import { describeDrill, type Io, Target } from '../../clients/cli/index.ts'
import { longInterruptionMs } from '../../protocol/auctions/recovery.ts'
import type { ServersBody } from '../../protocol/http/page-answers.ts'
import type { SimulatedLotsBody } from '../../protocol/office/after-sale.ts'
import { type ClearingBody, describeClearing } from '../../protocol/office/billing/clearing.ts'
import type { SellerEntry, SellersBody } from '../../protocol/office/billing/marketplace.ts'
import type { UnsentRefundsBody } from '../../protocol/office/billing/payment-problems.ts'
import type { BackupStatusBody } from '../../protocol/operating/backup.ts'
import { describeCluster } from '../../protocol/operating/cluster-picture.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import type {
  IncidentBody,
  IncidentsBody,
  UnfinishedWork,
  UnfinishedWorkBody,
} from '../../protocol/operating/incidents.ts'
import { describeProblem } from '../../protocol/operating/member-problems.ts'
import type { Readiness } from '../../protocol/operating/readiness.ts'
import { formatMoney } from '../../protocol/values/local-formats.ts'
import { checkClock } from '../../server/index.ts'
import type { Finding } from './doctor-stripe.ts'

const responseWaitMs = 5_000
/** The server first waits for a leader and for a commit, both of which may time out. */
const clusterWaitMs = 20_000
/** The searches for unsent refunds, simulated lots and sellers' entries read every book or order. */
const searchWaitMs = 60_000

const notSignedIn: Finding = {
  name: 'sign-in',
  state: 'warning',
  text: "mail, cards, the backup and auction time were not checked: give the server's folder with --data, or an operator's token in MARTILLO_TOKEN",
}

const clusterUnknown: Finding = {
  name: 'cluster',
  state: 'fault',
  text: 'the server cannot report on its state nodes, so bids probably fail too: read its log, or run martillo state members',
}

const simulationPath = '/after-sale/undo-simulation'

const simulationUnknown: Finding = {
  name: 'simulation',
  state: 'warning',
  text: 'orders were not checked for simulated steps: martillo after-sale undo-simulation --dry-run says why',
}

/** Leaves a check out if the server does not respond or is too old to have its route. */
export async function checkServer(url: string, data: string, io: Io): Promise<readonly Finding[]> {
  let isRefused = false
  /** The paths for which a running server gave an error of its own, or nothing in time. */
  const failed = new Set<string>()
  async function read<Body>(path: string, waitMs = responseWaitMs, body?: object): Promise<Body | undefined> {
    const token = new Target({ url, data }, io).managingToken
    const response = await fetch(url + path, {
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
      headers: {
        ...(body && { 'content-type': 'application/json' }),
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
      },
      signal: AbortSignal.timeout(waitMs),
    }).catch((error: Error) => {
      if (error.name === 'TimeoutError') failed.add(path)
      throw error
    })
    if (response.status >= 500) failed.add(path)
    isRefused ||= response.status === 401 || response.status === 403
    return response.ok ? ((await response.json()) as Body) : undefined
  }
  const [checks, backup, open, unfinished, servers, clearing] = await Promise.all([
    read<Readiness>('/house/readiness').then(compareClocks, () => []),
    read<BackupStatusBody>('/house/backup').catch(() => undefined),
    read<IncidentsBody>('/incidents').catch(() => undefined),
    read<UnfinishedWorkBody>('/unfinished-work').catch(() => undefined),
    read<ServersBody>('/house/servers', clusterWaitMs).catch(() => undefined),
    read<ClearingBody>('/clearing-account').catch(() => undefined),
  ])
  const unsent =
    open && (await read<UnsentRefundsBody>('/unsent-refunds', searchWaitMs).catch(() => undefined))
  const simulated =
    open &&
    (await read<SimulatedLotsBody>(simulationPath, searchWaitMs, { dryRun: true }).catch(() => undefined))
  const marketplace =
    open &&
    (await read<SellersBody>('/marketplace/sellers?entries=true&review=true', searchWaitMs).catch(
      () => undefined,
    ))
  return [
    ...(isRefused ? [notSignedIn] : []),
    ...checks,
    ...judgeDrill(backup?.drill),
    ...judgeClearing(clearing),
    ...(failed.has('/house/servers') ? [clusterUnknown] : judgeCluster(servers?.cluster, checks)),
    ...(servers?.groups ?? []).flatMap(listWaiting).map(judgeUnreachable),
    ...(open?.incidents ?? []).map(judgeIncident),
    ...(unfinished?.work ?? []).map(judgeWork),
    ...(unsent?.refunds ?? []).map(judgeUnsentRefund),
    ...(simulated?.lots ?? []).map(judgeSimulatedLot),
    ...judgeEarlierSellers(marketplace?.review),
    ...(marketplace?.entries ?? []).map(judgeSellerEntry),
    ...(failed.has(simulationPath) ? [simulationUnknown] : []),
  ]
}

/** The server compares auction time with its own clock. This adds the comparison with the doctor's. */
function compareClocks(readiness: Readiness | undefined): readonly Finding[] {
  return readiness === undefined ? [] : [...readiness.checks, checkClock(readiness.auctionTime - Date.now())]
}

function judgeDrill(drill: BackupStatusBody['drill']): readonly Finding[] {
  const state = drill === 'replaced' ? 'fault' : 'warning'
  return drill === undefined ? [] : [{ name: 'drill mode', state, text: describeDrill(drill) }]
}

function judgeClearing(clearing: ClearingBody | undefined): readonly Finding[] {
  if (clearing?.isSettled !== true || clearing.balances.length === 0) return []
  return [{ name: 'clearing', state: 'fault', text: describeClearing(clearing.balances) }]
}

function judgeCluster(view: ClusterView | undefined, checks: readonly Finding[]): readonly Finding[] {
  if (view === undefined || (view.isOneProcess && view.commits !== false)) return []
  const { failovers, headline, summary, tiers } = describeCluster(view)
  const states = { healthy: 'well', degraded: 'warning', stopped: 'fault' } as const
  // The cluster's verdict, "Everything is running", does not cover the after-sale services.
  const isServiceDown = checks.some(({ name, state }) => name === 'after-sale' && state === 'fault')
  const verdict = isServiceDown && view.status === 'healthy' ? 'Auctions are running' : headline
  const findings: Finding[] = [
    { name: 'cluster', state: states[view.status], text: `${verdict}. ${summary}` },
    ...(view.members ?? []).flatMap(({ name, problems }) =>
      problems.map((problem): Finding => ({ name, state: 'warning', text: describeProblem(problem).advice })),
    ),
    ...tiers.map(({ cards, kind, margin }): Finding => {
      const members = cards.map(({ facts, name, status }) => `${name} (${[status, ...facts].join(', ')})`)
      const state = cards.some(({ tone }) => tone === 'down') ? 'warning' : 'well'
      return { name: kind, state, text: [...members, margin].join('; ') }
    }),
  ]
  const [last] = failovers
  if (last !== undefined)
    findings.push({ name: 'failover', state: 'well', text: `${last.ago}: ${last.text}` })
  return findings.map((one) => ({ ...one, text: one.text.replace(/\p{C}/gu, '') }))
}

type Group = ServersBody['groups'][number]
type Waiting = NonNullable<Group['unreachableItems' | 'unreachableSales']>[number]

function listWaiting({ unreachableItems = [], unreachableSales = [] }: Group): Waiting[] {
  return [...unreachableSales, ...unreachableItems]
}

function judgeUnreachable(waiting: Waiting): Finding {
  const { since, waitsUntil } = waiting
  const format = (atMs: number): string => new Date(atMs).toISOString()
  const [subject, outlook] =
    'saleId' in waiting
      ? [`the sale ${waiting.saleId}`, 'its timed lots move to a later day']
      : [
          `the item ${waiting.auctionId}`,
          'it moves to a later day, or closes if it was planned for less than a day',
        ]

  const loss = `${subject} is held: it lost its bidders at ${format(since)}`
  const advice = 'Check your proxy and your network'
  const text =
    waitsUntil === undefined
      ? `${loss}, and no bidder has reached a server since. ${advice}. If nobody comes by ${format(since + longInterruptionMs)}, ${outlook}`
      : `${loss}, and most of them are still missing. ${advice}. Bidding can close without them from ${format(waitsUntil)}, so pause it before then if bidders cannot open the site`
  return { name: 'unreachable', state: 'fault', text }
}

function judgeWork({ id, kind, personId, saleId, startedAt }: UnfinishedWork): Finding {
  const seconds = Math.max(0, Math.round((Date.now() - startedAt) / 1_000))
  const text = `${kind} ${id} of ${personId ?? saleId} has not finished for ${seconds} s. If it cannot, press Abandon in the office`
  return { name: 'unfinished', state: 'fault', text: text.replace(/\p{C}/gu, '') }
}

function judgeIncident({
  at,
  auctionId,
  held,
  id,
  job,
  lots,
  paused,
  saleId,
  source,
}: IncidentBody): Finding {
  const pause = lots === undefined ? 'The lot is paused' : `${lots} lots are paused`
  const effect = job ? 'The job is parked' : paused ? pause : 'Similar requests are refused'
  const place = auctionId ?? saleId
  const failure = `${id}: ${source} failed${place === undefined ? '' : ` on ${place}`} at ${new Date(at).toISOString()}`
  const advice = held
    ? `${effect} until you press Resume in the office`
    : 'Please report the log line with this id, then close the incident in the office'
  const text = `${failure}. ${advice}`.replace(/\p{C}/gu, '')
  return { name: 'incident', state: held ? 'fault' : 'warning', text }
}

function judgeSimulatedLot(lot: SimulatedLotsBody['lots'][number]): Finding {
  const { amount, auctionId, currency, delivery, title } = lot
  const steps = [amount > 0 && `payment of ${formatMoney(amount, currency, 'en')}`, delivery && 'delivery']
  const problem = `${title} (${auctionId}) is a real lot with a simulated ${steps.filter(Boolean).join(' and ')}`
  const text = `${problem}. Undo that with martillo after-sale undo-simulation ${auctionId}`
  return { name: 'simulation', state: 'warning', text: text.replace(/\p{C}/gu, '') }
}

function judgeEarlierSellers(review: SellersBody['review']): Finding[] {
  const { trustedUntil, unlisted = [] } = review ?? {}
  const powers =
    trustedUntil === undefined
      ? 'Their sales have only the powers of an independent seller'
      : `Their existing sales keep the powers of staff until ${new Date(trustedUntil).toISOString().slice(0, 10)}`

  return unlisted
    .filter(({ isEarlier }) => isEarlier)
    .map(({ id }) => ({
      name: 'seller',
      state: 'warning',
      text: `${id} has created a sale, an item or a consignor, and is not known as staff. ${powers}. If they are one of your people, vouch for them on the office's Marketplace page`,
    }))
}

function judgeSellerEntry(entry: SellerEntry): Finding {
  const { amount, at, bookId, currency, id, kind, payerId, sellerId, title } = entry
  const record = `${kind} ${id} of ${formatMoney(amount, currency, 'en')} for ${payerId}`
  const origin = `entered on ${new Date(at).toISOString().slice(0, 10)} in ${title} (${bookId}), a sale of the independent seller ${sellerId}`
  const text = `${record} was ${origin}. Undo it if it is not real, or vouch for the seller`
  return { name: 'seller', state: 'warning', text: text.replace(/\p{C}/gu, '') }
}

function judgeUnsentRefund({
  amount,
  at,
  currency,
  invoiceNumber,
}: UnsentRefundsBody['refunds'][number]): Finding {
  const refund = `${invoiceNumber}: a card refund of ${formatMoney(amount, currency, 'en')} was recorded on ${new Date(at).toISOString().slice(0, 10)}`
  const text = `${refund}, but Stripe never made it. Open the invoice, undo the refund with Correct, and refund to the card again`
  return { name: 'refund', state: 'fault', text: text.replace(/\p{C}/gu, '') }
}
