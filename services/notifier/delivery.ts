/**
 * Makes one attempt to deliver a notification and decides the outcome: it is dropped as a duplicate,
 * delivered, retried later, or dead-lettered.
 *
 * An id that this process has delivered is not posted again, and every id is settled with exactly one
 * outcome. Until then, the queue or the sink holds back the buyer's later messages.
 * Source: docs/reference/protocol.md, "Notifications"; Standard Webhooks, "Deliverability and reliability".
 */
import { type BackoffLimits, backoffMs } from '../../lib/runtime/backoff.ts'
import { subscriptionOf } from '../../protocol/auctions/web-push.ts'
import { isPersonalEndpoint, mailEndpoint } from '../../protocol/office/mail.ts'
import { BoundedSet } from './bounded-set.ts'
import type { Passage } from './gate.ts'
import type { OutgoingMessage } from './queue.ts'
import { type BuyerSource, currentEndpoint, removeWebhook } from './recipients.ts'
import type { Post, PostResult } from './webhook.ts'

/**
 * Ids of finished messages that are remembered to drop duplicates. This is more than a publisher or a queue can repeat.
 */
const settledIdsMax = 100_000
/** Buyers whose webhook is known to fail. The oldest is forgotten, and gets its full retries again. */
const failingMax = 10_000
/** Times that a message is deferred without an attempt before it becomes a dead letter. */
export const deferralsMax = 100
/**
 * Messages whose deferrals are counted. Beyond this, the oldest counts from zero again, or its deferrals count as
 * attempts.
 */
const deferredMax = 10_000

/** E-mail gets this many times the attempts of a webhook, because greylisting lasts several minutes. */
const mailAttemptsFactor = 4

const buyersUnreadable: PostFault = {
  ok: false,
  failure: 'deferred',
  detail: 'could not check with the state nodes whether the buyer still exists',
  retryAfterMs: 5_000,
}

export interface RetryPolicy extends BackoffLimits {
  /** The total number of attempts, at least 1. */
  readonly attemptsMax: number
}

/** A message to deliver. `body` is the CloudEvent, and `groupId` is the buyer. */
export interface ReceivedMessage extends OutgoingMessage {
  /** How many times the message has been received, including this time. */
  readonly receives: number
}

export type Outcome = 'delivered' | 'repeated' | 'without_endpoint' | 'dead_lettered'

type Verdict =
  /** The message needs no further attempt. */
  | { readonly settled: true; readonly outcome: Outcome }
  /** The message must be retried after `retryInMs`. */
  | { readonly settled: false; readonly retryInMs: number; readonly detail: string }

export interface DeliveryOptions {
  readonly policy: RetryPolicy
  /**
   * Sends the post. `signers` are the ids from which the signing secrets are derived, and `line` is the
   * message group.
   */
  readonly post: (
    post: Omit<Post, 'secrets'> & { readonly signers: readonly string[] },
    line: string,
    passage: Passage,
  ) => Promise<PostResult>
  /** Rejects if the dead letter cannot be written. The message is then not settled. */
  readonly deadLetter: (message: OutgoingMessage, reason: string) => Promise<void>
  /** Without a source, a message goes to the address that it was published with. */
  readonly buyers?: (() => BuyerSource | undefined) | undefined
  /** Returns a number in [0, 1). */
  readonly random: () => number
  /** Called after each attempt. `id` is the event's id. */
  readonly onAttempt: (result: PostResult, id: string, message: ReceivedMessage) => void
  readonly onSettled: (id: string, outcome: Outcome, reason: string | undefined) => void
}

export interface Delivery {
  /**
   * `onSlow` is called at most once, if the attempt is slow or must wait, so that the caller can start
   * another. `claim` can end an attempt that is still waiting for the mail server.
   */
  deliver(
    message: ReceivedMessage,
    stop: AbortSignal,
    onSlow?: () => void,
    claim?: Pick<Passage, 'recall' | 'isOwned'>,
  ): Promise<Verdict>
  /** Whether this id is among the recently settled ones. */
  isSettled(id: string): boolean
}

export function createDelivery(options: DeliveryOptions): Delivery {
  const settled = new BoundedSet(settledIdsMax)
  const underway = new Set<string>()
  const failing = new BoundedSet(failingMax)
  /** `held` counts those of the `times` that waited for the e-mail channel, which have no limit. */
  const deferrals = new Map<string, { readonly times: number; readonly held: number }>()

  const settle = (id: string, outcome: Outcome, reason?: string): Verdict => {
    settled.add(id)
    deferrals.delete(id)
    options.onSettled(id, outcome, reason)
    return { settled: true, outcome }
  }

  async function giveUp(message: ReceivedMessage, id: string, reason: string): Promise<Verdict> {
    await options.deadLetter(message, reason)
    if (!isPersonalEndpoint(message.endpoint)) failing.add(message.groupId)
    return settle(id, 'dead_lettered', reason)
  }

  /** Puts a message back without counting an attempt. */
  function defer(
    message: ReceivedMessage,
    id: string,
    { detail, failure, retryAfterMs = 0 }: PostFault,
  ): Promise<Verdict> | Verdict {
    const { times, held } = deferrals.get(id) ?? { times: 0, held: 0 }
    if (failure !== 'held' && times - held >= deferralsMax) return giveUp(message, id, detail)
    const [oldest] = deferrals.keys()
    if (deferrals.size >= deferredMax && times === 0 && oldest !== undefined) deferrals.delete(oldest)
    deferrals.set(id, { times: times + 1, held: held + Number(failure === 'held') })
    return { settled: false, retryInMs: retryAfterMs, detail }
  }

  /** `id` is the deduplication key: the event's id, with a suffix if an operator requested a retry. */
  async function attempt(
    message: ReceivedMessage,
    id: string,
    { id: eventId, traceparent }: EventFacts,
    passage: Passage,
  ): Promise<Verdict> {
    const { body, endpoint, groupId, signers = [groupId] } = message
    if (endpoint === undefined) return settle(id, 'without_endpoint')
    const post = { endpoint, id: eventId, body, signers, ...(traceparent !== undefined && { traceparent }) }
    const result = await options.post(post, groupId, passage)
    // If the buyer was removed during the post, its address must not be recorded again.
    if (passage.isWanted !== undefined && !(await passage.isWanted()))
      return settle(id, result.ok ? 'delivered' : 'without_endpoint')
    if (!result.ok && result.failure === 'obsolete') return settle(id, 'without_endpoint')
    options.onAttempt(result, eventId, message)
    if (result.ok) {
      failing.delete(groupId)
      return settle(id, 'delivered')
    }
    if (result.failure === 'stopped') return { settled: false, retryInMs: 0, detail: result.detail }
    if (result.failure === 'deferred' || result.failure === 'held') return await defer(message, id, result)
    if (result.failure === 'gone' && (await removeSubscription(message, options.buyers?.())))
      return settle(id, 'without_endpoint')
    const receives = message.receives - (deferrals.get(id)?.times ?? 0)
    // Once a webhook has exhausted its attempts, later messages get only one attempt until it recovers.
    // Otherwise a dead webhook would hold back its buyer's messages, and with them the publisher, for hours.
    const attempts = failing.has(groupId)
      ? 1
      : options.policy.attemptsMax * (endpoint === mailEndpoint ? mailAttemptsFactor : 1)
    if (isFinal(result) || receives >= attempts) return giveUp(message, id, result.detail)
    // Honour the receiver's Retry-After, up to the maximum backoff delay.
    const retryInMs = Math.max(
      backoffMs(options.policy, Math.max(1, receives), options.random),
      Math.min(result.retryAfterMs ?? 0, options.policy.maxMs),
    )
    return { settled: false, retryInMs, detail: result.detail }
  }

  return {
    isSettled: (id) => settled.has(id),
    async deliver(message, stop, onSlow = () => undefined, claim = {}) {
      const event = eventOf(message.body)
      if (event === undefined) return giveUp(message, message.deduplicationId, 'not a CloudEvent')
      const id = message.retry === undefined ? event.id : `${event.id} ${message.retry}`
      if (settled.has(id)) {
        options.onSettled(id, 'repeated', undefined)
        return { settled: true, outcome: 'repeated' }
      }
      // The queue delivered the message twice concurrently. The other attempt decides, and this copy is
      // retried later.
      if (underway.has(id))
        return { settled: false, retryInMs: options.policy.baseMs, detail: 'already under way' }
      underway.add(id)
      try {
        const current = await readdressed(message, options.buyers?.())
        if (current === undefined) return await defer(message, id, buyersUnreadable)
        const isRequeued = message.retry !== undefined
        return await attempt(current.message, id, event, {
          stop,
          onSlow,
          isRequeued,
          ...claim,
          ...current.check,
        })
      } finally {
        underway.delete(id)
      }
    },
  }
}

/** Removes an expired push subscription. If that fails, the message becomes a dead letter and the next one tries again. */
async function removeSubscription(
  { endpoint = '', groupId, signers }: ReceivedMessage,
  buyers: BuyerSource | undefined,
): Promise<boolean> {
  if (buyers === undefined || subscriptionOf(endpoint) === undefined) return false
  return await removeWebhook(buyers, { recipient: groupId, signers }, endpoint).catch(() => false)
}

interface Readdressed {
  readonly message: ReceivedMessage
  readonly check?: Pick<Passage, 'isWanted'>
}

/** The message with its webhook's current address, or none if that was removed. `undefined`: the lookup failed. */
async function readdressed(
  message: ReceivedMessage,
  buyers: BuyerSource | undefined,
): Promise<Readdressed | undefined> {
  const { endpoint: published, ...rest } = message
  if (buyers === undefined || published === undefined) return { message }
  const lookUp = (): Promise<string | undefined | null> =>
    currentEndpoint(buyers, {
      recipient: message.groupId,
      signers: message.signers,
      endpoint: published,
    }).catch(() => null)
  const endpoint = await lookUp()
  if (endpoint === null) return undefined
  if (endpoint === undefined) return { message: rest }
  return { message: { ...rest, endpoint }, check: { isWanted: async () => (await lookUp()) !== undefined } }
}

type PostFault = Extract<PostResult, { ok: false }>

function isFinal(result: PostFault): boolean {
  return (
    result.failure === 'gone' || result.failure === 'endpoint_invalid' || result.failure === 'address_refused'
  )
}

interface EventFacts {
  readonly id: string
  readonly traceparent?: string
}

function eventOf(body: string): EventFacts | undefined {
  try {
    const { id, traceparent } = (JSON.parse(body) ?? {}) as { id?: unknown; traceparent?: unknown }
    if (typeof id !== 'string' || id === '') return undefined
    return { id, ...(typeof traceparent === 'string' ? { traceparent } : {}) }
  } catch {
    return undefined
  }
}
