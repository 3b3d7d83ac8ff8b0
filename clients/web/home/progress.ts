/** The status beside a sale's title on the home page, such as "Live now" or "3 lots to go". Pure. */
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { describeSchedule, findClosingTime, isSilent } from '../auction/sale-words.ts'
import { plural, t } from '../base/text.ts'
import { momentInWords } from '../base/words.ts'
import { type CurrentSale, isBeingCalled } from './arrangement.ts'

/** A sale's lots are "closing now" if one is open, and the next close is within this time. */
const closingNowMs = 3_600_000

/** Whether the sale's closing time has passed and does not apply to the remaining lots, so that the row shows their number. */
function hasOutlivedClose({ sale, summary }: CurrentSale, nowMs: number): boolean {
  const isClosingNow = summary.open > 0 && (summary.closesAt ?? Infinity) <= nowMs + closingNowMs
  const hasPassed = (findClosingTime(sale) ?? Infinity) <= nowMs
  return hasPassed && (sale.sections !== undefined || !isClosingNow)
}

export function describeProgress(current: CurrentSale, nowMs: number): string | undefined {
  const { sale, summary } = current
  if (sale.pausedAt !== undefined) return t`Paused`
  if (isBeingCalled(current, nowMs)) return t`Live now`
  if ((hasAuctioneer(sale) && summary.open === 0) || hasOutlivedClose(current, nowMs)) {
    const count = summary.count - summary.over
    return plural(count, { one: t`1 lot to go`, other: t`${count} lots to go` })
  }

  const closesAt = findClosingTime(sale)
  if (closesAt === undefined || sale.sections !== undefined) return describeSchedule(sale, undefined, nowMs)
  if (closesAt <= nowMs) return t`Lots are closing now`
  const dayOf = (atMs: number): string => momentInWords(atMs, sale.timeZone, 'day')
  if (dayOf(closesAt) !== dayOf(nowMs)) return describeSchedule(sale, undefined, nowMs)

  const time = momentInWords(closesAt, sale.timeZone, 'zonedMinute')
  return isSilent(sale) ? t`Closes at ${time}` : t`Closes from ${time}`
}
