/** The fields of a copy for the texts that usually name a place or a day. Source: docs/internals/spec.md COPY7. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { HttpRequestOf } from '../../../../protocol/http/http-bodies.ts'
import { saleDescriptionLengthMax, titleLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { TextField } from '../../base/ui/form.tsx'
import { CollectionFields } from '../catalogue/collection-fields.tsx'
import { saleLabels } from '../catalogue/sale-values.ts'

interface DatedTexts {
  readonly collectionFields: JSX.Element
  readonly keptFields: JSX.Element
  read(): NonNullable<HttpRequestOf<'copySale'>['replace']>
}

export function useDatedTexts(sale: SaleBody): DatedTexts {
  const place = useSignal(sale.place ?? '')
  const description = useSignal(sale.description ?? '')
  const collection = useSignal('')
  const isPublic = useSignal(true)
  return {
    collectionFields: <CollectionFields text={collection} isPublic={isPublic} previous={sale.collection} />,
    keptFields: (
      <>
        {sale.place !== undefined && (
          <TextField
            label={saleLabels.place}
            name="place"
            value={place}
            maxLength={titleLengthMax}
            optional
          />
        )}
        {sale.description !== undefined && (
          <TextField
            label={saleLabels.description}
            name="description"
            value={description}
            maxLength={saleDescriptionLengthMax}
            rows={3}
            optional
          />
        )}
      </>
    ),
    read: () => ({
      place: place.value.trim() || null,
      description: description.value.trim() || null,
      collection: collection.value.trim() || null,
      showsCollection: isPublic.value || null,
    }),
  }
}
