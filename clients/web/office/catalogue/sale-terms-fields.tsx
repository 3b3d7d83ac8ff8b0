/** The fields of a sale's terms. The form for a new sale asks for a few of them first, and folds away the rest. */

import type { JSX } from 'preact'
import {
  conditionsLengthMax,
  endpointLengthMax,
  saleDescriptionLengthMax,
  titleLengthMax,
} from '../../../../protocol/limits.ts'
import { findKindTraits, hasAuctioneer, isCalledKind } from '../../../../protocol/sales/sale-kinds.ts'
import { t } from '../../base/text.ts'
import type { WhyDisabled } from '../../base/ui/button.tsx'
import { type Bound, Checkbox, TextField } from '../../base/ui/form.tsx'
import { showsTrade } from '../../staff/catalogue.ts'
import type { Edits } from '../../staff/edits.ts'
import { tGuests } from '../../staff/house-words.ts'
import { listCurrencies, listTimeZones, More, SelectField } from '../../staff/parts.tsx'
import { formatZone } from '../../staff/typed-values.ts'
import { VideoTest } from '../../video/video-test.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { TierList } from './bands.tsx'
import { TaxFields } from './class-fields.tsx'
import { CollectionFields } from './collection-fields.tsx'
import { Section } from './form-parts.tsx'
import { CoverField, IncrementsEditor } from './sale-fields.tsx'
import { type SaleTerms, type SaleText, type SaleValues, saleLabels } from './sale-values.ts'

export type Upload = Bound<Promise<void> | undefined>

interface FieldProps {
  readonly sale: SaleTerms
  readonly edits: Edits<SaleValues>
  readonly hasBids: boolean
  /** The fields that the form shows elsewhere. */
  readonly askedFirst?: readonly SaleText[]
}

const bindField = ({ edits }: FieldProps, name: SaleText) => ({
  label: saleLabels[name],
  name,
  value: edits.bind(name),
})

const isLeft = ({ askedFirst = [] }: FieldProps, name: SaleText): boolean => !askedFirst.includes(name)

const lockOnBids = ({ hasBids }: FieldProps): WhyDisabled => hasBids && t`Locked, because there are bids.`

export function TitleField(props: FieldProps): JSX.Element {
  return <TextField {...bindField(props, 'title')} maxLength={titleLengthMax} />
}

export function CurrencyField(props: FieldProps): JSX.Element {
  return (
    <SelectField
      {...bindField(props, 'currency')}
      whyDisabled={lockOnBids(props)}
      options={listCurrencies(props.edits.values.currency)}
    />
  )
}

export function PremiumField(props: FieldProps): JSX.Element {
  return (
    <TextField {...bindField(props, 'premium')} inputMode="decimal" hint={t`Added to the winning bid.`} />
  )
}

/** The one time that a sale needs: when a live sale starts, or when any other closes. */
export function DateField(props: FieldProps): JSX.Element {
  const { sale, edits } = props
  const { every, kind, timeZone } = edits.values
  const zone = props.askedFirst ? ` ${t`Time zone: ${formatZone(timeZone)}.`}` : ''
  return findKindTraits(kind).mainTime === 'opensAt' ? (
    <TextField
      {...bindField(props, 'opensAt')}
      type="datetime-local"
      whyDisabled={lockOnBids(props)}
      label={t`Sale starts`}
      optional
      hint={
        t`Bidders can leave bids from when you publish. Each lot opens when the auctioneer calls it.` + zone
      }
    />
  ) : (
    <TextField
      {...bindField(props, 'closesAt')}
      type="datetime-local"
      whyDisabled={sale.closesAt === undefined && lockOnBids(props)}
      hint={
        (Number(every) > 0 ? t`The other lots follow in catalogue order.` : t`All lots close at this time.`) +
        zone
      }
    />
  )
}

/** Asks how the live lots of a sale, or of its sections, take bids until they are called. */
export function AdvanceBidsField({ sale, edits }: FieldProps): JSX.Element | null {
  const hasLiveLots = isCalledKind(edits.values.kind) || sale.sections?.some(hasAuctioneer) === true
  if (!hasLiveLots) return null
  return (
    <>
      <Checkbox
        label={saleLabels.showsAdvanceBids}
        checked={edits.bind('showsAdvanceBids')}
        whyDisabled={!sale.draft && t`Locked, because the sale is published.`}
      />
      <p class="hint">
        {edits.values.showsAdvanceBids
          ? t`Live lots show their price until they are called, and bidders hear when they are outbid. Maximums stay secret.`
          : t`Bids that are left on a live lot stay secret until the auctioneer calls it.`}
      </p>
    </>
  )
}

export function SaleFields(props: FieldProps & { readonly upload: Upload }): JSX.Element {
  const { sale, edits, upload, hasBids } = props
  const field = (name: SaleText) => bindField(props, name)
  const { kind, currency, videoUrl } = edits.values
  return (
    <>
      <div class="field-pair">
        {isLeft(props, 'title') && <TitleField {...props} />}
        <TextField {...field('place')} maxLength={titleLengthMax} optional />
      </div>
      <TextField {...field('description')} maxLength={saleDescriptionLengthMax} rows={2} optional />
      <TextField
        {...field('conditions')}
        maxLength={conditionsLengthMax}
        rows={4}
        optional
        hint={t`For example, when and how to pay.`}
      />
      {isLeft(props, 'collection') && (
        <CollectionFields text={edits.bind('collection')} isPublic={edits.bind('showsCollection')} />
      )}
      <CoverField cover={edits.bind('coverPicture')} upload={upload} />
      {(isCalledKind(kind) || videoUrl !== '' || sale.videoUrl !== undefined) && (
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
          hasBids && !isCalledKind(kind)
            ? t`After a bid, the close can be postponed, or go back to an earlier date that it had. To end early, use “Close now”.`
            : undefined
        }
      >
        <ScheduleFields {...props} />
        {props.askedFirst === undefined && <AdvanceBidsField {...props} />}
      </Section>
      <Section title={t`Amounts`}>
        <div class="field-pair">
          {isLeft(props, 'currency') && <CurrencyField {...props} />}
          <TextField {...field('limit')} inputMode="decimal" optional />
        </div>
      </Section>
      {showsTrade(sale) ? (
        <TradeFields {...props} />
      ) : (
        <More title={t`Add a buyer’s premium, a fee or tax`}>
          <TradeFields {...props} />
        </More>
      )}
      <IncrementsEditor rows={edits.bind('increments')} kind={kind} currency={currency} hasBids={hasBids} />
      <AdmissionFields {...props} />
    </>
  )
}

/** What an auction house needs, and most charities do not. */
function TradeFields(props: FieldProps): JSX.Element {
  const { edits } = props
  const number = (name: SaleText) => ({ ...bindField(props, name), inputMode: 'decimal' }) as const
  return (
    <>
      <Section title={t`Premium, fee and tax`}>
        {isLeft(props, 'premium') && <PremiumField {...props} />}
        <TierList name="premium" tiers={edits.bind('tiers')} add={t`Add a premium tier`} />
        <div class="field-pair">
          <TextField {...number('fee')} optional />
          <TextField {...number('tax')} />
          <SelectField
            {...bindField(props, 'taxOn')}
            options={[
              ['both', t`Both`],
              ['premium', t`Premium only`],
              ['hammer', t`Hammer price only`],
            ]}
          />
        </div>
      </Section>
      <TaxFields edits={edits} />
      <Checkbox
        label={saleLabels.consignorsMayBid}
        checked={edits.bind('consignorsMayBid')}
        whyDisabled={lockOnBids(props)}
      />
    </>
  )
}

function AdmissionFields(props: FieldProps): JSX.Element {
  const { sale, edits, hasBids } = props
  const hasCards = useAreCardsOn()
  return (
    <Section
      title={tGuests`Guests`}
      hint={hasBids ? t`A change applies to new paddles. Existing paddles and bids stay valid.` : undefined}
    >
      <Checkbox label={saleLabels.needsApproval} checked={edits.bind('needsApproval')} />
      {(!isCalledKind(edits.values.kind) || edits.values.showsAdvanceBids) && (
        <Checkbox label={saleLabels.allowsLowerMaximum} checked={edits.bind('allowsLowerMaximum')} />
      )}
      {(hasCards || sale.requiresCard) && (
        <>
          <Checkbox label={saleLabels.requiresCard} checked={edits.bind('requiresCard')} />
          <p class="hint">{t`A bidder’s paddle then waits until they have saved a card, or you approve it. After the sale you can charge all saved cards.`}</p>
        </>
      )}
    </Section>
  )
}

function ScheduleFields(props: FieldProps): JSX.Element {
  const { edits } = props
  const field = (name: SaleText) => ({ ...bindField(props, name), whyDisabled: lockOnBids(props) })
  const zone = (
    <SelectField
      {...bindField(props, 'timeZone')}
      whyDisabled={lockOnBids(props)}
      options={listTimeZones(edits.values.timeZone)}
    />
  )
  if (isCalledKind(edits.values.kind))
    return (
      <div class="field-pair">
        {isLeft(props, 'opensAt') && <DateField {...props} />}
        {zone}
      </div>
    )
  return (
    <>
      <div class="field-pair">
        <TextField
          {...field('opensAt')}
          type="datetime-local"
          optional
          hint={t`Leave it empty to open when you publish.`}
        />
        {isLeft(props, 'closesAt') && <DateField {...props} />}
        {zone}
      </div>
      <div class="field-pair">
        <TextField {...field('every')} inputMode="numeric" hint={t`With 0, all lots close together.`} />
        <TextField
          {...field('softClose')}
          inputMode="numeric"
          hint={t`A late bid leaves the others this long to respond. 0 turns it off.`}
        />
      </div>
      {Number(edits.values.every) > 0 && (
        <>
          <Checkbox
            label={saleLabels.extendsAlone}
            checked={edits.bind('extendsAlone')}
            whyDisabled={lockOnBids(props)}
          />
          <p class="hint">{t`Otherwise it delays all later lots too. To keep a few lots open together, fill in their “Closes with”.`}</p>
        </>
      )}
    </>
  )
}
