/** The forms that create and edit a sale. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { noCharges } from '../../../../protocol/charges.ts'
import type { HttpRequestOf } from '../../../../protocol/http-bodies.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import {
  conditionsLengthMax,
  endpointLengthMax,
  saleDescriptionLengthMax,
  titleLengthMax,
} from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { InputError } from '../../base/errors.ts'
import { organisation } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { isSellerOrOperator } from '../../staff/catalogue.ts'
import { type Edits, findChanges, isConflict, isEmpty, useCreateOnce, useEdits } from '../../staff/edits.ts'
import { listCurrencies, listTimeZones, SelectField, useIsOperator } from '../../staff/parts.tsx'
import { suggestClosing } from '../../staff/typed-values.ts'
import { useIsFeatureOn } from '../../staff/upgrade-notice.tsx'
import { VideoTest } from '../../video/video-test.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { useUsualRates } from '../copies/usual-rates.tsx'
import { TierList } from './bands.tsx'
import { TaxFields } from './class-fields.tsx'
import { describeConflict, ReasonField, readReason, Section } from './form-parts.tsx'
import { CoverField, IncrementsEditor, KindChoice } from './sale-fields.tsx'
import {
  formatSale,
  readSaleChanges,
  type SaleKind,
  type SaleTerms,
  type SaleText,
  type SaleValues,
  saleLabels,
  splitClerks,
} from './sale-values.ts'

const newSale: SaleTerms = {
  title: '',
  draft: true,
  currency: 'USD',
  charges: { ...noCharges, premium: [] },
  needsApproval: false,
  closesEveryMs: 30_000,
  softClose: { windowMs: 120_000, extensionMs: 120_000 },
}

/** A new sale's fields follow these until they are edited. */
const kindDefaults: Readonly<Record<SaleKind, Partial<SaleValues>>> = {
  silent: { every: '0' },
  live: { needsApproval: true },
  timed: {},
}

/** A sale has these only with the feature `catalogue`. */
const catalogueFields = ['kind', 'description', 'conditions', 'opensAt', 'closesAt', 'timeZone', 'softClose']

/** Bidders are told why a sale changed, unless only these fields did. */
const fieldsWithoutReason = ['clerks', 'coverPicture', 'videoUrl']

const rateFields = ['premium', 'tiers', 'fee', 'tax', 'taxOn', 'classes', 'commissionTax', 'taxesFee']

type Upload = Bound<Promise<void> | undefined>

interface NewSaleProps {
  readonly zone: string
  /** A title to suggest. */
  readonly title?: string
  /** Default: opens the sale's page in the office. */
  readonly onCreated?: (id: SaleId) => void
}

export function NewSaleForm({ zone, title = '', onCreated }: NewSaleProps): JSX.Element {
  const app = useApp()
  const createOnce = useCreateOnce()
  const hasCatalogue = useIsFeatureOn('catalogue')
  const hasKinds = useIsFeatureOn('sale_day')
  const hasGuestTerms = useIsFeatureOn('one_account')
  const chosenKind = useSignal<SaleKind>('silent')
  const kind = hasKinds ? chosenKind.value : 'timed'
  const upload: Upload = useSignal(undefined)
  const usual = useUsualRates(zone)
  const edits = useEdits<SaleValues>({
    ...formatSale(newSale, zone),
    ...kindDefaults[kind],
    kind,
    title,
    currency: organisation.value?.currency ?? newSale.currency,
    closesAt: suggestClosing(app.session.serverNowMs(), zone),
    ...usual.values,
  })
  async function create(): Promise<void> {
    await upload.value
    const values = { ...edits.values, coverPicture: edits.bind('coverPicture').value }
    const shown = Object.entries(values).filter(([name]) => hasCatalogue || !catalogueFields.includes(name))
    const fields = Object.entries(
      readSaleChanges(values, Object.fromEntries(shown), app.session.serverNowMs()),
    )
    const body = {
      ...Object.fromEntries(fields.filter(([, value]) => value !== null)),
      ...(hasCatalogue && { draft: true }),
      ...(hasGuestTerms && { selfPaddlesFrom: 1_000, refusesImplausibleBids: true }),
    } as HttpRequestOf<'createSale'>
    const { id } = await createOnce(body, (key) => app.http.createSale(body, key))
    edits.clear()
    if (onCreated) onCreated(id)
    else app.go(hashOf({ page: 'manage', id }))
  }
  return (
    <Form submit={t`Create sale`} onSubmit={create}>
      <p class="hint">
        {hasCatalogue
          ? t`A new sale is a draft. Only staff see it until you publish it.`
          : t`Until the upgrade is finished, a new sale is public immediately and cannot be edited. You choose the times when you add its lots.`}
      </p>
      {hasKinds && <KindChoice kind={chosenKind} isLocked={false} />}
      {usual.field}
      <SaleFields sale={newSale} edits={edits} upload={upload} hasBids={false} canChooseClerks />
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

export function EditSaleForm({ sale: first, zone, hasBids, unsaved, onSaved }: EditSaleProps): JSX.Element {
  const app = useApp()
  const stored = useSignal(first)
  const reason = useSignal('')
  const sale = stored.value
  const edits = useEdits(formatSale(sale, zone), unsaved)
  const upload: Upload = useSignal(undefined)
  const hasKinds = useIsFeatureOn('sale_day')
  const canCorrect = useIsFeatureOn('corrections')
  const needsReason = (changes: object): boolean =>
    Object.keys(changes).some((name) => !hasKinds || !fieldsWithoutReason.includes(name))
  async function save(): Promise<void> {
    await upload.value
    const values = { ...edits.values, coverPicture: edits.bind('coverPicture').value }
    const changes = findChanges(formatSale(sale, zone), values)
    const patch = readSaleChanges(values, changes, app.session.serverNowMs())
    if (hasBids && (patch.closesAt ?? Infinity) < (sale.closesAt ?? 0))
      throw new FieldError(
        'closesAt',
        t`After a bid, the close can only be postponed. To end early, use “Close now”.`,
      )
    if (!isEmpty(patch)) {
      const request = {
        ...patch,
        version: sale.version,
        ...readReason(reason.value, hasBids && needsReason(changes)),
      }
      await app.http.editSale(sale.id, request).catch(async (error: unknown) => {
        if (isConflict(error)) stored.value = await app.http.sale(sale.id)
        if (stored.value.version === sale.version) throw error
        const names = Object.keys(findChanges(formatSale(sale, zone), formatSale(stored.value, zone)))
        throw new InputError(describeConflict(names.map((name) => saleLabels[name as SaleText]).join(', ')))
      })
      app.say(t`Saved.`, 'good')
    }
    edits.clear()
    onSaved()
  }
  return (
    <Form submit={t`Save`} onSubmit={save}>
      {hasKinds && <KindChoice kind={edits.bind('kind')} isLocked={sale.lots > 0} />}
      <SaleFields
        sale={sale}
        upload={upload}
        edits={edits}
        hasBids={hasBids}
        canChooseClerks={isSellerOrOperator(app, sale.sellerId)}
      />
      {!sale.draft && canCorrect && rateFields.some((name) => name in edits.changes) && (
        <p
          class="office-warning"
          role="status"
        >{t`Lots already sold are recalculated, and their invoices are replaced and sent again. Payments carry over. A higher premium or fee applies only to new bids; the tax applies to all.`}</p>
      )}
      {!sale.draft && needsReason(edits.changes) && <ReasonField reason={reason} isRequired={hasBids} />}
    </Form>
  )
}

interface SaleFieldsProps {
  readonly sale: SaleTerms
  readonly edits: Edits<SaleValues>
  readonly upload: Upload
  readonly canChooseClerks: boolean
  readonly hasBids: boolean
}

function SaleFields({ sale, edits, upload, hasBids, canChooseClerks }: SaleFieldsProps): JSX.Element {
  const field = (name: SaleText) => ({ label: saleLabels[name], name, value: edits.bind(name) })
  const isLocked = !useIsFeatureOn('corrections') && hasBids
  const locked = isLocked ? t`Locked, because there are bids.` : undefined
  const number = { inputMode: 'decimal', readOnly: isLocked } as const
  const hasCatalogue = useIsFeatureOn('catalogue')
  const hasKinds = useIsFeatureOn('sale_day')
  const hasCards = useAreCardsOn()
  const { kind, currency, videoUrl } = edits.values
  return (
    <>
      <div class="field-pair">
        <TextField {...field('title')} maxLength={titleLengthMax} />
        <TextField {...field('place')} maxLength={titleLengthMax} optional />
      </div>
      {hasCatalogue && (
        <>
          <TextField {...field('description')} maxLength={saleDescriptionLengthMax} rows={2} optional />
          <TextField
            {...field('conditions')}
            maxLength={conditionsLengthMax}
            rows={4}
            optional
            hint={t`For example, when to pay and how to collect.`}
          />
        </>
      )}
      {hasKinds && <CoverField cover={edits.bind('coverPicture')} upload={upload} />}
      {(kind === 'live' || videoUrl !== '' || sale.videoUrl !== undefined) && (
        <TextField
          {...field('videoUrl')}
          maxLength={endpointLengthMax}
          optional
          hint={t`The WHEP or HLS (.m3u8) address from your streaming service. Online bidders see the video beside the bid button.`}
        />
      )}
      <VideoTest address={videoUrl.trim()} />
      <Section
        title={t`Schedule`}
        hint={
          hasBids && kind !== 'live'
            ? t`After a bid, the close can only be postponed. To end early, use “Close now”.`
            : undefined
        }
      >
        <ScheduleFields sale={sale} edits={edits} hasBids={hasBids} />
      </Section>
      <Section title={t`Amounts`} hint={locked}>
        <div class="field-pair">
          <SelectField {...field('currency')} disabled={hasBids} options={listCurrencies(sale.currency)} />
          <TextField {...field('premium')} {...number} hint={t`Added to the winning bid.`} />
          <TextField {...field('limit')} {...number} optional />
        </div>
        <TierList
          name="premium"
          tiers={edits.bind('tiers')}
          add={t`Add a premium tier`}
          readOnly={isLocked}
        />
        <div class="field-pair">
          <TextField {...field('fee')} {...number} optional />
          <TextField {...field('tax')} {...number} />
          <SelectField
            {...field('taxOn')}
            disabled={isLocked}
            options={[
              ['both', t`Both`],
              ['premium', t`Premium only`],
              ['hammer', t`Hammer price only`],
            ]}
          />
        </div>
      </Section>
      <TaxFields edits={edits} />
      {hasKinds && (
        <IncrementsEditor rows={edits.bind('increments')} kind={kind} currency={currency} hasBids={hasBids} />
      )}
      <Section
        title={t`People`}
        hint={
          hasBids && !isLocked
            ? t`A change applies to new paddles. Existing paddles and bids stay valid.`
            : undefined
        }
      >
        <Checkbox
          label={saleLabels.needsApproval}
          checked={edits.bind('needsApproval')}
          disabled={isLocked}
        />
        {(hasCards || sale.requiresCard) && (
          <>
            <Checkbox
              label={saleLabels.requiresCard}
              checked={edits.bind('requiresCard')}
              disabled={isLocked}
            />
            <p class="hint">{t`A bidder’s paddle then waits until they have saved a card, or you approve it. After the sale you can charge all saved cards.`}</p>
          </>
        )}
        <Checkbox
          label={saleLabels.consignorsMayBid}
          checked={edits.bind('consignorsMayBid')}
          disabled={hasBids}
        />
        {canChooseClerks && <ClerkFields clerks={edits.bind('clerks')} />}
      </Section>
    </>
  )
}

function ScheduleFields({
  sale,
  edits,
  hasBids,
}: Pick<SaleFieldsProps, 'sale' | 'edits' | 'hasBids'>): JSX.Element {
  const field = (name: SaleText) => ({
    label: saleLabels[name],
    name,
    value: edits.bind(name),
    readOnly: hasBids,
  })
  const time = (name: SaleText) => ({ ...field(name), type: 'datetime-local' as const })
  const hasCatalogue = useIsFeatureOn('catalogue')
  const zone = (
    <SelectField
      label={saleLabels.timeZone}
      name="timeZone"
      value={edits.bind('timeZone')}
      disabled={hasBids}
      options={listTimeZones(edits.values.timeZone)}
    />
  )
  if (edits.values.kind === 'live')
    return (
      <div class="field-pair">
        <TextField
          {...time('opensAt')}
          label={t`Sale starts`}
          optional
          hint={t`Bidders can leave absentee bids from when you publish. Each lot opens when the auctioneer calls it.`}
        />
        {zone}
      </div>
    )
  return (
    <>
      {hasCatalogue && (
        <div class="field-pair">
          <TextField {...time('opensAt')} optional hint={t`Leave it empty to open when you publish.`} />
          <TextField
            {...time('closesAt')}
            readOnly={hasBids && sale.closesAt === undefined}
            hint={
              Number(edits.values.every) > 0
                ? t`The other lots follow in catalogue order.`
                : t`All lots close at this time.`
            }
          />
          {zone}
        </div>
      )}
      <div class="field-pair">
        <TextField {...field('every')} inputMode="numeric" hint={t`With 0, all lots close together.`} />
        {hasCatalogue && (
          <TextField
            {...field('softClose')}
            inputMode="numeric"
            hint={t`A late bid leaves the others this long to respond. 0 turns it off.`}
          />
        )}
      </div>
    </>
  )
}

/** Invited clerks get a checkbox, because nobody knows their account names. Only an operator may list them. */
function ClerkFields({ clerks }: { readonly clerks: Bound<string> }): JSX.Element {
  const { http } = useApp()
  const isOperator = useIsOperator()
  const invited = useLoad(async () =>
    isOperator
      ? (await http.staff()).staff.filter(({ role }) => role === 'seller' || role === 'volunteer')
      : [],
  )
  const bindClerk = (id: string): Bound<boolean> => ({
    get value() {
      return splitClerks(clerks.value).includes(id)
    },
    set value(isChosen) {
      const others = splitClerks(clerks.value).filter((one) => one !== id)
      clerks.value = (isChosen ? [...others, id] : others).join(', ')
    },
  })
  return (
    <>
      <Loaded from={invited}>
        {(staff) =>
          staff.length > 0 && (
            <fieldset class="office-choices">
              <legend class="field-label">{t`Staff who work on this sale`}</legend>
              <p class="hint">{t`These people can do almost everything. To give somebody one job, such as the door, use the sale’s Jobs page.`}</p>
              {staff.map(({ id, name }) => (
                <Checkbox key={id} label={name} checked={bindClerk(id)} />
              ))}
            </fieldset>
          )
        }
      </Loaded>
      <TextField
        label={saleLabels.clerks}
        name="clerks"
        value={clerks}
        optional
        hint={t`Account names, separated by commas.`}
      />
    </>
  )
}
