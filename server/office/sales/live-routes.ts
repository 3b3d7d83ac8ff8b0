/**
 * HTTP handlers for the desk's view of a lot, and for written bids. auctions/routes.ts has the commands that end a lot.
 *
 * Source: docs/reference/protocol.md, "Sales"; docs/internals/spec.md LIVE8, LIVE10.
 */

import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { pickLaterWork } from '../../../protocol/sales/later-work.ts'
import type { DeskBody, WrittenBid, WrittenBidsBody } from '../../../protocol/sales/live-sales.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Command, reads, type SaleView, type WrittenBidView } from '../../../state-cluster/index.ts'
import { findSale, maySeeDeskReserves } from '../../engine/access/sale-access.ts'
import { wireView } from '../../engine/frames/frames.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, identityOf, propose } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPaddleHolders } from '../directory/contacts.ts'
import type { DebtSources } from '../directory/debts.ts'
import { lotsPerPage } from './routes.ts'

type Holder = WrittenBidView['holder']
type Context = Pick<DebtSources, 'orderDesk'>

export function liveHandlers(context: Context) {
  /** Proposes a command on the lot in the path, and responds with the desk. */
  async function changeLot(
    call: Call,
    build: (base: ReturnType<typeof actorOf> & { auctionId: AuctionId }) => Command,
  ): Promise<HttpAnswer> {
    const auctionId = call.params['id'] as AuctionId

    const reply = await propose(
      call.cluster,
      call.cluster.groupOf(auctionId),
      build({ ...actorOf(call), auctionId }),
      call.span,
    )
    if (!reply.ok) return rejectionAnswer(reply)
    const saleId = lotOfId(auctionId)?.saleId
    const sale = saleId && (await findSale(call, saleId))
    return sale === undefined ? problemAnswer('auction_not_found') : showDesk(context, call, sale)
  }
  return {
    showDesk: (call, _, sale) => showDesk(context, call, sale),
    enterWrittenBid: (call, { mayLower, ...bid }) =>
      changeLot(call, (base) => ({
        type: 'enter_written_bid',
        ...base,
        ...bid,
        ...(mayLower && { mayLower }),
      })),
    withdrawWrittenBid: (call, body) =>
      changeLot(call, (base) => ({ type: 'withdraw_written_bid', ...base, ...body })),
    listWrittenBids: async (call, _, sale) => {
      const { after, limit } = call.query
      const query = {
        saleId: sale.id,
        limit: Math.min(limit, lotsPerPage),
        ...(after !== undefined && { after }),
      }
      const page = await call.cluster.read(reads.writtenBids, query)
      if (page === undefined) return problemAnswer('sale_not_found')
      const describe = await readHolders(context, call, sale, page.bids)
      return jsonAnswer(200, {
        ...page,
        bids: page.bids.map((bid) => writtenBidBody(bid, describe)),
      } satisfies WrittenBidsBody)
    },
  } satisfies Partial<Handlers>
}

type Describe = (holder: Holder) => Pick<WrittenBid, 'bidderId' | 'name' | 'paddle' | 'phone'>

async function readHolders(
  { orderDesk }: Context,
  call: Call,
  sale: SaleView,
  bids: readonly { readonly holder?: Holder }[],
): Promise<Describe> {
  const holders = new Map<SubjectId, Holder>(
    bids.flatMap(({ holder }) => (holder ? [[holder.bidderId, holder]] : [])),
  )
  const people = await readPaddleHolders({ cluster: call.cluster, orderDesk }, identityOf(call), sale.id, [
    ...holders.values(),
  ])
  return ({ bidderId, paddle }) => {
    const { name, phone } = people.get(bidderId) ?? {}
    return { paddle, bidderId, ...(name !== undefined && { name }), ...(phone !== undefined && { phone }) }
  }
}

function writtenBidBody({ atMs, by, holder, ...bid }: WrittenBidView, describe: Describe): WrittenBid {
  return { ...bid, lot: lotOfId(bid.auctionId)?.number ?? '', ...describe(holder), enteredBy: by, at: atMs }
}

async function showDesk(context: Context, call: Call, sale: SaleView): Promise<HttpAnswer> {
  const auctionId = call.params['id'] as AuctionId
  const desk = await call.cluster.read(reads.desk, { auctionId })
  if (desk === undefined) return problemAnswer('auction_not_found')
  const { current, reopening, reserve, soldBelowReserve, writtenBids } = desk
  const describe = await readHolders(context, call, sale, [...writtenBids, current ?? {}])
  return jsonAnswer(200, {
    auction: wireView(desk.auction),
    ...(maySeeDeskReserves(identityOf(call), sale, desk.auction.section) &&
      reserve !== undefined && { reserve }),
    ...(current && {
      current: {
        amount: current.amount,
        source: current.source,
        ...(current.holder && describe(current.holder)),
      },
    }),
    writtenBids: writtenBids.map((bid) => writtenBidBody(bid, describe)),
    ...(soldBelowReserve && { soldBelowReserve }),
    ...(reopening && { reopening: { ...reopening, laterWork: pickLaterWork(reopening.laterWork) } }),
  } satisfies DeskBody)
}
