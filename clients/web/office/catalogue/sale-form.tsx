/** The forms that create and edit a sale. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { findVoidingSaleField } from '../../../../protocol/auctions/harmless-edits.ts'
import type { HttpRequestOf } from '../../../../protocol/http/http-bodies.ts'
import { noCharges } from '../../../../protocol/sales/charges.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findSaleDefaults, findTraits, type SaleKind } from '../../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { App } from '../../base/app.ts'
import { InputError } from '../../base/errors.ts'
import { isCharity, isSaleroom, organisation } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, Checkbox, Form } from '../../base/ui/form.tsx'
import { type Edits, findChanges, isConflict, isEmpty, useCreateOnce, useEdits } from '../../staff/edits.ts'
import { isRefusal } from '../../staff/lot-entry.tsx'
import { More } from '../../staff/parts.tsx'
import { suggestClosing } from '../../staff/typed-values.ts'
import { useUsualRates } from '../copies/usual-rates.tsx'
import { CollectionFields } from './collection-fields.tsx'
import { FoldedCharges } from './folded-charges.tsx'
import { describeConflict, ReasonField, readReason } from './form-parts.tsx'
import { confirmEmptiedBook, confirmVoiding, isIndependentSale } from './hidden-bids.ts'
import { KindChoice } from './sale-fields.tsx'
import {
  AdvanceBidsField,
  CurrencyField,
  DateField,
  PremiumField,
  SaleFields,
  TitleField,
  type Upload,
} from './sale-terms-fields.tsx'
import {
  formatSale,
  readSaleChanges,
  type SaleTerms,
  type SaleText,
  type SaleValues,
  saleLabels,
} from './sale-values.ts'
import { refuseEarlierClose } from './whole-sale.ts'

/** A new sale's fields follow these terms until they are edited. */
const describeNewSale = (kind: SaleKind): SaleTerms => ({
  title: '',
  draft: true,
  currency: 'USD',
  charges: { ...noCharges, premium: [] },
  needsApproval: false,
  ...(findSaleDefaults(kind, { isAuctionHouse: isSaleroom() }) as Partial<SaleTerms>),
})

/** Choosing another kind also changes the terms in which the defaults of the two kinds differ. */
function bindKind(edits: Edits<SaleValues>, zone: string): Bound<SaleKind> {
  const formatDefaults = (kind: SaleKind): SaleValues => formatSale(describeNewSale(kind), zone)
  return {
    get value() {
      return edits.values.kind
    },
    set value(kind) {
      const changes = findChanges(formatDefaults(edits.values.kind), formatDefaults(kind))
      for (const [name, value] of Object.entries(changes)) edits.bind(name as keyof SaleValues).value = value
    },
  }
}

/** Bidders are told why a sale changed, unless only these fields did. */
const fieldsWithoutReason = ['coverPicture', 'videoUrl', 'collection', 'showsCollection']

const rateFields = ['premium', 'tiers', 'fee', 'tax', 'taxOn', 'classes', 'commissionTax', 'taxesFee']

export function NewSaleForm({ zone }: { readonly zone: string }): JSX.Element {
  const app = useApp()
  const createOnce = useCreateOnce()
  const chosenKind = useSignal<SaleKind>(isSaleroom() ? 'timed' : 'silent')
  const newSale = describeNewSale(chosenKind.value)
  const traits = findTraits(newSale)
  const upload: Upload = useSignal(undefined)
  const usual = useUsualRates(zone)
  const edits = useEdits<SaleValues>({
    ...formatSale(newSale, zone),
    currency: organisation.value?.currency ?? newSale.currency,
    closesAt: suggestClosing(app.session.serverNowMs(), zone),
    ...usual.values,
  })
  async function create(): Promise<void> {
    await upload.value
    const values = { ...edits.values, coverPicture: edits.bind('coverPicture').value }
    const fields = Object.entries(readSaleChanges(values, values, app.session.serverNowMs()))
    const body = {
      ...Object.fromEntries(fields.filter(([, value]) => value !== null)),
      draft: true,
      selfPaddlesFrom: newSale.selfPaddlesFrom,
    } as HttpRequestOf<'createSale'>
    const { id } = await createOnce(body, (key) => apiOf(app.http).createSale({ body, idempotencyKey: key }))
    edits.clear()
    app.go(hashOf({ page: 'manage', id }))
  }
  // Only a few things come first. A charity has chosen its currency, and an earlier sale brings its own.
  const askedFirst: readonly SaleText[] = [
    'title',
    traits.mainTime,
    ...(traits.hasVenue ? [] : (['collection'] as const)),
    ...(isCharity() || usual.hasEarlierSales ? [] : (['currency'] as const)),
    ...(isCharity() || traits.isFundraiser ? [] : (['premium'] as const)),
  ]
  const foldsRates = isCharity() && !usual.hasCharges
  const first = (name: SaleText): boolean => askedFirst.includes(name)
  const props = {
    sale: { ...newSale, ...(usual.charges && { charges: usual.charges }) },
    edits,
    hasBids: false,
    askedFirst,
  }
  return (
    <Form submit={t`Create sale`} onSubmit={create} isLong>
      <p class="hint">{t`A new sale is a draft. Only staff see it until you publish it.`}</p>
      <KindChoice kind={chosenKind} isLocked={false} />
      <div class="field-pair">
        <TitleField {...props} />
        <DateField {...props} />
      </div>
      <AdvanceBidsField {...props} />
      {!foldsRates && usual.field}
      <div class="field-pair">
        {first('currency') && <CurrencyField {...props} />}
        {first('premium') && <PremiumField {...props} />}
      </div>
      <FoldedCharges values={edits.values} askedFirst={askedFirst} />
      {first('collection') && (
        <CollectionFields text={edits.bind('collection')} isPublic={edits.bind('showsCollection')} />
      )}
      <More>
        {foldsRates && usual.field}
        <SaleFields {...props} upload={upload} />
      </More>
    </Form>
  )
}

interface EditSaleProps {
  readonly sale: SaleBody
  readonly zone: string
  readonly hasBids: boolean
  readonly unsaved: Bound<boolean>
  readonly onSaved: () => void
}

/** Whether a change of these fields voids the hidden bids that the sale's lots may have. */
function voidsSaleBids(sale: SaleBody, fields: readonly string[]): boolean {
  if (sale.draft || sale.paddles === 0) return false
  if (!isIndependentSale(sale)) return fields.includes('currency')
  return fields.includes('increments') || findVoidingSaleField(fields) !== undefined
}

/** Resolves with false if the edit would delete written bids, and the user declines that. */
async function sendSaleEdit(app: App, { id }: SaleBody, body: HttpRequestOf<'editSale'>): Promise<boolean> {
  const api = apiOf(app.http)
  try {
    await api.editSale({ id, body })
  } catch (error) {
    if (!isRefusal(error, 'would_void')) throw error
    if (!(await confirmEmptiedBook(app))) return false
    await api.editSale({ id, body: { ...body, voidWrittenBids: true } })
  }
  return true
}

export function EditSaleForm({ sale: first, zone, hasBids, unsaved, onSaved }: EditSaleProps): JSX.Element {
  const app = useApp()
  const stored = useSignal(first)
  const reason = useSignal('')
  const sale = stored.value
  const edits = useEdits(formatSale(sale, zone), unsaved)
  const upload: Upload = useSignal(undefined)
  const movesAll = useSignal(true)
  const dateField = findTraits(sale).mainTime
  const days = [formatSale(sale, zone), edits.values].map((values) => values[dateField].slice(0, 10))
  const isNewDay = !days.includes('') && days[0] !== days[1]
  const needsReason = (changes: object): boolean =>
    Object.keys(changes).some((name) => !fieldsWithoutReason.includes(name))
  async function save(): Promise<void> {
    await upload.value
    const values = { ...edits.values, coverPicture: edits.bind('coverPicture').value }
    const changes = findChanges(formatSale(sale, zone), values)
    const patch = readSaleChanges(values, changes, app.session.serverNowMs())
    const isEarlier = (patch.closesAt ?? Infinity) < (sale.closesAt ?? 0)
    if (voidsSaleBids(sale, Object.keys(patch)) && !(await confirmVoiding(app))) return

    if (!isEmpty(patch)) {
      const request = {
        ...patch,
        ...(isNewDay && { moveAll: movesAll.value }),
        version: sale.version,
        ...readReason(reason.value, hasBids && needsReason(changes)),
      }
      const isSaved = await sendSaleEdit(app, sale, request).catch(async (error: unknown) => {
        if (isEarlier && isRefusal(error, 'terms_locked')) throw refuseEarlierClose('closesAt')
        if (isConflict(error)) stored.value = await app.http.sale(sale.id)
        if (stored.value.version === sale.version) throw error
        const names = Object.keys(findChanges(formatSale(sale, zone), formatSale(stored.value, zone)))
        throw new InputError(describeConflict(names.map((name) => saleLabels[name as SaleText]).join(', ')))
      })
      if (!isSaved) return
      app.say(t`Saved.`, 'good')
    }
    edits.clear()
    onSaved()
  }
  return (
    <Form submit={t`Save`} onSubmit={save}>
      <KindChoice kind={bindKind(edits, zone)} isLocked={sale.lots > 0} />
      <SaleFields sale={sale} upload={upload} edits={edits} hasBids={hasBids} />
      {isNewDay && (
        <Checkbox label={t`Move the opening, sections and lots with the new date`} checked={movesAll} />
      )}
      {!sale.draft && rateFields.some((name) => name in edits.changes) && (
        <p class="office-warning" role="status">
          {t`Lots already sold are recalculated, and their invoices are replaced and sent again. Payments carry over. A higher premium or fee applies only to new bids; the tax applies to all.`}{' '}
          {t`A buyer who accepts an open offer pays no more than it said. To charge the new rates, withdraw the offer and make it again.`}
        </p>
      )}
      {!sale.draft && needsReason(edits.changes) && <ReasonField reason={reason} isRequired={hasBids} />}
    </Form>
  )
}
