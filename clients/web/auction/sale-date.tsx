/** The date of a sale that has not begun, as a leaf of a calendar and in words. Both use the sale's time zone. */
import type { JSX } from 'preact'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'
import { momentInWords } from '../base/words.ts'
import { findSection } from './sale-words.ts'
import './sale-date.css'

/** The leaf names the day, so this adds only the weekday and the time. */
export function describeStart({ opensAt, timeZone }: SaleBody): string {
  if (opensAt === undefined) return t`Date to be announced`
  // Spanish writes weekdays in lower case.
  return momentInWords(opensAt, timeZone, 'weekday').replace(/^./, (first) => first.toUpperCase())
}

/** Whether all lots are in sections that take no online bids. */
export const isRoomOnly = (sale: SaleBody, summary: CatalogueSummary | undefined): boolean =>
  summary?.sections?.length !== 0 &&
  summary?.sections?.every(({ id }) => findSection(sale, id)?.roomOnly) === true

export function DateTile({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const { opensAt, timeZone } = sale
  if (opensAt === undefined)
    return (
      <span class="date-tile">
        <Icon name="clock" />
      </span>
    )
  return (
    <time class="date-tile" dateTime={new Date(opensAt).toISOString()}>
      <span class="date-tile-month">{momentInWords(opensAt, timeZone, 'monthName')}</span>{' '}
      <span class="date-tile-day">{momentInWords(opensAt, timeZone, 'dayNumber')}</span>
    </time>
  )
}
