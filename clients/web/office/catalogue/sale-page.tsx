/** A sale's page in the office: its details, lots, import, paddles and results. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { unsavedForms } from '../../base/unsaved.ts'
import { type Catalogue, type Lot, loadCatalogue } from '../../staff/catalogue.ts'
import { Link, PageHead, SaleTabs } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { SaleCopyActions } from '../copies/sale-actions.tsx'
import { CatalogueImport } from '../import/index.tsx'
import { PaddlesPanel } from '../paddles.tsx'
import { PlatformsPanel } from '../platforms/platforms-panel.tsx'
import { SaleResults } from '../settlement/results-panel.tsx'
import { EditDialog } from './form-parts.tsx'
import { LotEditor, NewLotForm } from './lot-editor.tsx'
import { LotsPanel } from './lots-panel.tsx'
import { PublishDialog, Schedule } from './publish.tsx'
import { EditSaleForm } from './sale-form.tsx'
import { loadDefaultZone, SaleBadge } from './sales-page.tsx'
import { SectionsPanel } from './sections-panel.tsx'
import { TimeControls } from './time-controls.tsx'
import { useSaleChanges } from './use-sale-changes.ts'

/** The guided first run shows only the lots, because it has steps of its own for guests and publishing. */
export function SalePage({
  id,
  onlyLots = false,
}: {
  readonly id: SaleId
  readonly onlyLots?: boolean
}): JSX.Element {
  const app = useApp()
  const load = useLoad(() => Promise.all([loadCatalogue(app, id), loadDefaultZone(app)]))
  // A failed reload must not remove the page, which may hold unsaved changes.
  const last = useRef(load.data)
  last.current = load.data ?? last.current
  const [catalogue, defaultZone = 'UTC'] = last.current ?? []
  return (
    <>
      <Loaded from={load}>{() => null}</Loaded>
      {catalogue && (
        <Sale
          catalogue={catalogue}
          zone={catalogue.sale.timeZone ?? defaultZone}
          reload={load.reload}
          onlyLots={onlyLots}
        />
      )}
    </>
  )
}

interface SaleProps {
  readonly catalogue: Catalogue
  readonly zone: string
  readonly onlyLots: boolean
  reload(): Promise<void>
}

type Opened = 'details' | 'add' | 'publish'

const scrollTo = (panel: { readonly current: Element | null }) => async (): Promise<void> =>
  panel.current?.scrollIntoView()

function Sale({ catalogue, zone, onlyLots, reload }: SaleProps): JSX.Element {
  const app = useApp()
  const { sale, lots } = catalogue
  const { id } = sale
  const opened = useSignal<Opened | undefined>(undefined)
  const edited = useSignal<Lot | undefined>(undefined)
  const imports = useSignal(0)
  const paddles = useRef<HTMLDivElement>(null)
  const results = useRef<HTMLDivElement>(null)
  const isPublishing = sale.unpublishedLots !== undefined
  useSaleChanges(sale, reload)

  const open = (name: Opened) => async (): Promise<void> => {
    if (name === 'publish' && unsavedForms.size > 0)
      return app.say(t`Save or discard your changes first.`, 'bad')
    // Someone else may have added lots or placed bids since the page was loaded.
    await reload()
    opened.value = name
  }
  function close(): void {
    opened.value = undefined
    edited.value = undefined
    void reload()
  }
  function edit(lot: Lot): void {
    edited.value = lot
  }

  return (
    <>
      <PageHead title={sale.title}>
        <ActionButton label={t`Edit details`} onPress={open('details')} />
        {sale.draft ? (
          <>
            <Link to={{ page: 'sale', id }} label={t`Preview`} />
            {!onlyLots && <Link to={{ page: 'manage', id, section: 'giving' }} label={t`Giving`} />}
            <Permitted to="sale.staff">
              {!onlyLots && <Link to={{ page: 'manage', id, section: 'jobs' }} label={t`Jobs`} />}
            </Permitted>
          </>
        ) : (
          <>
            <Link to={{ page: 'sale', id }} label={t`Public page`} />
            <Link to={{ page: 'desk', id }} label={t`Desk`} />
            {!onlyLots && <ActionButton label={t`Go to paddles`} onPress={scrollTo(paddles)} />}
            <ActionButton label={t`Go to results`} onPress={scrollTo(results)} />
          </>
        )}
        {!onlyLots && (sale.draft || isPublishing) && (
          <ActionButton
            class="button button-primary"
            label={isPublishing ? t`Finish publishing` : t`Publish`}
            onPress={open('publish')}
          />
        )}
      </PageHead>
      {!sale.draft && <SaleTabs id={id} current="manage" />}
      <SaleState catalogue={catalogue} zone={zone} onlyLots={onlyLots} reload={reload} />
      <SectionsPanel catalogue={catalogue} zone={zone} reload={reload} />
      <LotsPanel catalogue={catalogue} zone={zone} reload={reload} onAdd={open('add')} onEdit={edit} />
      <CatalogueImport app={app} sale={sale} onImported={reload} />
      {!onlyLots && (
        <div class="stack sale-paddles" ref={paddles}>
          <PaddlesPanel sale={sale} />
        </div>
      )}
      {onlyLots ? null : sale.draft ? (
        <Permitted to="sale.remove">
          <DeleteDraft id={id} />
        </Permitted>
      ) : (
        <div class="stack sale-results" ref={results}>
          <SaleResults key={imports.value} catalogue={catalogue} zone={zone} reload={reload} />
        </div>
      )}
      {!onlyLots && sale.mode !== 'silent' && (
        <Permitted to="results.import">
          <PlatformsPanel sale={sale} onImported={() => reload().then(() => imports.value++)} />
        </Permitted>
      )}
      {opened.value === 'details' && (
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
      {opened.value === 'add' && (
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
      {opened.value === 'publish' && <PublishDialog catalogue={catalogue} zone={zone} onClose={close} />}
      {edited.value && (
        <EditDialog title={t`Edit lot ${edited.value.terms.lot}`} onClose={close}>
          {(unsaved) =>
            edited.value && (
              <LotEditor id={edited.value.view.id} zone={zone} unsaved={unsaved} onSaved={close} />
            )
          }
        </EditDialog>
      )}
    </>
  )
}

function SaleState({ catalogue, zone, onlyLots, reload }: SaleProps): JSX.Element {
  const { sale } = catalogue
  return (
    <div class="stack sale-state">
      <p>
        <SaleBadge sale={sale} />{' '}
        {sale.draft && t`Only staff can see this sale. Add the lots, preview them, and then publish.`}
      </p>
      <Schedule catalogue={catalogue} zone={zone} />
      {!sale.draft && <TimeControls catalogue={catalogue} zone={zone} reload={reload} />}
      {!onlyLots && <SaleCopyActions catalogue={catalogue} zone={zone} reload={reload} />}
    </div>
  )
}

function DeleteDraft({ id }: { readonly id: SaleId }): JSX.Element {
  const app = useApp()
  async function deleteDraft(): Promise<void> {
    if (!(await app.ask(t`Delete this draft and all its lots? This cannot be undone.`, t`Delete`))) return
    await app.http.removeSale(id)
    unsavedForms.clear()
    app.go(hashOf({ page: 'office' }))
  }
  return (
    <div class="actions">
      <ActionButton class="button button-danger" label={t`Delete this draft`} onPress={deleteDraft} />
    </div>
  )
}
