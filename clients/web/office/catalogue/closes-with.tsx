/** The field "Closes with" of a lot's form. Naming another lot changes that lot too. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { closingGroupLotsMax } from '../../../../protocol/limits.ts'
import { lotIdOf } from '../../../../protocol/sales/lots.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { readSaleLots } from '../../../spreadsheets/catalogue/sale-lots.ts'
import { t } from '../../base/text.ts'
import { type Bound, FieldError, TextField } from '../../base/ui/form.tsx'
import { lotLabels } from './lot-values.ts'

export const groupFaultWords = {
  group_lot_unknown: (): string =>
    t`“Closes with” takes lots of this sale, as in 12 or 12-14, or a short name that starts with a letter.`,
  group_too_large: (): string => t`At most ${closingGroupLotsMax} lots can close together.`,
}

export function ClosesWithField({ value }: { readonly value: Bound<string> }): JSX.Element {
  return (
    <TextField
      label={lotLabels.closingGroup}
      name="closingGroup"
      value={value}
      optional
      hint={t`Other lots, as in 12-14, or a name that they share. They close with the last of them, and a late bid extends them all.`}
    />
  )
}

interface GroupChange {
  /** The edited lot's part of the change. */
  readonly terms: { readonly closingGroup?: string }
  /** Call once that lot is saved. */
  joinOthers(): Promise<void>
}

/** Works out the group that the text of the field stands for. Throws a `FieldError` if it names none. */
export async function planGroup(
  http: HouseHttp,
  lot: { readonly saleId: SaleId; readonly number: string } | undefined,
  text = '',
): Promise<GroupChange> {
  if (lot === undefined || text.trim() === '') return { terms: {}, joinOthers: () => Promise.resolve() }

  // Few edits name a group, so the editor opens without the spreadsheet readers.
  const { resolveGroups } = await import('../../../spreadsheets/catalogue/closing-groups.ts')
  const { number, saleId } = lot
  const lots = await readSaleLots(http, saleId)
  const { faults, names } = resolveGroups(new Map([[number, text]]), lots)
  const closingGroup = names.get(number)
  const fault = faults.get(number)
  if (fault !== undefined || !closingGroup)
    throw new FieldError('closingGroup', groupFaultWords[fault ?? 'group_lot_unknown']())

  const reason = t`It now closes together with lot ${number}.`
  return {
    terms: { closingGroup },
    async joinOthers() {
      for (const { hasBids, lot: other } of lots)
        if (other !== number && names.has(other))
          await http.editAuction(lotIdOf(saleId, other), { closingGroup, ...(hasBids && { reason }) })
    },
  }
}
