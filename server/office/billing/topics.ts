/** The topics of accounts, invoices and giving. Source: docs/internals/spec.md ROOM8. */
import { createHash } from 'node:crypto'
import { type AuctionId, isId } from '../../../protocol/ids.ts'
import type { ProgressBody } from '../../../protocol/office/billing/giving.ts'
import { type Key, keys, reads } from '../../../state-cluster/office.ts'
import { may } from '../../engine/access/policy.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { countOwnChanges, runOperation, type TopicSet } from '../../engine/topics/topic-set.ts'

const listPersonKeys = (personId: string): Key[] => [
  keys.everything,
  keys.paddlesOf(personId),
  keys.acts(personId),
]

export const billingTopics = {
  sources: {
    giving: { read: (reading) => runOperation('showGiving', reading) },
    progress: { read: (reading) => runOperation('showProgress', reading) },
    raised: {
      waitsForTick: true,
      async read(reading) {
        const progress = await runOperation<ProgressBody>('showProgress', reading)
        return progress && { raised: progress.raised }
      },
    },
    invoice: {
      isPrivate: true,
      read: (reading) => runOperation('getInvoice', reading),
    },
    customer: {
      isPrivate: true,
      read: (reading) => runOperation('showCustomerAccount', reading),
    },
    account: countOwnChanges((subject) => [...listPersonKeys(subject), keys.accountOf(subject)]),
    holdings: countOwnChanges((subject) => [...listPersonKeys(subject), keys.holdingsOf(subject)]),
    problems: {
      isPrivate: true,
      async read(reading) {
        const body = await runOperation<object>('listPaymentProblems', reading)
        return body && createHash('sha256').update(JSON.stringify(body)).digest('base64url')
      },
    },
    purchases: {
      isPrivate: true,
      counts: (id) => [keys.everything, keys.acts(findHomeId(id)), keys.book(findHomeId(id))],
      async read({ changes, cluster, id, identity }) {
        const auction = isId(id) && (await cluster.read(reads.auction, { auctionId: id as AuctionId }))
        return auction && may(identity, 'money.read', auction) ? changes : null
      },
    },
  },
} satisfies TopicSet
