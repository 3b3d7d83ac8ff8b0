/**
 * Reads the options that change a rehearsal's auction rules and speed.
 *
 * `--speed` divides auction durations, the soft-close window and bid times by the same factor.
 */
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import { usageFailure } from '../failure.ts'
import { readAmount, readDuration } from '../values.ts'
import type { RecordedAuction } from './recorded-sale.ts'

const dayMs = 86_400_000

export interface RuleOptions {
  readonly currency: string
  readonly format?: string
  readonly reserve?: string
  readonly softClose?: string
  readonly speed?: string
}

export interface Rules {
  termsOf(
    recorded: RecordedAuction,
  ): Partial<Pick<HttpRequestOf<'createAuction'>, 'durationMs' | 'format' | 'reserve' | 'softClose'>>
  /**
   * The real time that one recorded day takes. If undefined, bids are sent as fast as the server responds.
   */
  readonly dayTakesMs: number | undefined
}

/** `days` has each auction's length in days. It is given only for a timed replay. */
export function readRules(options: RuleOptions, days: ReadonlyMap<string, number> | undefined): Rules {
  const { format, softClose } = options
  const speed = Number(options.speed ?? 1)
  if (!(speed > 0 && speed <= 1e9))
    throw usageFailure(`not a speed: ${options.speed} (60 plays a minute in a second)`)
  if (softClose !== undefined && (options.speed === undefined || (format ?? 'english') !== 'english'))
    throw usageFailure('--soft-close needs --speed and the english format')
  const windowMs = softClose === undefined ? undefined : Math.ceil(readDuration(softClose) / speed)
  const reserveOf = readReserve(options)
  return {
    dayTakesMs: days && dayMs / speed,
    termsOf: (recorded) => ({
      ...(format !== undefined && { format }),
      ...(reserveOf(recorded) > recorded.openingBid && { reserve: reserveOf(recorded) }),
      ...(days !== undefined && {
        durationMs: Math.ceil(((days.get(recorded.id) as number) * dayMs) / speed),
      }),
      ...(windowMs !== undefined && { softClose: { windowMs, extensionMs: windowMs } }),
    }),
  }
}

function readReserve({ currency, reserve = '0' }: RuleOptions): (recorded: RecordedAuction) => number {
  const percent = /^(\d{1,4})%$/.exec(reserve)?.[1]
  if (percent !== undefined) return ({ price }) => Number((BigInt(price) * BigInt(percent)) / 100n)
  const amount = readAmount(reserve, currency)
  return () => amount
}
