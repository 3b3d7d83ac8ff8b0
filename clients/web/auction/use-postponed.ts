import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { useTick } from '../base/ui/countdown.tsx'

const checkEveryMs = 5_000

/** The move that an interruption has made, until its lots begin to close. */
export function usePostponed({ postponed }: SaleBody): SaleBody['postponed'] {
  const closesAt = postponed?.closesAt ?? 0
  const { isAhead } = useTick(
    (nowMs) => ({ isAhead: nowMs < closesAt, nextChangeMs: checkEveryMs }),
    (reading) => reading.isAhead,
    [closesAt],
  )
  return isAhead ? postponed : undefined
}
