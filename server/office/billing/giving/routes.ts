/**
 * HTTP handlers for donations, appeals, fixed-price items and a sale's progress.
 *
 * Source: docs/reference/billing.md; docs/internals/spec.md GIVE1 to GIVE6.
 */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { GivingBody, PledgeMadeBody } from '../../../../protocol/office/billing/giving.ts'
import {
  appealsMax,
  pledgesPerPersonMax,
  saleItemsMax,
} from '../../../../protocol/office/billing/giving-terms.ts'
import { waitingLinesMax } from '../../../../protocol/office/billing/invoice-terms.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import {
  type BillingBookView,
  bookIdOfRecord,
  type Command,
  type GivingView,
  type PledgeView,
  type Rejected,
  reads,
} from '../../../../state-cluster/index.ts'
import { may } from '../../../engine/access/policy.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../../engine/http/answers.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { DebtSources } from '../../directory/debts.ts'
import { onBook, proposeToBook, sendToBook } from '../find-book.ts'
import { describePledges } from './pledges.ts'
import { readProgress } from './progress.ts'

type Context = Pick<DebtSources, 'orderDesk'>
type Kind = PledgeView['kind']

const noContent: HttpAnswer = { status: 204, headers: {}, body: '' }

/** By the rejection's code and `field`. */
const causes: Readonly<Record<string, string>> = {
  'state_changed draft': 'the sale is a draft: publish it first',
  'state_changed closed': 'the organiser does not take this from guests at the moment',
  'state_changed price': 'the price of the item has changed: read it again',
  'state_changed stock': 'more units would be sold than the item has in stock',
  'state_changed pledges': 'people have pledged to this: cancel their pledges first, or close it instead',
  'state_changed invoiced': 'it is on an invoice already: ask the staff of the sale to cancel it',
  'not_admitted paddle': 'no paddle in this sale has that number',
  'not_admitted ': 'the giver needs an approved paddle in this sale',
  'not_the_seller ': 'only the staff of the sale can do this for a paddle, or undo what they entered',
  'terms_invalid paddle': 'paddle and bidderId name different people',
  'state_changed declined': 'this pledge was declined or taken back: enter it again for the paddle',
  'state_changed removed': 'its appeal or item was removed: decline this pledge',
  'limit_exceeded held': 'too many of your pledges have had to wait for the staff: please speak to them',
  'limit_exceeded perPerson': 'this would be more units than one person may order',
  'amount_invalid ': 'the amount is too large',
  'limit_exceeded waiting': `${waitingLinesMax} lines are waiting for this person's next invoice: issue it first`,
  'limit_exceeded pledges': `a guest can pledge ${pledgesPerPersonMax} times in a sale: ask the staff to enter more`,
}

/** The record that each command names by id. */
const named = { donate: 'appeal', order_item: 'item', approve_pledge: 'waiting pledge' } as const

const missing = (what: string): HttpAnswer =>
  problemAnswer('not_found', { detail: `this sale has no such ${what}` })

/** `what` is the record that the command names by id. */
function explain(
  reply: Rejected,
  what: string,
  fallbacks: Readonly<Record<string, string>> = {},
): HttpAnswer {
  if (reply.field === 'id') return missing(what)
  const detail = causes[`${reply.code} ${reply.field ?? ''}`] ?? fallbacks[reply.code]
  return rejectionAnswer(reply, { details: { [reply.code]: detail } })
}

export function givingHandlers(context: Context) {
  return {
    showGiving: (call, _, book) => showGiving(call, book),
    setGiving: async (call, body, book) => {
      const reply = await sendToBook(call, book, 'set_giving', { ...body })
      return reply.ok ? showGiving(call, book) : rejectionAnswer(reply)
    },
    showProgress: (call, _, book) => showProgress(call, book),
    addAppeal: (call, body, book) => saveAppeal(call, book, body),
    replaceAppeal: (call, body, book) => saveAppeal(call, book, body),
    removeAppeal: (call, _, book) => removeOffering(call, book, 'appeal'),
    addSaleItem: (call, body, book) => saveItem(call, book, body),
    replaceSaleItem: (call, body, book) => saveItem(call, book, body),
    removeSaleItem: (call, _, book) => removeOffering(call, book, 'item'),
    donate: (call, { again = false, ...body }, book) =>
      body.appealId === undefined || isOf(book, body.appealId)
        ? pledge(context, call, book, { type: 'donate', ...onBook(call, book), ...body, again })
        : missing('appeal'),
    orderItem: (call, { again = false, quantity = 1, ...body }, book) =>
      isOf(book, body.itemId)
        ? pledge(context, call, book, {
            type: 'order_item',
            ...onBook(call, book),
            ...body,
            again,
            quantity,
          })
        : missing('item'),
    approvePledge: (call, _, book) => {
      const id = call.params['pledgeId'] ?? ''
      return isOf(book, id)
        ? pledge(context, call, book, { type: 'approve_pledge', ...onBook(call, book), id })
        : missing(named.approve_pledge)
    },
    listDonations: (call, _, book) => listPledges(context, call, book, 'donation'),
    listItemOrders: (call, _, book) => listPledges(context, call, book, 'item'),
    cancelDonation: (call, _, book) => cancelPledge(call, book, 'donation'),
    cancelItemOrder: (call, _, book) => cancelPledge(call, book, 'item'),
  } satisfies Partial<Handlers>
}

const isOf = (book: BillingBookView, id: string): boolean => bookIdOfRecord(id) === book.id

const readGiving = ({ cluster }: Call, book: BillingBookView): Promise<GivingView | undefined> =>
  cluster.read(reads.giving, { bookId: book.id })

async function showGiving(call: Call, book: BillingBookView): Promise<HttpAnswer> {
  const [giving, sale] = await Promise.all([
    readGiving(call, book),
    call.cluster.read(reads.sale, { saleId: book.id as SaleId }),
  ])
  if (giving === undefined || sale === undefined) return problemAnswer('sale_not_found')
  const { appeals, donations = findTraits(sale.terms).isFundraiser, goal, items } = giving
  const { charges, currency } = sale.terms
  const answer: GivingBody = {
    currency,
    donations,
    taxBasisPoints: charges.taxBasisPoints,
    appeals,
    items,
    ...(goal > 0 && { goal }),
  }
  return jsonAnswer(200, answer)
}

async function showProgress(call: Call, book: BillingBookView): Promise<HttpAnswer> {
  const progress = book.isRemoved ? undefined : await readProgress(call.cluster, book.id, book.currency)
  return progress === undefined ? problemAnswer('sale_not_found') : jsonAnswer(200, progress)
}

function saveAppeal(call: Call, book: BillingBookView, body: HttpBodyOf<'setAppeal'>): Promise<HttpAnswer> {
  const { levels = [], open = true } = body
  const id = call.params['appealId']
  const terms = { ...body, levels, open, ...(id !== undefined && { id }) }
  return saveOffering(call, book, { type: 'set_appeal', ...onBook(call, book), ...terms })
}

function saveItem(call: Call, book: BillingBookView, body: HttpBodyOf<'setSaleItem'>): Promise<HttpAnswer> {
  const { open = true, taxable = true } = body
  const id = call.params['itemId']
  const terms = { ...body, taxable, open, ...(id !== undefined && { id }) }
  return saveOffering(call, book, { type: 'set_sale_item', ...onBook(call, book), ...terms })
}

async function saveOffering(
  call: Call,
  book: BillingBookView,
  command: Extract<Command, { readonly type: 'set_appeal' | 'set_sale_item' }>,
): Promise<HttpAnswer> {
  const [what, most] =
    command.type === 'set_appeal' ? (['appeal', appealsMax] as const) : (['item', saleItemsMax] as const)
  if (command.id !== undefined && !isOf(book, command.id)) return missing(what)
  const reply = await proposeToBook(call, command)
  if (!reply.ok) return explain(reply, what, { limit_exceeded: `a sale can have ${most} ${what}s` })
  const id = reply.type === 'giving_record' ? reply.id : undefined
  const saved = (await readGiving(call, book))?.[`${what}s`].find((one) => one.id === id)
  return saved === undefined ? missing(what) : jsonAnswer(command.id === undefined ? 201 : 200, saved)
}

async function removeOffering(
  call: Call,
  book: BillingBookView,
  what: 'appeal' | 'item',
): Promise<HttpAnswer> {
  const id = call.params[`${what}Id`] ?? ''
  const others = (await readGiving(call, book))?.[what === 'item' ? 'appeals' : 'items']
  if (!isOf(book, id) || others?.some((one) => one.id === id)) return missing(what)
  const reply = await sendToBook(call, book, 'remove_offering', { id })
  return reply.ok ? noContent : explain(reply, what)
}

async function pledge(
  context: Context,
  call: Call,
  book: BillingBookView,
  command: Extract<Command, { readonly type: keyof typeof named }>,
): Promise<HttpAnswer> {
  const reply = await proposeToBook(call, command)
  if (!reply.ok) return explain(reply, named[command.type])
  if (reply.type !== 'giving_record') throw new Error(`${command.type} got the reply ${reply.type}`)
  const view = await call.cluster.read(reads.pledge, { bookId: book.id, id: reply.id })
  const [made] = await describePledges(context, call, book, view === undefined ? [] : [view])
  if (made === undefined) throw new Error(`book ${book.id} lacks its new pledge`)
  return jsonAnswer(201, { ...made, ...(reply.isRepeat && { repeated: true }) } satisfies PledgeMadeBody)
}

async function listPledges(
  context: Context,
  call: Call<HttpQueryOf<'pledges'>>,
  book: BillingBookView,
  kind: Kind,
): Promise<HttpAnswer> {
  const { cluster, identity, query } = call
  const payerId =
    may(identity, 'money.read', book) || may(identity, 'pledges.enter', book)
      ? (query.bidderId as SubjectId | undefined)
      : subjectOf(identity)
  const after = Number(query.after ?? 0)
  const page = await cluster.read(reads.pledges, {
    bookId: book.id,
    kind,
    after,
    ...(payerId && { payerId }),
  })
  const addsWaiting = page.next === undefined
  const waiting = addsWaiting
    ? await cluster.read(reads.waitingPledges, { bookId: book.id, ...(payerId && { payerId }) })
    : []
  const pledges = [...page.pledges, ...waiting.filter((one) => one.kind === kind)]
  return jsonAnswer(200, {
    [kind === 'item' ? 'orders' : 'donations']: await describePledges(context, call, book, pledges),
    ...(page.next !== undefined && { next: String(page.next) }),
  })
}

async function cancelPledge(call: Call, book: BillingBookView, kind: Kind): Promise<HttpAnswer> {
  const id = call.params['pledgeId'] ?? ''
  const what = kind === 'item' ? 'order' : kind
  const found = isOf(book, id) ? await call.cluster.read(reads.pledge, { bookId: book.id, id }) : undefined
  if (found?.kind !== kind) return missing(what)
  const reply = await sendToBook(call, book, 'cancel_pledge', { id })
  return reply.ok ? noContent : explain(reply, what)
}
