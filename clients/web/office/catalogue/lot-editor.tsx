/** Adds a lot to a sale, and edits a lot or a standalone auction. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { HttpRequestOf } from '../../../../protocol/http/http-bodies.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { CatalogueEntry, StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import type { App } from '../../base/app.ts'
import { InputError } from '../../base/errors.ts'
import { isFeatureOn } from '../../base/features.ts'
import { zoneName } from '../../base/local-moment.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { isSellerOrOperator, needsLotTimes } from '../../staff/catalogue.ts'
import { isConflict, isEmpty, useCreateOnce, useEdits } from '../../staff/edits.ts'
import { Link, PageHead } from '../../staff/parts.tsx'
import { formatTimeField, formatZone, readTimeField, suggestClosing } from '../../staff/typed-values.ts'
import { ClassChoice, LoadedClassChoice } from './class-fields.tsx'
import { ClosesWithField, planGroup } from './closes-with.tsx'
import { describeConflict, ReasonField, readReason } from './form-parts.tsx'
import { hasEnded, PrivateFields, PublicFields, SectionField } from './lot-fields.tsx'
import {
  formatLot,
  listChangedFields,
  needsReason,
  readLotChanges,
  readLotNumber,
  suggestLotNumber,
} from './lot-values.ts'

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
  const [terms, view] = await Promise.all([http.auctionTerms(id), http.auction(id)])
  return { terms, view }
}

export function LotEditor(props: LotEditorProps): JSX.Element {
  const app = useApp()
  const lot = useSnapshot(() => loadLot(app, props.id))
  return <Loaded from={lot}>{(first) => <EditForm {...props} first={first} />}</Loaded>
}

function checkUploads(uploads: Bound<number>): void {
  if (uploads.value > 0) throw new InputError(t`Pictures are still being uploaded. Try again in a moment.`)
}

function ClosingField({
  value,
  zone,
  isLocked = false,
}: {
  readonly value: Bound<string>
  readonly zone: string
  readonly isLocked?: boolean
}): JSX.Element {
  return (
    <TextField
      label={t`Closes`}
      name="closesAt"
      type="datetime-local"
      value={value}
      whyDisabled={isLocked && t`Locked, because there are bids.`}
      hint={t`Time zone: ${formatZone(zone)}.`}
    />
  )
}

function readDuration(closesAt: string, zone: string, opensAt: number, nowMs: number): number {
  const atMs = readTimeField('closesAt', closesAt, zone)
  if (atMs === null || atMs <= nowMs) throw new FieldError('closesAt', t`Choose a time in the future.`)
  if (atMs <= opensAt) throw new FieldError('closesAt', t`Choose a time after bidding opens.`)
  return Math.round(atMs - opensAt)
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

  /** Takes over what is stored now. Throws if someone else has edited the lot. */
  async function refresh(): Promise<StaffTermsBody> {
    stored.value = await loadLot(app, id)
    const current = stored.value.terms
    const fields = listChangedFields(terms, current)
    if (fields !== '' || current.version !== terms.version) throw new InputError(describeConflict(fields))
    return current
  }

  async function save(): Promise<void> {
    checkUploads(uploads)
    const { closesAt, ...changes } = edits.changes
    // The version does not cover private fields or the first bid, so the lot is read again.
    const current = await refresh()
    const patch = readLotChanges(current, changes)
    if (closesAt !== undefined) {
      // The server moves the close by the change of the duration, which leaves out extensions and pauses.
      const now = stored.value.view
      const addedMs = now.closesAt - now.opensAt - (current.durationMs ?? 0)
      patch['durationMs'] = readDuration(closesAt, zone, now.opensAt, app.session.serverNowMs()) - addedMs
    }
    let saved = view
    if (!isEmpty(patch)) {
      const group = await planGroup(app.http, lotOfId(id), changes.closingGroup)
      const request = {
        ...patch,
        ...group.terms,
        version: current.version,
        ...readReason(reason.value, needsReason(current, patch)),
      }
      saved = await app.http.editAuction(id, request).catch(async (error: unknown) => {
        if (isConflict(error)) await refresh()
        throw error
      })
      await group.joinOthers()
      app.say(t`Saved.`, 'good')
    }
    edits.clear()
    onSaved(saved)
  }

  // A reason that is required comes first, where a phone shows it together with the title.
  const reasonField = !isOver && !view.draft && <ReasonField reason={reason} isRequired={terms.hasBids} />
  return (
    <Form submit={t`Save`} onSubmit={save} isLong>
      {isOver && <p class="office-warning">{t`Bidding has ended, so only the staff’s fields can change.`}</p>}
      {isOver && view.status === 'sold' && lotOfId(id) !== undefined && (
        <p class="hint">{t`To correct the buyer, the price or the fair market value, press “Change” beside this lot under Money, Results.`}</p>
      )}
      {!isOver && terms.hasBids && (
        <p class="office-warning">{t`This lot has bids. You can correct its text and pictures, and lower its reserve. The bidders are told about corrections.`}</p>
      )}
      {first.terms.hasBids && reasonField}
      {(!isOver || !hasEnded(first.terms)) && (
        <PublicFields
          terms={terms}
          edits={edits}
          canRenumber={view.draft === true}
          showsReserve={isSellerOrOperator(app, view.sellerId)}
          uploads={uploads}
        />
      )}
      {!isOver && <SectionField saleId={lotOfId(view.id)?.saleId} terms={terms} edits={edits} />}
      {!isOver && !view.live && terms.lot !== undefined && terms.format === 'english' && (
        <ClosesWithField value={edits.bind('closingGroup')} />
      )}
      {!isOver && <LoadedClassChoice saleId={lotOfId(id)?.saleId} value={edits.bind('chargeClass')} />}
      {!isOver && !view.draft && !view.live && terms.durationMs !== undefined && (
        <ClosingField
          value={edits.bind('closesAt')}
          zone={zone}
          isLocked={terms.hasBids && !('closesAt' in edits.changes)}
        />
      )}
      <PrivateFields edits={edits} />
      {!first.terms.hasBids && reasonField}
    </Form>
  )
}

interface NewLotProps {
  readonly sale: SaleBody
  readonly lots: readonly CatalogueEntry[]
  readonly zone: string
  readonly unsaved: Bound<boolean>
  readonly onSaved: () => void
}

export function NewLotForm({ sale, lots, zone, unsaved, onSaved }: NewLotProps): JSX.Element {
  const app = useApp()
  const uploads = useSignal(0)
  const createOnce = useCreateOnce()
  const hasCatalogue = isFeatureOn('catalogue')
  const blank: StaffTermsBody = {
    lot: suggestLotNumber(lots.map(({ lot }) => lot)),
    title: '',
    tags: [],
    openingBid: 0,
    currency: sale.currency,
    format: 'english',
    version: 1,
    status: 'scheduled',
    hasBids: false,
  }
  const closesAt = suggestClosing(app.session.serverNowMs(), zone)
  const edits = useEdits({ ...formatLot(blank), openingBid: '', closesAt }, unsaved)

  async function add(): Promise<void> {
    checkUploads(uploads)
    const { values } = edits
    const lot = readLotNumber(values.lot)
    if (lots.some((one) => one.lot === lot && one.status !== 'cancelled'))
      throw new FieldError('lot', t`The sale already has a lot ${lot}. Choose another number.`)
    const fields = Object.entries(readLotChanges(blank, values)).filter(([, value]) => value !== null)
    const nowMs = app.session.serverNowMs()
    const group = await planGroup(app.http, { saleId: sale.id, number: lot }, values.closingGroup)
    const body = {
      ...Object.fromEntries(fields),
      ...group.terms,
      ...(needsLotTimes(sale) &&
        !values.section && {
          durationMs: readDuration(values.closesAt, zone, Math.max(nowMs, sale.opensAt ?? 0), nowMs),
        }),
    } as HttpRequestOf<'createLot'>
    await createOnce(body, (key) => app.http.createLot(sale.id, body, key))
    await group.joinOthers()
    app.say(t`Lot ${lot} was added.`, 'good')
    edits.clear()
    onSaved()
  }

  // An auction house names the consignor of nearly every lot.
  const privateFields = hasCatalogue && <PrivateFields edits={edits} />
  return (
    <Form submit={t`Add lot`} onSubmit={add}>
      {!sale.draft && (
        <p class="office-warning">{t`This sale is published, so bidders will see the lot as soon as you add it.`}</p>
      )}
      <PublicFields
        terms={blank}
        edits={edits}
        canRenumber
        showsReserve={isSellerOrOperator(app, sale.sellerId)}
        uploads={uploads}
        folded={!isSaleroom() && privateFields}
      >
        <SectionField saleId={sale.id} terms={blank} edits={edits} />
        {findTraits(sale).closing === 'in_turn' && <ClosesWithField value={edits.bind('closingGroup')} />}
        <ClassChoice charges={sale.charges} value={edits.bind('chargeClass')} />
        {needsLotTimes(sale) && !edits.values.section && (
          <ClosingField value={edits.bind('closesAt')} zone={zone} />
        )}
      </PublicFields>
      {isSaleroom() && privateFields}
    </Form>
  )
}
