/** Edits a lot or a standalone auction. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { LotImage } from '../../../../protocol/auctions/lot-details.ts'
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { newId } from '../../../core/index.ts'
import type { App } from '../../base/app.ts'
import { ifMissing } from '../../base/buyer-panels.ts'
import { InputError } from '../../base/errors.ts'
import { zoneName } from '../../base/local-moment.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, FieldError, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { isSellerOrOperator } from '../../staff/catalogue.ts'
import { isConflict, isEmpty, useEdits } from '../../staff/edits.ts'
import { loadOutline } from '../../staff/lot-outline.ts'
import { Link, PageHead } from '../../staff/parts.tsx'
import { useIsIndependent } from '../../staff/permissions.tsx'
import { formatTimeField } from '../../staff/typed-values.ts'
import { LoadedClassChoice } from './class-fields.tsx'
import { ClosesWithField, planGroup } from './closes-with.tsx'
import { ConsignorField, followLot, useRegister } from './consignor-field.tsx'
import { describeConflict, ReasonField, readReason } from './form-parts.tsx'
import { confirmEdits, confirmVoiding, isIndependentSale, voidsHiddenBids } from './hidden-bids.ts'
import { ClosingField, hasEnded, PrivateFields, PublicFields, SectionField } from './lot-fields.tsx'
import {
  formatLot,
  type LotValues,
  listChangedFields,
  needsReason,
  readClosing,
  readLotChanges,
} from './lot-values.ts'
import { isTemporary } from './unsent/deliver.ts'
import { uploadKept } from './unsent/pictures.ts'
import { useSender } from './unsent/sender.ts'
import { isUnsent, putEntry, releasePictures, type UnsentPictures } from './unsent/store.ts'

/** The page at `#/edit/ID`, which the seller's controls on a lot's page link to. */
export function EditPage({ id }: { readonly id: AuctionId }): JSX.Element {
  const app = useApp()
  const saleId = lotOfId(id)?.saleId
  function finish(saved: AuctionView): void {
    app.go(
      hashOf(
        saved.draft && saleId !== undefined
          ? { page: 'manage', id: saleId, section: 'catalogue' }
          : { page: 'auction', id },
      ),
    )
  }
  return (
    <>
      <PageHead title={saleId === undefined ? t`Edit the auction` : t`Edit lot ${lotOfId(id)?.number ?? ''}`}>
        <Link to={{ page: 'auction', id }} label={t`Public page`} />
      </PageHead>
      <div class="panel">
        <LotEditor id={id} zone={zoneName()} onSaved={finish} />
      </div>
    </>
  )
}

interface LotEditorProps {
  readonly id: AuctionId
  readonly zone: string
  readonly unsaved?: Bound<boolean>
  readonly onSaved: (saved: AuctionView) => void
}

interface StoredLot {
  readonly terms: StaffTermsBody
  readonly view: AuctionView
}

async function loadLot({ http }: App, id: AuctionId): Promise<StoredLot> {
  const [terms, view] = await Promise.all([apiOf(http).showTerms({ id }), http.auction(id)])
  return { terms, view }
}

export function LotEditor(props: LotEditorProps): JSX.Element {
  const app = useApp()
  const lot = useSnapshot(() => loadLot(app, props.id))
  return <Loaded from={lot}>{(first) => <EditForm {...props} first={first} />}</Loaded>
}

function LotConsignor({ terms, view, value }: StoredLot & { readonly value: Bound<string> }): JSX.Element {
  const saleId = lotOfId(view.id)?.saleId
  const register = followLot(useRegister(), terms)
  const used = useLive(async (http) => saleId && loadOutline(http, saleId), [saleId]).data?.consignors ?? []
  return (
    <ConsignorField value={value} register={register} used={used} saleId={saleId} currency={view.currency} />
  )
}

/** Puts each upload in its stand-in's place, so that a second attempt continues where the first has failed. */
async function uploadNewPictures({ http }: App, images: Bound<readonly LotImage[]>): Promise<void> {
  for (let kept = images.value.find(isUnsent); kept; kept = images.value.find(isUnsent)) {
    const uploaded = await uploadKept(http, kept)
    images.value = images.value.map((one) => (one === kept ? uploaded : one))
    await releasePictures([kept])
  }
}

function queuePictures(
  ownerId: string,
  { terms, view }: StoredLot,
  edit: Pick<UnsentPictures, 'images' | 'reason'>,
): Promise<void> {
  const id = newId()
  return putEntry(id, {
    kind: 'pictures',
    state: 'waiting',
    id,
    ownerId,
    savedAt: Date.now(),
    auctionId: view.id,
    lot: terms.lot ?? '',
    title: terms.title,
    before: formatLot(terms).images.map(({ url }) => url),
    ...edit,
  })
}

/** Asked whether or not the lot has a reserve, so that the question reveals nothing. */
function confirmQuantity(app: App): Promise<boolean> {
  const question = t`This lot may have a reserve that you cannot see. A reserve is for one unit, so ask whoever sets reserves to check it.`
  return app.ask(question, t`Change the quantity`)
}

/** An independent seller cannot change the class of a lot that may have bids. */
function isClassLocked({ format, hasBids, status }: StaffTermsBody, sale: SaleBody | undefined): boolean {
  return (sale?.paddles ?? 0) > 0 && (hasBids || status !== 'open' || format !== 'english')
}

interface Confirmation {
  readonly voidWrittenBids?: true
}

/** Resolves with the fields that confirm the edit to the server, or with `undefined` if the user declines it. */
async function confirmEdit(
  app: App,
  terms: StaffTermsBody,
  { images: _, ...changes }: Partial<LotValues>,
  { isIndependent, sale }: ReturnType<typeof useSaleOfLot>,
): Promise<Confirmation | undefined> {
  const patch = readLotChanges(terms, changes)
  if (isIndependent && terms.hasBids && typeof patch['reserve'] === 'number')
    throw new FieldError('reserve', t`This lot has bids, so its reserve can only be removed.`)

  if (sale === undefined || terms.lot === undefined) {
    const mayVoid = voidsHiddenBids(terms, patch, undefined, isIndependent)
    return !mayVoid || (await confirmVoiding(app)) ? {} : undefined
  }

  const booked = await confirmEdits(app, sale, [{ lot: terms.lot, terms, patch }])
  return booked && (booked.length > 0 ? { voidWrittenBids: true } : {})
}

function BidsWarning({ isIndependent }: { readonly isIndependent: boolean }): JSX.Element {
  return (
    <p class="office-warning">
      {isIndependent
        ? t`This lot has bids. You can correct its text and pictures, and remove its reserve.`
        : t`This lot has bids. You can correct its text and pictures, and lower its reserve.`}{' '}
      {promiseMail(t`Bidders who get e-mail alerts are told.`)}
    </p>
  )
}

/** A single item has no sale, so the reader's own standing decides. */
function useSaleOfLot(saleId: SaleId | undefined) {
  const sale = useLive(async (http) => saleId && http.sale(saleId), [saleId]).data
  const isOwnIndependent = useIsIndependent(saleId === undefined)
  return { sale, isIndependent: sale ? isIndependentSale(sale) : isOwnIndependent }
}

function EndedNotice({ hasResult }: { readonly hasResult: boolean }): JSX.Element {
  return (
    <>
      <p class="office-warning">{t`Bidding has ended, so only the staff’s fields can change.`}</p>
      {hasResult && (
        <p class="hint">{t`To correct the buyer, the price or the fair market value, press “Change” beside this lot under Money, Results.`}</p>
      )}
    </>
  )
}

/** The server moves the close by the change of the duration, which leaves out extensions and pauses. */
function readDuration({ session }: App, { terms, view }: StoredLot, closesAt: string, zone: string): number {
  const addedMs = view.closesAt - view.opensAt - (terms.durationMs ?? 0)
  const atMs = readClosing(closesAt, zone, view.opensAt, session.serverNowMs())
  return Math.round(atMs - view.opensAt) - addedMs
}

function EditForm({
  id,
  zone,
  unsaved,
  onSaved,
  first,
}: LotEditorProps & { readonly first: StoredLot }): JSX.Element {
  const app = useApp()
  const stored = useSignal(first)
  const reason = useSignal('')
  const uploads = useSignal(0)
  const { terms, view } = stored.value
  const edits = useEdits({ ...formatLot(terms), closesAt: formatTimeField(view.closesAt, zone) }, unsaved)
  const isOver = !view.draft && hasEnded(terms)
  const images = edits.bind('images')
  const sender = useSender()
  const saleId = lotOfId(id)?.saleId
  const { isIndependent, sale } = useSaleOfLot(saleId)
  const showsReserve = sale?.permissions?.includes('reserves.read') ?? isSellerOrOperator(app, view.sellerId)

  /** Takes over what is stored now. Throws if someone else has edited the lot. */
  async function refresh(): Promise<StaffTermsBody> {
    stored.value = await loadLot(app, id)
    const current = stored.value.terms
    const fields = listChangedFields(terms, current)
    if (fields !== '' || current.version !== terms.version) throw new InputError(describeConflict(fields))
    return current
  }

  async function send(confirmation: Confirmation): Promise<AuctionView> {
    await uploadNewPictures(app, images)
    const { closesAt, ...changes } = {
      ...edits.changes,
      ...(edits.changes.images && { images: images.value }),
    }
    // The version does not cover private fields or the first bid, so the lot is read again.
    const current = await refresh()
    const patch = readLotChanges(current, changes)
    if (closesAt !== undefined) patch['durationMs'] = readDuration(app, stored.value, closesAt, zone)
    if (isEmpty(patch)) return view

    const group = await planGroup(app.http, lotOfId(id), changes.closingGroup)
    const request = {
      ...patch,
      ...group.terms,
      ...confirmation,
      version: current.version,
      ...readReason(reason.value, needsReason(current, patch)),
    }
    const saved = await app.http.editAuction(id, request).catch(async (error: unknown) => {
      if (isConflict(error)) await refresh()
      ifMissing(error)
      throw new InputError(t`This lot no longer exists.`)
    })
    await group.joinOthers()
    app.say(t`Saved.`, 'good')
    return saved
  }

  async function save(): Promise<void> {
    if (uploads.value > 0) throw new InputError(t`The pictures are not ready yet. Try again in a moment.`)
    if (!showsReserve && 'multiplier' in edits.changes && !(await confirmQuantity(app))) return
    const confirmation = view.draft
      ? {}
      : await confirmEdit(app, terms, edits.changes, { isIndependent, sale })
    if (confirmation === undefined) return

    const saved = await send(confirmation).catch(async (error: unknown) => {
      // Other fields could overwrite a colleague's edit unseen, so they stay in the form.
      if (!isTemporary(error) || Object.keys(edits.changes).join() !== 'images') throw error
      await queuePictures(sender.ownerId, stored.value, {
        images: images.value,
        ...readReason(reason.value, terms.hasBids),
      })
      void sender.send()
      return view
    })
    edits.clear()
    onSaved(saved)
  }

  // A reason that is required comes first, where a phone shows it together with the title.
  const reasonField = !isOver && !view.draft && <ReasonField reason={reason} isRequired={terms.hasBids} />
  return (
    <Form submit={t`Save`} onSubmit={save} isLong>
      {isOver && <EndedNotice hasResult={view.status === 'sold' && saleId !== undefined} />}
      {!isOver && terms.hasBids && <BidsWarning isIndependent={isIndependent} />}
      {first.terms.hasBids && reasonField}
      {(!isOver || !hasEnded(first.terms)) && (
        <PublicFields
          terms={terms}
          edits={edits}
          canRenumber={view.draft === true}
          showsReserve={showsReserve}
          isIndependent={isIndependent}
          uploads={uploads}
        />
      )}
      {!isOver && <SectionField sections={sale?.sections} terms={terms} edits={edits} />}
      {!isOver && !view.live && terms.lot !== undefined && terms.format === 'english' && (
        <ClosesWithField value={edits.bind('closingGroup')} />
      )}
      {!isOver && !(isIndependent && isClassLocked(terms, sale)) && (
        <LoadedClassChoice saleId={saleId} value={edits.bind('chargeClass')} />
      )}
      {!isOver && !view.draft && !view.live && terms.durationMs !== undefined && (
        <ClosingField
          value={edits.bind('closesAt')}
          zone={zone}
          isLocked={terms.hasBids && !('closesAt' in edits.changes)}
        />
      )}
      <PrivateFields edits={edits} consignor={<LotConsignor {...first} value={edits.bind('consignor')} />} />
      {!first.terms.hasBids && reasonField}
    </Form>
  )
}
