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
  type VariantOf,
  variant,
} from '../../../../lib/wire/codec.ts'
import { siteWebhooksMax } from '../../../../protocol/billing/marketplace-terms.ts'
import { Stored } from '../../core/changes.ts'
import type { ApplyContext, Domain, Reply } from '../../core/domain.ts'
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
const save = variant('save_site_webhook', 560, { webhook: siteWebhook, isRemoved: optional(mark) })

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
  interface StateParts {
    readonly siteWebhooks: SiteWebhooks
  }
  interface CommandTypes {
    readonly save_site_webhook: VariantOf<typeof save>
  }
}

function saveWebhook(
  { state: { changes, siteWebhooks } }: ApplyContext,
  { isRemoved, webhook }: VariantOf<typeof save>,
): Reply {
  const { all } = siteWebhooks
  const known = all.find((one) => one.id === webhook.id)
  if (isRemoved) siteWebhooks.all = all.filter((one) => one !== known)
  else if (webhook.version !== (known?.version ?? 0) + 1) return refuse('state_changed')
  else if (known !== undefined) siteWebhooks.all = all.map((one) => (one === known ? webhook : one))
  else if (all.length >= siteWebhooksMax) return refuse('limit_exceeded')
  else siteWebhooks.all = [...all, webhook]
  changes.touch(siteWebhooks)
  return { ok: true, type: 'done' }
}

export const marketplace: Domain = {
  name: 'marketplace',
  firstCode: 560,
  commands: [{ ...save, run: saveWebhook, feature: () => 'customer_accounts', mayRepeat: true }],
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
