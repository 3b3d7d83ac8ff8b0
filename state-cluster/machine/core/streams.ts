/**
 * The kinds of streams and their events, with lookup by type and by code.
 *
 * The domains' reads encode events of every domain, and must not import the list of domains. So tables.ts registers
 * that list here, once, as it loads. Use these lookups inside functions, not while a module loads.
 */
import { type UnionCodec, union, type Variant } from '../../../lib/wire/codec.ts'
import { joinByName, joinVariants, requireByteKinds } from './codes.ts'
import type {
  BookEvent,
  Domain,
  PrivateEvent,
  PublicEvent,
  StreamEvent,
  StreamKinds,
  StreamRules,
} from './domain.ts'

const rulesByType = new Map<string, StreamRules>()
const kindByType = new Map<string, string>()
const rulesByEventCode: (StreamRules | undefined)[] = []
const rulesByStreamCode = new Map<number, StreamRules>()

/** The codes of the kinds of streams. */
export const streamCodes = {} as Readonly<Record<keyof StreamKinds, number>>

export const eventCodec = {} as UnionCodec<StreamEvent>

export function registerStreams(domains: readonly Domain[]): void {
  const streams = joinByName<StreamRules>(domains, (domain) => domain.streams)
  requireByteKinds([...streams.values()].map(({ code }) => code))
  const all: Variant<StreamEvent>[] = []
  for (const [name, rules] of streams) {
    Object.assign(streamCodes, { [name]: rules.code })
    rulesByStreamCode.set(rules.code, rules)
    for (const event of joinVariants(domains, ({ events }) => events?.[name as keyof StreamKinds])) {
      rulesByType.set(event.type, rules)
      kindByType.set(event.type, name)
      rulesByEventCode[event.code] = rules
      all.push(event)
    }
  }
  Object.assign(eventCodec, union('event', all))
}

/** The kind of stream that an event belongs to. */
export function streamKindOf(event: StreamEvent): keyof StreamKinds {
  return kindByType.get(event.type) as keyof StreamKinds
}

/** The rules of the event's kind of stream. */
export function streamRulesOf(event: StreamEvent): StreamRules {
  return rulesByType.get(event.type) as StreamRules
}

/** The kind of stream that the tuple of an event belongs to; `undefined`: it is none of this build. */
export function streamRulesOfTuple(tuple: unknown): StreamRules | undefined {
  const code: unknown = Array.isArray(tuple) ? tuple[0] : undefined
  return typeof code === 'number' ? rulesByEventCode[code] : undefined
}

/** The rules of a kind of stream, by its code. */
export function rulesOfStream(code: number): StreamRules | undefined {
  return rulesByStreamCode.get(code)
}

/** Whether it is an event of an auction that all may see. Nothing else decides this. */
export function isPublic(event: StreamEvent): event is PublicEvent {
  return streamRulesOf(event).audience === 'all' && 'auctionId' in event
}

/** Whether it is an event of an auction for one subject. */
export function isPrivate(event: StreamEvent): event is PrivateEvent {
  return streamRulesOf(event).audience === 'subject' && 'auctionId' in event
}

/** Whether it is an event of a book of purchases and invoices. */
export function isBillingEvent(event: StreamEvent): event is BookEvent {
  return kindByType.get(event.type) === 'billing'
}
