/** The ways into the form for new lots: its button, and the notice of unsent lots. Neither needs a connection. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import { lotIdOf } from '../../../../protocol/sales/lots.ts'
import { newId } from '../../../core/index.ts'
import { ifMissing } from '../../base/buyer-panels.ts'
import { InputError } from '../../base/errors.ts'
import { sessionStore } from '../../base/storage.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { loadOutline, type SaleOutline } from '../../staff/lot-outline.ts'
import { type Register, useRegister } from './consignor-field.tsx'
import { EditDialog } from './form-parts.tsx'
import { NewLotForm } from './new-lot-form.tsx'
import { OthersLotsNotice } from './unsent/add-to-sale.tsx'
import { useSender } from './unsent/sender.ts'
import { putEntry, releasePictures, type UnsentLot } from './unsent/store.ts'
import { StorageWarning, takeForEditing, UnsentList } from './unsent/unsent-list.tsx'
import { loadDefaultZone, type SaleProps } from './with-catalogue.tsx'
import './new-lot.css'
import { apiOf } from '../../../core/api/index.ts'

/** Holds the id of the entry that this tab was editing, in case the phone reloads the page behind its camera. */
const openIdKey = 'martillo.open-lot'

/** What a page knows of a sale. The form starts with it, because the server may be out of reach. */
interface KnownSale {
  readonly outline: SaleOutline
  readonly zone: string
  readonly register?: Register
}

/** The sale of the page that is shown, for the notice above that page. */
let shownSale: KnownSale | undefined

async function takeOrExplain(entry: UnsentLot): Promise<UnsentLot> {
  const taken = await takeForEditing(entry)
  if (taken === undefined) throw new InputError(t`This lot is being sent. Change it in the catalogue.`)
  return taken
}

/** The returned function opens the form, with the lot that a reload interrupted if there is one. */
export function useNewLotDialog({ catalogue: { sale }, zone }: SaleProps): () => Promise<void> {
  const { http } = useApp()
  const open = useOpenDialog()
  const sender = useSender()
  const register = useRegister()
  const followed = useLive((http) => loadOutline(http, sale.id), [sale.id]).data
  const outline = followed?.sale.id === sale.id ? followed : undefined
  useLayoutEffect(() => {
    shownSale = outline && { outline, zone, register }
    return () => {
      shownSale = undefined
    }
  })

  return async () => {
    const known = { outline: outline ?? (await loadOutline(http, sale.id)), zone, register }
    const left = sender.entries.value.find(({ id }) => id === sessionStore.getItem(openIdKey))
    const isResumed = left?.kind === 'lot' && left.state === 'draft' && left.saleId === sale.id
    const first = isResumed ? await takeForEditing(left) : undefined
    await open((close) => <NewLotDialog known={known} first={first} onClose={close} />)
  }
}

/** Stands above every page of the office, and so also starts the sending after a reload. */
export function UnsentNotice(): JSX.Element | null {
  const { http, identity } = useApp()
  const open = useOpenDialog()
  const sender = useSender()
  // The open form has its own list.
  if (sender.openId.value !== undefined) return null

  async function loadSale(saleId: SaleId): Promise<KnownSale> {
    if (shownSale?.outline.sale.id === saleId) return shownSale
    const outline = await loadOutline(http, saleId)
    return { outline, zone: outline.sale.timeZone ?? (await loadDefaultZone(http, identity)) }
  }
  async function edit(entry: UnsentLot): Promise<void> {
    const known = await loadSale(entry.saleId)
    const first = await takeOrExplain(entry)
    await open((close) => <NewLotDialog known={known} first={first} onClose={close} />)
  }

  const entries = sender.entries.value
  return (
    <>
      {entries.length > 0 && (
        <UnsentList
          entries={entries}
          isOpen={entries.some(({ state }) => state !== 'waiting')}
          onEdit={edit}
        />
      )}
      <StorageWarning />
      <OthersLotsNotice />
    </>
  )
}

/** Returns the entry's number once the sale has its lot there. A colleague's lot may have taken the number instead. */
function useAddedNumber(entry: UnsentLot | undefined): string | undefined {
  const { data: terms } = useLive(
    async (http) =>
      entry &&
      (await apiOf(http)
        .showTerms({ id: lotIdOf(entry.saleId, entry.lot) })
        .catch(ifMissing)),
    [entry?.saleId, entry?.lot],
  )
  return terms?.lot === entry?.lot && terms?.title === entry?.title ? entry?.lot : undefined
}

interface NewLotDialogProps {
  readonly known: KnownSale
  /** An unsent lot to edit. */
  readonly first: UnsentLot | undefined
  readonly onClose: () => void
}

function NewLotDialog({ known, first, onClose }: NewLotDialogProps): JSX.Element {
  const app = useApp()
  const sender = useSender()
  const saleId = known.outline.sale.id
  const outline = useLive((http) => loadOutline(http, saleId), [saleId]).data ?? known.outline
  const register = useRegister(known.register)
  const lastSaved = useSignal<UnsentLot | undefined>(undefined)
  const addedNumber = useAddedNumber(lastSaved.value)
  const edited = useSignal({ id: first?.id ?? newId(), resumed: first })
  const { id, resumed } = edited.value

  useLayoutEffect(() => {
    sender.openId.value = id
    sessionStore.setItem(openIdKey, id)
    return () => {
      sender.openId.value = undefined
    }
  }, [id])

  /** The lot that was in the form stays in the list, as one that is not finished. */
  async function edit(entry: UnsentLot): Promise<void> {
    const taken = await takeOrExplain(entry)
    edited.value = { id: taken.id, resumed: taken }
  }

  async function save(entry: UnsentLot, isLast: boolean): Promise<void> {
    const isFirstInLine = !sender.entries.value.some(({ state }) => state === 'waiting')
    lastSaved.value = entry
    await putEntry(id, entry)
    const sending = sender.send()
    if (!isLast) {
      edited.value = { id: newId(), resumed: undefined }
      return
    }

    // The next step may be to publish the sale, which should include this lot.
    if (isFirstInLine && app.session.isLive) await sending
    if (!sender.entries.value.some((one) => one.id === id)) app.say(t`Lot ${entry.lot} was added.`, 'good')
    onClose()
  }

  /** Discards the form's changes. A lot that had been saved before goes back as it was. */
  async function cancel(): Promise<void> {
    if (lastSaved.value?.id !== id) {
      const draft = sender.entries.value.find((one) => one.id === id)
      await putEntry(id, resumed?.state === 'draft' ? undefined : resumed)
      void releasePictures(draft?.images ?? [])
      void sender.send()
    }
    onClose()
  }

  function describeProgress(): string {
    if (addedNumber !== undefined) return t`Lot ${addedNumber} was added.`
    return outline.sale.draft
      ? t`Only staff see lots until you publish.`
      : t`Bidders see each lot as soon as it is sent.`
  }

  const unsent = sender.entries.value.flatMap((one) =>
    one.kind === 'lot' && one.saleId === saleId && one.id !== id ? one : [],
  )
  return (
    <EditDialog title={t`Add a lot`} onClose={() => void cancel()}>
      {(unsaved) => (
        <div class="stack new-lot">
          {unsent.length > 0 ? (
            <UnsentList entries={unsent} onEdit={edit} />
          ) : (
            <p class="unsent unsent-none" role="status">
              {describeProgress()}
            </p>
          )}
          <StorageWarning />
          <NewLotForm
            key={resumed?.id}
            id={id}
            resumed={resumed}
            isSaved={lastSaved.value?.id === id}
            outline={outline}
            zone={known.zone}
            register={register}
            unsent={unsent}
            unsaved={unsaved}
            onSave={save}
          />
        </div>
      )}
    </EditDialog>
  )
}
