/** Shows one lot of the file as bidders will see it, with its staff-only fields apart. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { findDonorCredit } from '../../../../protocol/auctions/anonymous-donor.ts'
import { detailsOf } from '../../../../protocol/auctions/lot-details.ts'
import type { PlannedLot } from '../../../spreadsheets/catalogue/compare-lots.ts'
import { listStoredIn, readStored } from '../../../spreadsheets/catalogue/fields.ts'
import { findFlatStep, type LotTerms, readItem } from '../../../spreadsheets/catalogue/lots.ts'
import { pendingUrl } from '../../../spreadsheets/catalogue/photos.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { t } from '../../base/text.ts'
import { Terms } from '../../base/ui/terms.tsx'
import { Description } from '../../lot/description.tsx'
import { LocalPhoto, type NamedPhoto } from './photos.tsx'
import { fieldNames, formatValue, namePrivateField } from './words.ts'

interface LotPreviewProps {
  readonly lots: readonly PlannedLot<NamedPhoto>[]
  readonly currency: string
  readonly showsDonors: boolean | undefined
}

export function LotPreview({ lots, currency, showsDonors }: LotPreviewProps): JSX.Element | null {
  const position = useSignal(0)
  const at = Math.min(position.value, lots.length - 1)
  const planned = lots[at]
  if (planned === undefined) return null
  const { photos, terms: lot } = planned
  const images = detailsOf(lot.item).images?.filter(({ url }) => url !== pendingUrl)
  const item = { ...readItem(lot.item), images }
  const donor = showsDonors && findDonorCredit(Object.entries(lot.private ?? {}))
  const step = (by: number) => (): void => {
    position.value = (at + by + lots.length) % lots.length
  }
  const amount = (value: number | undefined): string | undefined =>
    value === undefined ? undefined : bidMoney(value, { ...lot, currency })
  return (
    <section class="stack" aria-label={t`Preview of a lot`}>
      <h3>{t`Preview of a lot`}</h3>
      {lots.length > 1 && (
        <div class="actions">
          <button type="button" class="button button-small" onClick={step(-1)}>{t`Previous lot`}</button>
          <button type="button" class="button button-small" onClick={step(1)}>{t`Next lot`}</button>
          <span class="hint" aria-live="polite">{t`${at + 1} of ${lots.length}`}</span>
        </div>
      )}
      <div class="field-pair">
        <section class="import-card" aria-label={t`Bidders see`}>
          <h4>{t`Bidders see`}</h4>
          <p class="import-title">
            {t`Lot ${lot.lot}`} · <bdi>{lot.title}</bdi>
          </p>
          {donor && <p>{t`Donated by ${donor}`}</p>}
          {photos.length > 0 && (
            <div class="import-photos">
              {photos.map(({ file }) => (
                <LocalPhoto key={file.name} file={file} width={320} />
              ))}
            </div>
          )}
          <FilledTerms
            rows={[
              ...listPublicTerms(lot, currency),
              [t`Bid increment`, amount(findFlatStep(lot.increments))],
              [t`Tags`, lot.tags?.join(', ')],
            ]}
          />
          <Description item={item} currency={currency} />
        </section>
        <section class="import-card import-staff" aria-label={t`Only staff see`}>
          <h4>{t`Only staff see`}</h4>
          <FilledTerms
            empty={t`This lot has no private details.`}
            rows={[
              [t`Reserve`, amount(lot.reserve)],
              [t`Accounts that may not bid`, lot.related?.join(', ')],
              ...Object.entries(lot.private ?? {}).map(
                ([name, text]) => [namePrivateField(name), text] as const,
              ),
            ]}
          />
        </section>
      </div>
    </section>
  )
}

function listPublicTerms(lot: LotTerms, currency: string): (readonly [name: string, text: string])[] {
  // A lot has only the id of its section, which bidders do not see.
  return listStoredIn('terms')
    .filter((term) => !term.isSecret && term.field !== 'section' && readStored(lot, term) !== undefined)
    .map((term) => [fieldNames[term.field], formatValue(term.name, readStored(lot, term), { currency }, lot)])
}

function FilledTerms({
  rows,
  empty,
}: {
  readonly rows: readonly (readonly [name: string, text: string | undefined])[]
  readonly empty?: string
}): JSX.Element | null {
  const filled = rows.flatMap(([name, text]) => (text ? [[name, text] as const] : []))
  if (filled.length === 0) return empty === undefined ? null : <p class="hint">{empty}</p>
  return <Terms rows={filled} />
}
