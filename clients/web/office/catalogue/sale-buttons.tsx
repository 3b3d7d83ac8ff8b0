/** The buttons that edit and publish a sale, and add a lot. The overview and the catalogue share them. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { unsavedForms } from '../../base/unsaved.ts'
import { Link } from '../../staff/parts.tsx'
import { EditDialog } from './form-parts.tsx'
import { NewLotForm } from './lot-editor.tsx'
import { PublishDialog } from './publish.tsx'
import { EditSaleForm } from './sale-form.tsx'
import type { CatalogueProps } from './with-catalogue.tsx'

interface Opener {
  readonly isOpen: boolean
  open(): Promise<void>
  close(): void
}

function useOpener(reload: () => Promise<void>): Opener {
  const isOpen = useSignal(false)
  return {
    isOpen: isOpen.value,
    async open() {
      // Someone else may have added lots or placed bids since the page was loaded.
      await reload()
      isOpen.value = true
    },
    close() {
      isOpen.value = false
      void reload()
    },
  }
}

type ButtonProps = CatalogueProps & { readonly isPrimary?: boolean }

const classOf = (isPrimary = true): string => (isPrimary ? 'button button-primary' : 'button')

/** Leads to the sale as guests see it. */
export function PublicLink({ sale }: { readonly sale: SaleBody }): JSX.Element {
  return <Link to={{ page: 'sale', id: sale.id }} label={sale.draft ? t`Preview` : t`Public page`} />
}

export function DetailsButton({ catalogue: { sale, lots }, zone, reload }: CatalogueProps): JSX.Element {
  const { isOpen, open, close } = useOpener(reload)
  return (
    <>
      <ActionButton label={t`Edit details`} onPress={open} />
      {isOpen && (
        <EditDialog title={t`Edit details`} onClose={close}>
          {(unsaved) => (
            <EditSaleForm
              sale={sale}
              zone={zone}
              hasBids={lots.some(({ terms }) => terms.hasBids)}
              unsaved={unsaved}
              onSaved={close}
            />
          )}
        </EditDialog>
      )}
    </>
  )
}

export function AddLotButton({
  catalogue: { sale, lots },
  zone,
  reload,
  isPrimary,
}: ButtonProps): JSX.Element {
  const { isOpen, open, close } = useOpener(reload)
  return (
    <>
      <ActionButton class={classOf(isPrimary)} label={t`Add a lot`} onPress={open} />
      {isOpen && (
        <EditDialog title={t`Add a lot`} onClose={close}>
          {(unsaved) => (
            <NewLotForm
              sale={sale}
              lots={lots.map(({ terms }) => terms)}
              zone={zone}
              unsaved={unsaved}
              onSaved={close}
            />
          )}
        </EditDialog>
      )}
    </>
  )
}

/** Shows no button once every lot is published. */
export function PublishButton({ catalogue, zone, reload, isPrimary }: ButtonProps): JSX.Element {
  const app = useApp()
  const { isOpen, open, close } = useOpener(reload)
  const isPublishing = catalogue.sale.unpublishedLots !== undefined
  const ask = async (): Promise<void> =>
    unsavedForms.size > 0 ? app.say(t`Save or discard your changes first.`, 'bad') : await open()
  return (
    <>
      {(catalogue.sale.draft || isPublishing) && (
        <ActionButton
          class={classOf(isPrimary)}
          label={isPublishing ? t`Finish publishing` : t`Publish`}
          onPress={ask}
        />
      )}
      {isOpen && <PublishDialog catalogue={catalogue} zone={zone} onClose={close} />}
    </>
  )
}
