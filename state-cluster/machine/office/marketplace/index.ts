/**
 * The domain that stores the site's webhooks in the first group, each with its place in the streams of events.
 *
 * save_site_webhook replies done · state_changed (another server was faster) · limit_exceeded.
 * record_lot_events sets which kinds this group collects in lot-feed.ts, and replies done. Neither has events.
 * Source: docs/internals/spec.md SELLER4, SELLER7.
 */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import { siteWebhooksMax } from '../../../../protocol/office/billing/marketplace-terms.ts'
import { Stored } from '../../core/changes.ts'
import { type ByType, declareCommand } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { refuse } from '../../core/refuse.ts'
import { isOfferKind, lotKind, lotReported, reportLots } from './lot-feed.ts'
import { type OfferExpiry, offerExpiry } from './offer-feed.ts'

const webhooksKind = 143

/** A sale that has its own place in the stream, because it has undelivered events. */
const lateSale = record('late sale', {
  saleId: text(),
  /** The index of its group in `positions`. */
  group: count,
  /** The sale's events up to this position are delivered or skipped. */
  position: count,
  /** The time of its oldest waiting event, or an earlier one. */
  atMs: count,
  /** The sale's next event, while that fails. */
  stuck: optional(
    record('stuck event', {
      eventId: text(),
      kind: text(),
      failures: count,
      lastError: text(),
      retryAtMs: count,
    }),
  ),
})

/** What a webhook still owes. Absent while it owes nothing. */
const backlog = record('webhook backlog', {
  lateSales: list(lateSale),
  /** The time of the oldest event that waits in any other sale. */
  waitingAtMs: optional(count),
  /** First attempts that have failed since the last delivery. */
  newFailures: count,
  /** While the receiver takes nothing, no probe starts before this time. */
  probeAtMs: count,
})

export const siteWebhook = record('site webhook', {
  id: id(),
  url: text(),
  /** Rises by one with each change. */
  version: count,
  /** For each group, the position up to which events are delivered, apart from those of late sales. */
  positions: list(count),
  /** No server starts a delivery before this time: one is in flight, or the last one failed. */
  notBeforeMs: count,
  /** The attempts that have failed in a row. */
  failures: count,
  lastError: optional(text()),
  /** The kinds of events that it gets. Absent: all events of money. */
  kinds: added(list(text())),
  /** Needs the feature `site_backends`. */
  backlog: added(backlog),
})
type SiteWebhook = ValueOf<typeof siteWebhook>

const row = record('site webhooks', {
  all: list(siteWebhook),
  lotKinds: added(list(lotKind)),
  expiries: added(list(offerExpiry)),
})

class SiteWebhooks extends Stored {
  all: readonly SiteWebhook[] = []
  /** The kinds of lot events that this group records. Absent: none. */
  lotKinds: readonly ValueOf<typeof lotKind>[] | undefined = undefined

  /** The offers whose expiry this group will report, soonest first. Absent: none. */
  expiries: readonly OfferExpiry[] | undefined = undefined

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.webhooks)
  }

  rowKind(): number {
    return webhooksKind
  }

  rowKey(): string {
    return 'webhooks'
  }

  rowValue(): readonly Plain[] {
    const { all, expiries, lotKinds } = this
    return row.encode({ all, ...(lotKinds && { lotKinds }), ...(expiries && { expiries }) })
  }
}

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly siteWebhooks: SiteWebhooks
  }
}

const saveSiteWebhookCommand = declareCommand('save_site_webhook', 560, {
  webhook: siteWebhook,
  isRemoved: optional(mark),
}).as({
  mayRepeat: true,
  feature: ({ webhook }) =>
    webhook.backlog || webhook.kinds?.some(isOfferKind) ? 'site_backends' : undefined,
  run({ state: { changes, siteWebhooks } }, { isRemoved, webhook }) {
    const { all } = siteWebhooks
    const known = all.find((one) => one.id === webhook.id)
    if (isRemoved) siteWebhooks.all = all.filter((one) => one !== known)
    else if (webhook.version !== (known?.version ?? 0) + 1) return refuse('state_changed')
    else if (known !== undefined) siteWebhooks.all = all.map((one) => (one === known ? webhook : one))
    else if (all.length >= siteWebhooksMax) return refuse('limit_exceeded')
    else siteWebhooks.all = [...all, webhook]
    changes.touch(siteWebhooks)
    return { ok: true, type: 'done' }
  },
})

const recordLotEventsCommand = declareCommand('record_lot_events', 561, { kinds: list(lotKind) }).as({
  mayRepeat: true,
  feature: ({ kinds }) => (kinds.some(isOfferKind) ? 'site_backends' : undefined),
  run({ state: { changes, siteWebhooks } }, { kinds }) {
    if (!kinds.includes('offer_expired')) siteWebhooks.expiries = undefined
    siteWebhooks.lotKinds = kinds.length === 0 ? undefined : kinds
    changes.touch(siteWebhooks)
    return { ok: true, type: 'done' }
  },
})

const commands = [saveSiteWebhookCommand, recordLotEventsCommand] as const

export const marketplace: Domain = {
  name: 'marketplace',
  firstCode: 560,
  commands,
  events: { lotFeed: [lotReported] },
  parts: () => ({ siteWebhooks: new SiteWebhooks() }),
  rowKinds: [webhooksKind],
  rows: ({ siteWebhooks }) => (siteWebhooks.flags === 0 ? [] : [siteWebhooks]),
  loader: ({ changes, siteWebhooks }) => ({
    load({ value }) {
      const { all, expiries, lotKinds } = row.decode(value)
      siteWebhooks.all = all
      siteWebhooks.lotKinds = lotKinds
      siteWebhooks.expiries = expiries
      changes.load(siteWebhooks)
      return true
    },
    finish: () => [],
  }),
  endEntry: reportLots,
}
