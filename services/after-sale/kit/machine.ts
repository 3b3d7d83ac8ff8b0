/**
 * What a service does with an event, by the state of the order.
 *
 * A service declares its states as one table; this reads it. Storing, sending and calling others are left to `service.ts`.
 * Invariant: pure. What the table does not name is refused, and parks the order: nothing is guessed.
 */
import type { EventType, ServiceName } from '../schema/events.ts'

/** The state of an order that a service has not heard of. */
export const unknownOrder = 'new'

/** What happens: the next state, and the event that tells others. */
export interface Step<State extends string> {
  readonly to: State
  readonly says?: EventType
}

/**
 * `early`: an event that comes before this one is still on its way, so this one waits for it. `ignored`: lawful, and
 * nothing to do.
 */
export type Cell<State extends string> = Step<State> | 'early' | 'ignored'

/** What somebody else is asked for in a state, and what follows from the answer. */
export interface Task<State extends string> {
  readonly done: Step<State>
  /** Absent: a refusal parks the order, because nobody but a person can go on. */
  readonly refused?: Step<State>
}

/** Events that a service tells itself: what the auctions say. */
export type OwnType = 'SaleMade' | 'SaleUndone'

export interface Machine<State extends string = string> {
  readonly name: ServiceName
  readonly hears: {
    readonly [Type in EventType | OwnType]?: {
      readonly [Now in State | typeof unknownOrder]?: Cell<State>
    }
  }
  /** States in which no further event is expected, so the order need not stay in memory. */
  readonly settled: readonly NoInfer<State>[]
  readonly tasks: { readonly [Now in State]?: Task<State> }
}

export type Answer = 'done' | 'refused'

/** Gives the declared table its type, and leaves the names of its states out of the kit. */
export function defineMachine<const State extends string>(machine: Machine<State>): Machine {
  return machine as unknown as Machine
}

/** `undefined`: no lawful transition. */
export function onEvent(
  { hears }: Machine,
  state: string,
  type: EventType | OwnType,
): Cell<string> | undefined {
  return hears[type]?.[state]
}

/** `undefined`: nothing was asked for in this state, or a refusal is not foreseen. */
export function onAnswer({ tasks }: Machine, state: string, answer: Answer): Step<string> | undefined {
  return tasks[state]?.[answer]
}
