/** A sale's conditions and terms, folded away, and the dated changes to the conditions. */

import { Fragment, type JSX } from 'preact'
import type { ConditionsBody } from '../../../protocol/ledger/answers.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { chargesInWords } from '../auction/bill-words.ts'
import { allPages } from '../base/all-pages.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { spanInWords } from '../lot/lot-terms.ts'
import '../lot/corrections.css'

function listTerms({
  charges,
  closesEveryMs,
  currency,
  deposit,
  extendsAlone,
  limit,
}: SaleBody): readonly (readonly string[])[] {
  return [
    [t`Additional charges`, chargesInWords(charges, currency)],
    limit !== undefined && [t`Limit per bidder`, money(limit, currency)],
    deposit !== undefined && [
      t`Deposit`,
      t`At least ${money(deposit.least, currency)}; you can bid up to ${deposit.multiple} times your deposit`,
    ],
    closesEveryMs !== undefined && [
      t`Closing`,
      extendsAlone
        ? t`Lots close ${spanInWords(closesEveryMs)} apart; a late bid extends only its lot and any that close with it`
        : t`Lots close ${spanInWords(closesEveryMs)} apart; a late bid on one lot also delays the lots after it`,
    ],
  ].filter((row) => row !== false)
}

function Text({ text }: { readonly text: string | undefined }): JSX.Element {
  return (
    <p class="conditions-text" dir="auto">
      {text ?? t`No conditions were stated.`}
    </p>
  )
}

export function Conditions({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const { conditions, conditionsVersion, currency, id, timeZone } = sale
  const { data: versions = [] } = useLive(
    async (http) => {
      if (conditionsVersion === 1) return []
      const pages = await allPages<number, ConditionsBody>(({ after }) =>
        callRoute(http, 'GET /sales/:id/conditions', { id, query: { after } }),
      )
      return pages.flatMap((page) => page.versions)
    },
    [conditionsVersion],
  )
  const changes = versions.filter(({ version }) => version > 1).reverse()
  return (
    <section class="sale-conditions corrections">
      {sale.consignorsMayBid && <p>{t`Consignors may bid on their own lots`}</p>}
      <details class="details">
        <summary>{t`Conditions of sale`}</summary>
        {conditions !== undefined && <Text text={conditions} />}
        <dl class="terms">
          {listTerms(sale).map(([name, text]) => (
            <Fragment key={name}>
              <dt>{name}</dt>
              <dd>{text}</dd>
            </Fragment>
          ))}
        </dl>
      </details>
      {changes.length > 0 && (
        <ol aria-label={t`Changes to the conditions`}>
          {changes.map(({ at, reason, version }) => {
            const before = versions.find((one) => one.version === version - 1)
            return (
              <li key={version}>
                <strong>{t`Conditions changed: ${momentInWords(at, timeZone)}`}</strong>
                {reason !== undefined && <p dir="auto">{reason}</p>}
                {before && (
                  <details class="details">
                    <summary>{t`What it said before`}</summary>
                    <blockquote>
                      <Text text={before.conditions} />
                      <p>{`${t`Additional charges`}: ${chargesInWords(before.charges, currency)}`}</p>
                    </blockquote>
                  </details>
                )}
              </li>
            )
          })}
        </ol>
      )}
    </section>
  )
}
