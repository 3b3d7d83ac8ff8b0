/**
 * queue_mail: puts an invitation, a closing reminder, an invoice, an offer or a statement in the outbox.
 * request_mail: the same for a caller's request, whose retry queues nothing more.
 * note_mail: records what a message told a buyer.
 *
 * Replies: done; the first two also terms_invalid (unknown buyer). Events: none. No command holds an address.
 * Source: docs/internals/spec.md OUTBOX9, OUTBOX10.
 */
import { added, id, mark, optional, type RecordOf, word } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand, runOnce } from '../../core/command.ts'
import type { ApplyContext, OutboxKind, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import { mailHistoryFields } from './mail-history.ts'

declare module '../../core/domain.ts' {
  interface OutboxKinds {
    readonly INVITATION: true
    readonly CLOSING_SOON: true
    readonly PADDLE_APPROVED: true
    readonly INVOICE: true
    readonly OFFER: true
    readonly STATEMENT: true
    readonly ACCOUNT_WARNING: true
  }
}

/** Queues an entry that only e-mail carries. `through` is the preferred owner. */
export function queueMailEntry(
  context: ApplyContext,
  entry: {
    kind: OutboxKind
    recipient: SubjectId
    about: string | undefined
    through: ServerId
    isByOperator?: true | undefined
  },
): void {
  const { servers } = context.state
  const { kind, recipient, about, through, isByOperator } = entry
  const owner = servers.get(through)?.isLive === true ? through : (servers.leastLoaded()?.id ?? through)
  const auctionId = about as AuctionId | undefined
  context.queue({
    owner,
    kind,
    atMs: context.atMs,
    recipient,
    auctionId,
    seq: undefined,
    price: undefined,
    isByOperator,
  })
}

const mailShape = {
  /** The server that publishes the outbox entry, if it is live. */
  serverId: id<ServerId>(),
  kind: word({ INVITATION: 1, CLOSING_SOON: 2, INVOICE: 3, OFFER: 4, STATEMENT: 5 }),
  buyerId: id<SubjectId>(),
  /** The sale of an invitation or a statement, the lot that closes, the invoice or the offer. It may be in another group. */
  about: optional(id()),
  isByOperator: added(mark),
}

function queueMail(
  context: ApplyContext,
  { about, buyerId, isByOperator, kind, serverId }: RecordOf<typeof mailShape>,
): Reply {
  const { buyers, group } = context.state
  const buyer = buyers.getPresent(buyerId)
  if (buyer === undefined) return refuse('terms_invalid')
  if (kind === 'INVITATION' && group.has('one_account'))
    buyers.noteInvitation(buyer, { atMs: context.atMs, ...(about && { saleId: about as SaleId }) })
  queueMailEntry(context, { kind, recipient: buyerId, about, through: serverId, isByOperator })
  return { ok: true, type: 'done' }
}

const queueMailCommand = declareCommand('queue_mail', 46, mailShape).as({ mayRepeat: true, run: queueMail })

const requestMailCommand = declareCommand('request_mail', 45, { ...requested, ...mailShape, ...resent }).as({
  feature: 'site_backends',
  request: runOnce(({ about, buyerId, kind }) => [kind, buyerId, about ?? null]),
  run: queueMail,
})

/** Replaces the parts of the history that are present. */
const noteMailCommand = declareCommand('note_mail', 47, {
  buyerId: id<SubjectId>(),
  ...mailHistoryFields,
}).as({
  mayRepeat: true,
  run({ state }, { buyerId, closes, closing, outbid, standings }) {
    const buyer = state.buyers.getPresent(buyerId)
    if (buyer !== undefined) {
      buyer.mailHistory = {
        ...buyer.mailHistory,
        ...(outbid && { outbid }),
        ...(closing && { closing }),
        ...(standings && { standings }),
        ...(closes && { closes }),
      }
      state.changes.touch(buyer)
    }
    return { ok: true, type: 'done' }
  },
})

export const mailOutboxKinds = {
  INVITATION: { code: 33, isReplaceable: true, isDroppable: false },
  CLOSING_SOON: { code: 34, isReplaceable: true, isDroppable: false },
  PADDLE_APPROVED: { code: 35, isReplaceable: true, isDroppable: false },
  INVOICE: { code: 36, isReplaceable: true, isDroppable: false },
  OFFER: { code: 37, isReplaceable: true, isDroppable: false },
  STATEMENT: { code: 38, isReplaceable: true, isDroppable: false },
  ACCOUNT_WARNING: { code: 39, isReplaceable: false, isDroppable: false },
}

export const mailCommands = [queueMailCommand, requestMailCommand, noteMailCommand] as const
