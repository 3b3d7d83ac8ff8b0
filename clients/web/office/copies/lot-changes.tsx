/** The fields that lower and renumber lots on their way to another sale, and the report on lots that stayed behind. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { LotChanges, LotsChangedBody } from '../../../../protocol/office/copies.ts'
import type { App } from '../../base/app.ts'
import { t } from '../../base/text.ts'
import { Checkbox, FieldError, TextField } from '../../base/ui/form.tsx'

function readWhole(name: string, typed: string, most: number): number {
  const text = typed.replace('%', '').trim()
  if (!/^\d*$/.test(text) || Number(text) > most)
    throw new FieldError(name, t`Enter a whole number up to ${most}.`)
  return Number(text)
}

/** `read` throws `FieldError`. */
export function useLotChanges(): { readonly fields: JSX.Element; read(): LotChanges } {
  const percent = useSignal('')
  const first = useSignal('')
  const lowersReserves = useSignal(false)
  return {
    read() {
      const lowerByPercent = readWhole('lower', percent.value, 90)
      const firstLot = readWhole('firstLot', first.value, 99_999)
      return { lowerByPercent, lowerReserves: lowersReserves.value, ...(firstLot > 0 && { firstLot }) }
    },
    fields: (
      <>
        <TextField
          label={t`Lower estimates by (%)`}
          name="lower"
          value={percent}
          inputMode="numeric"
          optional
          hint={t`Opening bids fall too. An estimate in words stays as it is.`}
        />
        {percent.value !== '' && <Checkbox label={t`Lower the reserves too`} checked={lowersReserves} />}
        <TextField
          label={t`Number the lots from`}
          name="firstLot"
          value={first}
          inputMode="numeric"
          optional
          hint={t`Otherwise each lot keeps its number if that is free.`}
        />
      </>
    ),
  }
}

export function reportSkipped(
  { say }: App,
  { skipped: [first], skippedCount }: Omit<LotsChangedBody, 'changed'>,
): void {
  if (first !== undefined) say(t`Lots left out: ${skippedCount}. Lot ${first.lot}: ${first.detail}.`, 'bad')
}
