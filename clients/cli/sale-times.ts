/** The options of `sale create` and `sale edit` that set a sale's schedule, and how `sale show` prints it. */
import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../protocol/sales/sale-answers.ts'
import { formatLocalTime, isTimeZone, parseLocalTime } from '../../protocol/values/local-time.ts'
import type { HouseHttp } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import { durationText } from './text.ts'
import { readDuration } from './values.ts'

export interface TimeOptions {
  readonly opensAt?: string
  readonly closesAt?: string
  readonly timeZone?: string
  readonly softClose?: string
}

type SaleTimes = Pick<SaleBody, 'closesAt' | 'opensAt' | 'softClose' | 'timeZone'>

export function withTimeOptions(command: Command): Command {
  return command
    .option('--opens-at <time>', 'when bidding opens, e.g. "2027-03-06 18:00" or +10m')
    .option('--closes-at <time>', 'when the first lot closes; the others follow in catalogue order')
    .option('--time-zone <zone>', "time zone of the sale, e.g. Europe/Madrid; default: the organisation's")
    .option('--soft-close <duration>', 'a bid this close to the end extends the lot by the same time')
}

/** Returns the fields that the options set. `saleZone` is the zone that an existing sale has. */
export async function readSaleTimes(
  http: HouseHttp,
  options: TimeOptions,
  saleZone?: string,
): Promise<SaleTimes> {
  const { closesAt, opensAt, softClose } = options
  const windowMs = softClose === undefined ? undefined : readDuration(softClose)
  const soft = windowMs === undefined ? {} : { softClose: { windowMs, extensionMs: windowMs } }
  if ((closesAt ?? opensAt ?? options.timeZone) === undefined) return soft
  const timeZone = options.timeZone ?? saleZone ?? (await http.signInMethods()).organisation.timeZone
  if (!isTimeZone(timeZone))
    throw usageFailure(`not a time zone: ${timeZone} (write it as Europe/Madrid or UTC)`)
  const nowMs = systemClock.nowMs()
  return {
    ...soft,
    timeZone,
    ...(opensAt !== undefined && { opensAt: readSaleTime(opensAt, timeZone, nowMs) }),
    ...(closesAt !== undefined && { closesAt: readSaleTime(closesAt, timeZone, nowMs) }),
  }
}

/** Reads `+10m`, or a date and time in `zone`. A time that a clock change skips or repeats is refused, not guessed. */
export function readSaleTime(text: string, zone: string, nowMs: number): number {
  if (text.startsWith('+')) return nowMs + readDuration(text.slice(1))
  const time = parseLocalTime(text, zone)
  if (time === undefined)
    throw usageFailure(`not a date and time: ${text} (write it as "2027-03-06 21:30" or +10m)`)
  if (time.clockChange === 'skipped')
    throw usageFailure(
      `${text} does not exist in ${zone}, because the clocks go forward: choose another time`,
    )
  if (time.clockChange === 'repeated') {
    const first = `${formatLocalTime(time.atMs, 'UTC')}Z`
    throw usageFailure(
      `${text} occurs twice in ${zone}, because the clocks go back: give it in UTC (the first is "${first}")`,
    )
  }
  return time.atMs
}

type SaleSchedule = SaleTimes & Pick<SaleBody, 'closesEveryMs' | 'extendsAlone' | 'sections'>
type LotTimes = Pick<AuctionView, 'closesAt' | 'draft' | 'live' | 'section' | 'status'>

/**
 * Returns when the next lot closes, if that is after the sale's own time. A failure or a late bid extends the lots,
 * and leaves the sale's terms as they were announced.
 */
function findLaterClose(sale: SaleSchedule, lots: readonly LotTimes[]): number | undefined {
  const followsSale = ({ section }: LotTimes): boolean =>
    sale.sections?.find(({ id }) => id === section)?.closesAt === undefined
  const isCountingDown = ({ draft, live, status }: LotTimes): boolean =>
    !draft && !live && (status === 'open' || status === 'scheduled')
  const closes = lots.filter((lot) => followsSale(lot) && isCountingDown(lot)).map((lot) => lot.closesAt)
  if (sale.closesAt === undefined || closes.length === 0) return undefined

  const nextMs = Math.min(...closes)
  return nextMs > sale.closesAt ? nextMs : undefined
}

export function scheduleFacts(
  sale: SaleSchedule,
  lots: readonly LotTimes[] = [],
): (readonly [string, string])[] {
  const { closesAt, closesEveryMs, opensAt, softClose, timeZone = 'UTC' } = sale
  const timeText = (atMs: number): string => `${formatLocalTime(atMs, timeZone)} (${timeZone})`
  const closes = [
    ...(closesAt === undefined ? [] : [timeText(closesAt)]),
    ...(closesEveryMs === undefined ? [] : [`a lot every ${durationText(closesEveryMs)}`]),
  ]
  const announced = closes.length === 0 ? undefined : closes.join(', then ')
  const laterMs = findLaterClose(sale, lots)

  const facts = {
    'time zone': (opensAt ?? closesAt) === undefined ? sale.timeZone : undefined,
    opens: opensAt === undefined ? undefined : timeText(opensAt),
    closes: laterMs === undefined ? announced : `${timeText(laterMs)} for the next lot`,
    announced: laterMs === undefined ? undefined : announced,
    'soft close':
      softClose &&
      `a bid in the last ${durationText(softClose.windowMs)} extends ${sale.extendsAlone ? 'only its lot and closing group' : 'the lot'}`,
  }
  return Object.entries(facts).flatMap(([name, text]) => (text === undefined ? [] : [[name, text] as const]))
}
