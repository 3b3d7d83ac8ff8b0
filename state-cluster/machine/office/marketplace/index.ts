/**
 * The domain that stores the site's webhooks in the first group, each with its place in the stream of money events.
 *
 * save_site_webhook replies done · state_changed (another server was faster) · limit_exceeded. It has no events.
 * Source: docs/reference/spec.md SELLER4.
 */
import {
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
import { siteWebhooksMax } from '../../../../protocol/billing/marketplace-terms.ts'
import { Stored } from '../../core/changes.ts'
import { type ByType, declareCommand } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'

const webhooksKind = 143

export const siteWebhook = record('site webhook', {
  id: id(),
  url: text(),
  /** Rises by one with each change. */
  version: count,
  /** For each group, the position of the last event that was delivered. */
  positions: list(count),
  /** No server starts a delivery before this time: one is in flight, or the last one failed. */
  notBeforeMs: count,
  /** The attempts that have failed in a row. */
  failures: count,
  lastError: optional(text()),
})
type SiteWebhook = ValueOf<typeof siteWebhook>

const row = record('site webhooks', { all: list(siteWebhook) })

class SiteWebhooks extends Stored {
  all: readonly SiteWebhook[] = []

  rowKind(): number {
    return webhooksKind
  }

  rowKey(): string {
    return 'webhooks'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this)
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
  feature: 'customer_accounts',
  mayRepeat: true,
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

const commands = [saveSiteWebhookCommand] as const

export const marketplace: Domain = {
  name: 'marketplace',
  firstCode: 560,
  commands,
  parts: () => ({ siteWebhooks: new SiteWebhooks() }),
  rowKinds: [webhooksKind],
  rows: ({ siteWebhooks }) => (siteWebhooks.flags === 0 ? [] : [siteWebhooks]),
  loader: ({ changes, siteWebhooks }) => ({
    load({ value }) {
      siteWebhooks.all = row.decode(value).all
      changes.load(siteWebhooks)
      return true
    },
    finish: () => [],
  }),
}
