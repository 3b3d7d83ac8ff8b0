/** Asks where buyers collect their lots, always together with who may read that. */
import type { JSX } from 'preact'
import { collectionLengthMax } from '../../../../protocol/sales/guest-terms.ts'
import { t } from '../../base/text.ts'
import { type Bound, Checkbox, TextField } from '../../base/ui/form.tsx'
import { saleLabels } from './sale-values.ts'

interface CollectionFieldsProps {
  readonly text: Bound<string>
  readonly isPublic: Bound<boolean>
  /** The text of the sale that is being copied. */
  readonly previous?: string | undefined
}

export function CollectionFields({ text, isPublic, previous }: CollectionFieldsProps): JSX.Element {
  return (
    <>
      <TextField
        label={saleLabels.collection}
        name="collection"
        value={text}
        maxLength={collectionLengthMax}
        rows={2}
        optional
        hint={
          previous === undefined
            ? t`The place and the hours. Winners see this with their lots and on their invoices.`
            : t`Not copied: ${previous}`
        }
      />
      {text.value.trim() !== '' && <Checkbox label={saleLabels.showsCollection} checked={isPublic} />}
    </>
  )
}
