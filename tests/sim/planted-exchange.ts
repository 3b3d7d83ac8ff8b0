/**
 * Injected bugs for the exchange, modelled on bugs in real order books.
 *
 * Each one changes the state or a command around one entry, without touching production code.
 * planted-worlds.ts tunes the runs, and exchange-rule.ts must detect the bugs. Source: docs/internals/sim.md,
 * "Planted faults".
 */
import type { Account, Order } from '../../state-cluster/machine/engine/exchange/order.ts'
import type { Applied, Command, MachineEntry, PlaceOrder, State } from '../../state-cluster/machine/index.ts'
import { type AroundMachine, joined, withApply, withCommands } from './around-machine.ts'
import type { FaultName } from './options.ts'

interface ExchangeFault {
  readonly name: string
  readonly description: string
  readonly needs: readonly FaultName[]
  readonly machine: AroundMachine
}

type Writable<T> = { -readonly [Name in keyof T]: T[Name] }

/** Wraps the application of each command, in entries that have a command for an order book. */
function withEach(
  change: (state: State, command: Command, apply: (command: Command) => Applied) => Applied,
): AroundMachine {
  return withApply((state, entry, apply) => {
    if (!entry.commands.some((command) => 'bookId' in command)) return apply(entry)
    const one = (command: Command): Applied => apply({ ...entry, commands: [command] } satisfies MachineEntry)
    return joined(entry.commands.map((command) => change(state, command, one)))
  })
}

function ordersOf(state: State): readonly Order[] {
  return state.exchange.orders.sorted()
}

function reverseQueues(state: State): void {
  for (const book of state.exchange.books.values())
    for (const ladder of book.ladders())
      for (const level of [...ladder.levels()]) {
        const queue: Order[] = []
        for (let order = level.first; order !== undefined; order = order.after) queue.push(order)
        for (const order of queue) ladder.remove(order)
        for (const order of queue.reverse()) ladder.add(order, level.price)
      }
}

export const exchangeFaults: readonly ExchangeFault[] = [
  {
    name: 'queue-order-lost-at-restore',
    description: 'after a restart the last order of a price trades first',
    needs: ['crash'],
    machine: (machine) => ({
      apply: (state, entry, index) => machine.apply(state, entry, index),
      *restoring(all) {
        const state = yield* machine.restoring(all)
        reverseQueues(state)
        return state
      },
      stateHash: (state) => machine.stateHash(state),
    }),
  },
  {
    name: 'price-of-the-taker',
    description: 'a trade is made at the limit of the order that came in',
    needs: [],
    machine: withEach((state, command, apply) => {
      const book = command.type === 'place_order' ? state.exchange.books.get(command.bookId) : undefined
      if (command.type !== 'place_order' || book?.phase !== 'continuous') return apply(command)
      const { best } = command.isBuy ? book.asks : book.bids
      const price = best?.price ?? 0
      const isTaking = command.isBuy ? command.price >= price : command.price <= price
      if (best === undefined || !isTaking) return apply(command)
      const level = best as Writable<typeof best>
      level.price = command.price
      const applied = apply(command)
      level.price = price
      return applied
    }),
  },
  {
    name: 'hold-kept-after-ioc',
    description: 'what an order for at once did not get stays held',
    needs: [],
    machine: withApply((state, entry, apply) => {
      const applied = apply(entry)
      for (const event of applied.events) {
        if (event.type !== 'order_ended' || event.reason !== 'not_filled') continue
        const account = state.exchange.books.get(event.bookId)?.market.accounts.get(event.bidderId)
        const [balance] = account?.balances ?? []
        if (balance !== undefined && balance.available > 0) account?.move(balance.asset, -1, 1)
      }
      return applied
    }),
  },
  {
    name: 'self-trade-in-an-auction',
    description: 'at the end of an auction nobody looks whether both sides are one',
    needs: [],
    machine: withEach((state, command, apply) => {
      if (command.type !== 'change_phase') return apply(command)
      const buyers = ordersOf(state).filter(({ isBuy }) => isBuy) as Writable<Order>[]
      const accounts = buyers.map(({ account }) => account)
      for (const order of buyers) order.account = new Proxy<Account>(order.account, {})
      const applied = apply(command)
      for (const [at, order] of buyers.entries()) order.account = accounts[at] as Account
      return applied
    }),
  },
  {
    name: 'stop-released-twice',
    description: 'a stop whose price is reached comes in, and once more',
    needs: [],
    machine: (machine, clock) => {
      const stops = new Map<string, PlaceOrder>()
      const around = withEach((state, command, apply) => {
        if (command.type === 'place_order' && command.stopPrice !== undefined)
          stops.set(`${command.subject} ${command.number}`, command)
        const applied = apply(command)
        const released = applied.events.flatMap((event) => {
          const stop =
            event.type === 'order_changed' ? stops.get(`${event.bidderId} ${event.number}`) : undefined
          return stop === undefined || command.type === 'replace_order' ? [] : [stop]
        })
        const again = released.map(({ stopPrice: _, epoch: __, ...stop }) => {
          const account = state.exchange.books.get(stop.bookId)?.market.accounts.get(stop.subject)
          account?.useNumber(0, stop.number - 1)
          return apply(stop)
        })
        return { ...joined([applied, ...again]), replies: applied.replies }
      })
      return around(machine, clock)
    },
  },
  {
    name: 'place-kept-with-more',
    description: 'an order that is raised at its price keeps its place in the queue',
    needs: [],
    machine: withEach((state, command, apply) => {
      if (command.type !== 'replace_order') return apply(command)
      const account = state.exchange.books.get(command.bookId)?.market.accounts.get(command.subject)
      const order = account && state.exchange.orders.find(account, command.session, command.order)
      const more = order === undefined ? 0 : command.quantity - order.quantity
      if (order?.level === undefined || order.price !== command.price || more <= 0) return apply(command)
      order.level.quantity += more
      order.left += more
      order.quantity += more
      return apply(command)
    }),
  },
  {
    name: 'fees-rounded-with-each-trade',
    description: 'the fee of each trade is rounded down, not that of the order',
    needs: [],
    machine: withApply((state, entry, apply) => {
      for (const order of ordersOf(state)) {
        if (order.feeRest === 0) continue
        order.feeRest = 0
        state.changes.touch(order)
      }
      return apply(entry)
    }),
  },
  {
    name: 'disconnect-ends-a-newer-session',
    description: 'the late end of a connection cancels the orders of the next one',
    needs: [],
    machine: withCommands((_state, command) =>
      command.type === 'end_session' ? { ...command, epoch: Number.MAX_SAFE_INTEGER } : command,
    ),
  },
]
