/**
 * The types and lookups for a service's transition table, which maps an order's state and an event to a step.
 *
 * This file is pure: storage, publishing and provider calls are in `service.ts`. A transition that the table
 * does not list parks the order for an operator.
 */
import type { EventType, ServiceName } from '../schema/events.ts'

/** The state of an order for which the service has received no event yet. */
export const unknownOrder = 'new'

/** A transition: the next state, and the event to publish. */
export interface Step<State extends string> {
  readonly to: State
  readonly says?: EventType
  /** Parks the order after the step, with this reason. The new state's task starts when an operator retries the order. */
  readonly parks?: string
}

/**
 * An entry of the table. `early` defers the event until an earlier one, still in flight, has arrived.
 * `ignored` means that the event is valid but changes nothing.
 */
export type Cell<State extends string> = Step<State> | 'early' | 'ignored'

/** An entry that depends on whether the order has received another event before. */
interface Fork<State extends string> {
  readonly after: EventType | OwnType
  readonly use: Cell<State>
  readonly otherwise: Cell<State>
}

/** The request that a state sends to the provider, given as the transition for each reply. */
export interface Task<State extends string> {
  readonly done: Step<State>
  /** If absent, a refusal parks the order, because only an operator can resolve it. */
  readonly refused?: Step<State>
  /** The order goes on although the task was not carried out. */
  readonly deferred?: Step<State>
}

/** Internal events that the orders service derives from auction results, the books and commands. */
export const ownTypes = [
  'SaleMade',
  'SaleReplaced',
  'SaleUndone',
  'LotCollected',
  'CollectionUndone',
  'DeliveryUndone',
  'CommandRejected',
] as const
export type OwnType = (typeof ownTypes)[number]

export interface Machine<State extends string = string> {
  readonly name: ServiceName
  readonly hears: {
    readonly [Type in EventType | OwnType]?: {
      readonly [Now in State | typeof unknownOrder]?: Cell<State> | Fork<State>
    }
  }
  /** States in which no further event is expected, so the order need not stay in memory. */
  readonly settled: readonly NoInfer<State>[]
  readonly tasks: { readonly [Now in State]?: Task<State> }
}

export type Answer = 'done' | 'refused' | 'deferred'

/**
 * Type-checks a transition table, then erases its state names so that the shared code need not be generic.
 */
export function defineMachine<const State extends string>(machine: Machine<State>): Machine {
  return machine as unknown as Machine
}

/** Returns the table entry for an event, or undefined if the event is not valid in this state. */
export function onEvent(
  { hears }: Machine,
  state: string,
  type: EventType | OwnType,
  hasHeard: (type: string) => boolean = () => false,
): Cell<string> | undefined {
  const cell = hears[type]?.[state]
  if (typeof cell !== 'object' || !('after' in cell)) return cell
  return hasHeard(cell.after) ? cell.use : cell.otherwise
}

/** Returns the step for a provider's reply, or undefined if the state has no task or expects no refusal. */
export function onAnswer({ tasks }: Machine, state: string, answer: Answer): Step<string> | undefined {
  return tasks[state]?.[answer]
}
