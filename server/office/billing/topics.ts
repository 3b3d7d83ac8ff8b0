/**
 * The topics of accounts, invoices and giving, and the follower that reports their changes.
 *
 * The events of books are not in the feed, so each server reads them twice a second for all its sockets. Each event declares
 * whom it concerns. Source: docs/reference/spec.md ROOM8.
 */
import { createHash } from 'node:crypto'
import { sleep } from '../../../lib/runtime/clock.ts'
import { type AuctionId, type GroupId, isId } from '../../../protocol/ids.ts'
import type { ProgressBody } from '../../../protocol/office/billing/giving.ts'
import { type BookChange, ClusterError, describeChange, reads } from '../../../state-cluster/office.ts'
import { may } from '../../engine/access/policy.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import {
  countOwnChanges,
  runOperation,
  staffNotice,
  type TopicSet,
  type Watch,
} from '../../engine/topics/topic-set.ts'
import { actKey, bookKey, holdingsKey, paddlesKey, personKey } from '../topic-keys.ts'

const pauseMs = 500
const eventsPerRead = 256

const recordKey = (recordId: string): string => `record ${recordId}`
/** `holdings` does not follow this key. Otherwise every guest's page would reload its data during checkout. */
const checkoutKey = (personId: string): string => `checkout ${personId}`
/** An event concerns somebody whom the state nodes cannot name. */
const anyoneKey = 'anyone'

const listHoldingsKeys = (personId: string): string[] => [
  holdingsKey(personId),
  paddlesKey(personId),
  actKey(personId),
  anyoneKey,
]

const listAccountKeys = (personId: string): string[] => [
  ...listHoldingsKeys(personId),
  checkoutKey(personId),
  personKey(personId),
]

function report(change: BookChange, { changed }: Watch): void {
  changed(bookKey(change.bookId))
  for (const recordId of change.recordIds) changed(recordKey(recordId))
  for (const personId of change.personIds) {
    changed(change.isCheckout ? checkoutKey(personId) : holdingsKey(personId))
    if (change.changesPaddles) changed(paddlesKey(personId))
  }
}

interface FeedPlace {
  readonly groupId: GroupId
  readonly after: number
  readonly limit: number
}

/** Reports one page of changes, and resolves with the place of the next. */
async function reportPage(place: FeedPlace, watch: Watch): Promise<{ next: number; isEnd: boolean }> {
  try {
    const page = await watch.cluster.read(reads.bookChanges, place)
    for (const change of page.changes) report(change, watch)
    return page
  } catch (error) {
    if (!(error instanceof ClusterError && error.code === 'unsupported')) throw error
  }

  // State nodes of release 0.6.0 send only the events, and do not say whose records those name.
  const page = await watch.cluster.read(reads.billingFeed, place)
  const changes = page.events.map(({ event }) => describeChange(event))
  for (const change of changes) report(change, watch)
  for (const personId of page.sharers ?? []) watch.changed(holdingsKey(personId))
  if (changes.some(isAnonymous)) watch.changed(anyoneKey)
  return page
}

const isAnonymous = ({ isCheckout, personIds, recordIds }: BookChange): boolean =>
  !isCheckout && personIds.length === 0 && recordIds.length > 0

async function followBooks(groupId: GroupId, watch: Watch, signal: AbortSignal): Promise<void> {
  const { clock, cluster, failed } = watch
  let after: number | undefined
  while (!signal.aborted) {
    let isEnd = true
    try {
      after ??= (await cluster.read(reads.stream, { groupId, kind: 'house', key: '', limit: 1 }))?.end ?? 0
      const page = await reportPage({ groupId, after, limit: eventsPerRead }, watch)
      after = page.next
      isEnd = page.isEnd
    } catch (error) {
      failed(error)
    }
    await sleep(clock, isEnd ? pauseMs : 1, signal)
  }
}

export const billingTopics = {
  sources: {
    giving: { everyMs: 1_000, read: (reading) => runOperation('showGiving', reading) },
    progress: { everyMs: 1_000, read: (reading) => runOperation('showProgress', reading) },
    raised: {
      everyMs: 3_000,
      async read(reading) {
        const progress = await runOperation<ProgressBody>('showProgress', reading)
        return progress && { raised: progress.raised }
      },
    },
    invoice: {
      everyMs: 30_000,
      keys: (id, subject) => [recordKey(id), ...listAccountKeys(subject)],
      read: (reading) => runOperation('getInvoice', reading),
    },
    customer: {
      everyMs: 10_000,
      keys: listAccountKeys,
      read: (reading) => runOperation('showCustomerAccount', reading),
    },
    account: { keys: (_, subject) => listAccountKeys(subject), read: countOwnChanges },
    holdings: { keys: (_, subject) => listHoldingsKeys(subject), read: countOwnChanges },
    problems: {
      ...staffNotice,
      async read(reading) {
        const body = await runOperation<object>('listPaymentProblems', reading)
        return body && createHash('sha256').update(JSON.stringify(body)).digest('base64url')
      },
    },
    purchases: {
      keys: (id) => [actKey(findHomeId(id)), bookKey(findHomeId(id))],
      async read({ changes, cluster, id, identity }) {
        const auction = isId(id) && (await cluster.read(reads.auction, { auctionId: id as AuctionId }))
        return auction && may(identity, 'money.read', auction) ? changes : null
      },
    },
  },
  follow(watch, signal) {
    for (const groupId of watch.cluster.groups) void followBooks(groupId, watch, signal)
  },
} satisfies TopicSet
