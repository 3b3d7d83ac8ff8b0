/** Handlers that tell a bidder how to get alerts, and staff who gets none. Source: docs/internals/spec.md REACH2, REACH3. */

import { memoize, orderBy, uniqBy } from 'es-toolkit'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type {
  MailingKind,
  ReachBody,
  UnreachedBody,
  UnreachedPerson,
} from '../../../protocol/office/reach.ts'
import { findTextState } from '../../../protocol/office/text-kinds.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { findRehearsalOf } from '../../../protocol/sales/practice.ts'
import { type Cluster, type PaddleView, reads, type SaleView } from '../../../state-cluster/index.ts'
import { owns, subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPeople } from '../directory/contacts.ts'
import { entriesPerRead } from '../directory/directory.ts'
import { resolvePeople } from '../directory/resolved-person.ts'
import { type Channels, findReach, listUnreached, readPayers } from './reach.ts'

export function reachHandlers(channels: Channels) {
  return {
    showReach: (call) => showReach(channels, call),

    async listUnreached(call, _, sale) {
      const { kind } = call.query
      return jsonAnswer(
        200,
        await (kind === 'OUTBID'
          ? checkBidders(channels, call, sale)
          : checkMailing(channels, call, sale, kind)),
      )
    },
  } satisfies Partial<Handlers>
}

async function showReach(channels: Channels, call: Call): Promise<HttpAnswer> {
  const { cluster, params } = call
  const { link } = identityOf(call)
  const subject = subjectOf(identityOf(call))
  if (!owns(call.identity, params['id'])) return problemAnswer('not_found')

  const [person] = await readPeople(cluster, [subject])
  const reach = await findReach(channels, cluster, person, { kind: 'OUTBID' })
  const { obstacle } = reach

  const offers: ReachBody['offers'][number][] = []
  if (obstacle !== undefined && findRehearsalOf(subject) === undefined) {
    if (findTextState(person) !== 'stopped' && (await channels.texts?.readAccount())) offers.push('text')
    if (channels.notifications?.pushKey !== undefined) offers.push('push')
    // A session from a clerk's link cannot change the address of an account that has bid.
    const mayEnterAddress = link === undefined && (obstacle === 'no_address' || obstacle === 'bounced')
    if (mayEnterAddress || obstacle === 'unverified') offers.push('email')
  }
  return jsonAnswer(200, { offers, isRegistered: person !== undefined, ...reach } satisfies ReachBody)
}

/** The paddle of each person in the sale. A record that was merged into another holder's is left out. */
async function readGuests(cluster: Cluster, saleId: SaleId): Promise<PaddleView[]> {
  const paddles: PaddleView[] = []
  for (let hasMore = true; hasMore;) {
    const after = paddles.at(-1)?.paddle ?? 0
    const page = (await cluster.read(reads.paddles, { saleId, after, limit: entriesPerRead })) ?? []
    paddles.push(...page)
    hasMore = page.length >= entriesPerRead
  }

  const people = await resolvePeople(
    cluster,
    paddles.map(({ bidderId }) => bidderId),
  )
  return uniqBy(paddles, ({ bidderId }) => people.get(bidderId))
}

async function checkMailing(
  channels: Channels,
  call: Call,
  { id }: SaleView,
  kind: MailingKind,
): Promise<UnreachedBody> {
  const recipients =
    kind === 'INVOICE' || kind === 'RECEIPT'
      ? await readPayers(call.cluster, id)
      : (await readGuests(call.cluster, id)).filter(
          ({ status }) => status === 'approved' || status === 'waiting',
        )
  return {
    total: recipients.length,
    unreached: await listUnreached(channels, call, recipients, { kind, about: id }),
  }
}

/** Uses only `publicLots`, so that the list reveals no sealed or absentee bid. Leaders come first, and then winners. */
async function checkBidders(channels: Channels, call: Call, { id }: SaleView): Promise<UnreachedBody> {
  const { cluster } = call
  const bidders = (await readGuests(cluster, id)).filter(
    ({ publicLots = [], won }) => publicLots.length > 0 || won > 0,
  )
  const paddles = new Map(bidders.map((paddle) => [paddle.bidderId, paddle]))
  const missed = await listUnreached(channels, call, bidders, { kind: 'OUTBID', about: id })
  const missedIds = new Set<SubjectId>(missed.map(({ bidderId }) => bidderId))

  const readDesk = memoize((auctionId: AuctionId) => cluster.read(reads.desk, { auctionId }))
  async function isLeading({ bidderId, paddle }: PaddleView, auctionId: AuctionId): Promise<boolean> {
    const desk = await readDesk(auctionId)
    if (desk?.auction.format === 'english') return desk.current?.holder?.paddle === paddle
    // A lot of several units has several leaders.
    return (await cluster.read(reads.standing, { auctionId, bidderId })).status === 'winning'
  }

  const unreached: UnreachedPerson[] = []
  for (const person of missed) {
    const paddle = paddles.get(person.bidderId) as PaddleView
    // Alerts go to everybody who shares a paddle.
    if (paddle.linkedWith?.some((partnerId) => paddles.has(partnerId) && !missedIds.has(partnerId))) continue

    const leads: string[] = []
    for (const lotId of paddle.publicLots ?? [])
      if (await isLeading(paddle, lotId)) leads.push(lotOfId(lotId)?.number ?? lotId)
    unreached.push({ ...person, leads, hasWon: paddle.won > 0 })
  }
  return {
    total: bidders.length,
    unreached: orderBy(unreached, [({ leads }) => leads?.length, 'hasWon'], ['desc']),
  }
}
