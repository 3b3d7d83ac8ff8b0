/** Lists the closing groups and the multiplied lots that an import would make. */
import type { JSX } from 'preact'
import type { PlannedLot } from '../../../spreadsheets/catalogue/compare-lots.ts'
import type { LotTerms, SaleLot } from '../../../spreadsheets/catalogue/lots.ts'
import { previewLots, unitPriceNames } from '../../../spreadsheets/catalogue/preview.ts'
import { t } from '../../base/text.ts'
import { Findings } from '../findings.tsx'
import { formatValue } from './words.ts'

interface GroupsAndUnitsProps {
  readonly lots: readonly PlannedLot[]
  readonly existing: readonly SaleLot[]
  readonly currency: string
}

const priceLabels = { openingBid: t`Opening bid`, reserve: t`Reserve`, buyNow: t`Buy now` }

const nameLot = ({ lot, title = '' }: LotTerms): string => `${t`Lot ${lot}`} (${title})`

export function GroupsAndUnits({ currency, existing, lots }: GroupsAndUnitsProps): JSX.Element {
  const { groups, multiplied } = previewLots(lots, existing)
  const listPrices = (lot: LotTerms): string[] =>
    unitPriceNames
      .filter((name) => lot[name] !== undefined)
      .map((name) => `${priceLabels[name]}: ${formatValue(name, lot[name], { currency }, lot)}`)

  return (
    <>
      <Findings
        title={t`Groups that close together`}
        lines={[...groups].map(([name, members]) => `${name}: ${members.map(nameLot).join(', ')}`)}
      />
      <Findings
        title={t`Lots with bids for one unit`}
        lines={multiplied.map((lot) => [nameLot(lot), ...listPrices(lot)].join(' · '))}
      />
    </>
  )
}
