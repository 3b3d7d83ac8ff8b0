/** The conditions of sale, and their dated changes. It is loaded only for a sale that has either. */
import type { JSX } from 'preact'
import type { ConditionsBody } from '../../../protocol/ledger/answers.ts'
import type { SaleBody } from '../../../protocol/sale-answers.ts'
import type { App, View } from '../base/app.ts'
import { allPages } from '../base/panels.ts'
import { t } from '../base/text.ts'
import { useLoad } from '../base/ui/load.tsx'
import { mount, useApp } from '../base/ui/mount.tsx'
import { momentInWords } from '../base/words.ts'
import { chargesInWords } from '../lot/bill-words.ts'
import '../lot/corrections.css'

export const conditionsPanel = (app: App, sale: SaleBody): Omit<View, 'title'> =>
  mount(app, <Conditions sale={sale} />)

function Text({ text }: { readonly text: string | undefined }): JSX.Element {
  return (
    <p class="conditions-text" dir="auto">
      {text ?? t`No conditions were stated.`}
    </p>
  )
}

function Conditions({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const { http } = useApp()
  const { conditions, conditionsVersion, currency, id } = sale
  const { data: versions = [] } = useLoad(async () => {
    if (conditionsVersion === 1) return []
    const pages = await allPages<number, ConditionsBody>(({ after }) =>
      http.get(`/sales/${encodeURIComponent(id)}/conditions`, { after }),
    )
    return pages.flatMap((page) => page.versions)
  })
  const changes = versions.filter(({ version }) => version > 1).reverse()
  return (
    <section class="panel corrections">
      <details class="details">
        <summary>{t`Conditions of sale`}</summary>
        <Text text={conditions} />
      </details>
      {changes.length > 0 && (
        <ol aria-label={t`Changes to the conditions`}>
          {changes.map(({ at, reason, version }) => {
            const before = versions.find((one) => one.version === version - 1)
            return (
              <li key={version}>
                <strong>{t`Conditions changed: ${momentInWords(at)}`}</strong>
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
