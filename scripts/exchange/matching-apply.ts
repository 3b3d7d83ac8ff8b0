/**
 * Replays recorded order flow through the full state machine, with accounts, balances and stored rows.
 *
 * Each message becomes a log entry. A modification becomes a cancellation and a new order, because in the
 * recorded flow it always loses its priority. All buyers share one account, and all sellers another.
 * order-flow.ts parses the files, and the header of matching.ts describes the report.
 *
 * Source: docs/internals/spec.md BOOK8.
 */

import type { Flow, FlowMessage } from '../../clients/cli/replay/order-flow.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import {
  type Applied,
  apply,
  type Command,
  decodeEntry,
  emptyState,
  encodeEntry,
  entryVersion,
  limits,
  type State,
  takeDirty,
} from '../../state-cluster/machine/index.ts'
import { plainBook, sideOf } from './matching-book.ts'

const atMs = 1_700_000_000_000
const messagesPerCheckpoint = 100_000

const marketId = 'm'
const bookId = 'm:gold'
/** The recorded flow does not respect Martillo's limits, so they are lifted. */
const unbounded = {
  ...limits,
  ordersPerAccountMax: Number.MAX_SAFE_INTEGER,
  ordersMax: Number.MAX_SAFE_INTEGER,
  meetingsPerCommandMax: Number.MAX_SAFE_INTEGER,
}

const traders = ['buyers', 'sellers'] as SubjectId[]
const traderOf = (isBuy: boolean): SubjectId => traders[sideOf(isBuy)] as SubjectId

function opened(): State {
  const state = emptyState(unbounded)
  const deposit = (isBuy: boolean): Command => {
    const asset = isBuy ? plainBook.quote : plainBook.base
    const subject = traderOf(isBuy)
    const amount = Number.MAX_SAFE_INTEGER
    return { type: 'move_funds', transferId: subject, marketId, subject, asset, amount, isDeposit: true }
  }
  const commands: Command[] = [
    { type: 'create_market', marketId, feesTo: 'house' as SubjectId },
    { type: 'create_book', bookId, terms: plainBook },
    ...traders.map(
      (subject): Command => ({ type: 'configure_account', marketId, subject, group: 0, isSuspended: false }),
    ),
    deposit(true),
    deposit(false),
    { type: 'change_phase', bookId, phase: 'continuous' },
  ]
  const { replies } = apply(state, { version: entryVersion, atMs, commands })
  if (replies.some(({ ok }) => !ok)) throw new Error(`the market did not open: ${JSON.stringify(replies)}`)
  return state
}

/** An order as the recorded flow identifies it. Looked up by its order number in Martillo. */
interface Named {
  readonly id: number
  readonly isBuy: boolean
  readonly price: number
}

class Translator {
  private readonly named: Named[] = []
  private readonly numbers = new Map<number, number>()

  /** Translates a message into commands. */
  commandsOf({ id, isBuy, isIoc, price, quantity, type }: FlowMessage): readonly Command[] {
    if (type === 'new') return [this.place(id, isBuy, price, quantity, isIoc)]
    const number = this.numbers.get(id) ?? 0
    const side = this.named[number - 1]?.isBuy ?? isBuy
    const cancel: Command = { type: 'cancel_order', subject: traderOf(side), bookId, session: 0, number }
    return type === 'cancel' ? [cancel] : [cancel, this.place(id, side, price, quantity, false)]
  }

  nameOf(number: number): Named {
    return this.named[number - 1] as Named
  }

  private place(id: number, isBuy: boolean, price: number, quantity: number, isIoc: boolean): Command {
    const number = this.named.push({ id, isBuy, price })
    this.numbers.set(id, number)
    const order = { subject: traderOf(isBuy), bookId, session: 0, number, isBuy, price, quantity }
    return { type: 'place_order', ...order, force: isIoc ? 'ioc' : 'gtc' }
  }
}

export function throughApply(flow: Flow, report: (line: string) => void): void {
  const state = opened()
  const translator = new Translator()
  for (let seq = 0; seq < flow.length; seq++) {
    const message = flow.at(seq)
    const [first, ...others] = translator.commandsOf(message)
    if (first === undefined) continue
    const applied = one(state, first)
    // An order that is already filled or cancelled cannot be modified, so no new order is placed.
    if (message.type === 'modify' && applied.replies[0]?.ok !== true) report(`5,${seq},${message.id}`)
    else reportOf(seq, message, others.length === 0 ? applied : one(state, ...others), translator, report)
    if (seq % messagesPerCheckpoint === 0) takeDirty(state)
  }
}

function one(state: State, ...commands: readonly Command[]): Applied {
  return apply(state, decodeEntry(encodeEntry({ version: entryVersion, atMs, commands })))
}

function reportOf(
  seq: number,
  { id, isBuy, price, quantity, type }: FlowMessage,
  { events, replies }: Applied,
  translator: Translator,
  report: (line: string) => void,
): void {
  if (type === 'cancel' && replies[0]?.ok !== true) report(`4,${seq},${id}`)
  else if (replies.some(({ ok }) => !ok))
    throw new Error(`message ${seq} was refused: ${JSON.stringify(replies)}`)
  if (type === 'new') report(`0,${seq},${sideOf(isBuy)},${id},${price},${quantity}`)
  for (const event of events) {
    if (event.type === 'order_filled' && event.isMaker)
      report(`1,${seq},${event.price},${event.quantity},${translator.nameOf(event.number).id},${id}`)
    if (event.type !== 'order_ended') continue
    const named = translator.nameOf(event.number)
    report(`2,${seq},${sideOf(named.isBuy)},${named.id},${named.price}`)
  }
  const accepted = events.find((event) => event.type === 'order_accepted')
  if (type === 'modify' && accepted !== undefined)
    report(`3,${seq},${sideOf(accepted.isBuy)},${id},${price},${quantity}`)
}
