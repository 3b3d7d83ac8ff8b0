/** Tells the operator what the first start after a restore or a recovery will do with lots that are past their close. */
import type { Recovered } from '../../state-cluster/index.ts'

export function describeOverdueLots(overdue: Recovered['overdueLots']): string[] {
  const { closing = 0, postponed = 0 } = overdue ?? {}
  const count = (lots: number): string => (lots === 1 ? '1 overdue lot' : `${lots} overdue lots`)
  const lines: string[] = []

  if (postponed > 0)
    lines.push(
      `${count(postponed)} will close on a later day, at least 12 hours after the start. ` +
        'In the office, enter the results that you know, or close the lots sooner.',
    )
  if (closing > 0)
    lines.push(
      `${count(closing)} will not wait for a later day. Pause any that already had a winner as soon as the server runs.`,
    )
  return [...lines, 'A lot that was sold in the lost time, as by a hammer or buy-now, is for sale again.']
}
