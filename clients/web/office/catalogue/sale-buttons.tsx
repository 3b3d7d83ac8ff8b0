/** The buttons that edit and publish a sale, and add a lot. The overview and the catalogue share them. */
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { unsavedForms } from '../../base/unsaved.ts'
import { Link } from '../../staff/parts.tsx'
import { EditDialog } from './form-parts.tsx'
import { useNewLotDialog } from './new-lot-dialog.tsx'
import { PublishDialog } from './publish.tsx'
import { EditSaleForm } from './sale-form.tsx'
import { type CatalogueDialogProps, type SaleProps, useCatalogueDialog } from './with-catalogue.tsx'

type ButtonProps = SaleProps & { readonly isPrimary?: boolean }

const classOf = (isPrimary = true): string => (isPrimary ? 'button button-primary' : 'button')

/** Leads to the sale as guests see it. */
export function PublicLink({ sale }: { readonly sale: SaleBody }): JSX.Element {
  return <Link to={{ page: 'sale', id: sale.id }} label={sale.draft ? t`Preview` : t`Public page`} />
}

export function DetailsButton(props: SaleProps): JSX.Element {
  const open = useCatalogueDialog(props)
  return <ActionButton label={t`Edit details`} onPress={() => open((seen) => <SaleDialog {...seen} />)} />
}

function SaleDialog({ catalogue: { sale, lots }, zone, onClose }: CatalogueDialogProps): JSX.Element {
  return (
    <EditDialog title={t`Edit details`} onClose={onClose}>
      {(unsaved) => (
        <EditSaleForm
          sale={sale}
          zone={zone}
          hasBids={lots.some(({ terms }) => terms.hasBids)}
          unsaved={unsaved}
          onSaved={onClose}
        />
      )}
    </EditDialog>
  )
}

export function AddLotButton(props: ButtonProps): JSX.Element {
  const open = useNewLotDialog(props)
  return <ActionButton class={classOf(props.isPrimary)} label={t`Add a lot`} onPress={open} />
}

/** Shows no button once every lot is published. */
export function PublishButton(props: ButtonProps): JSX.Element | null {
  const app = useApp()
  const open = useCatalogueDialog(props)
  const { draft, unpublishedLots } = props.catalogue.sale
  const isPublishing = unpublishedLots !== undefined
  if (!draft && !isPublishing) return null

  async function ask(): Promise<void> {
    if (unsavedForms.size > 0) app.say(t`Save or discard your changes first.`, 'bad')
    else await open((seen) => <PublishDialog {...seen} />)
  }

  return (
    <ActionButton
      class={classOf(props.isPrimary)}
      label={isPublishing ? t`Finish publishing` : t`Publish`}
      onPress={ask}
    />
  )
}
