/** Leads to the guided first run, until a sale has been published. */
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useIsOperator } from '../../staff/parts.tsx'
import { useIsFeatureOn } from '../../staff/upgrade-notice.tsx'
import './site.css'

export function FirstRunInvitation({ sales }: { readonly sales: readonly SaleBody[] }): JSX.Element | null {
  const isOperator = useIsOperator()
  const hasDrafts = useIsFeatureOn('catalogue')
  if (!isOperator || !hasDrafts || sales.some(({ draft }) => !draft)) return null
  const [draft] = sales
  const next = hashOf({
    page: 'office',
    ...(draft ? { section: 'lots', saleId: draft.id } : { section: 'welcome' }),
  })
  return (
    <section class="panel stack first-run-invitation" aria-labelledby="first-run">
      <h2 id="first-run">{t`Set up your first sale`}</h2>
      <p>
        {draft
          ? t`“${draft.title}” is not published yet.`
          : t`Five short steps: your organisation, the kind of sale, lots, guests and publishing. You can change everything later.`}
      </p>
      <div class="actions">
        <a class="button button-primary" href={next}>
          {draft ? t`Continue setting up` : t`Get started`}
        </a>
      </div>
    </section>
  )
}
