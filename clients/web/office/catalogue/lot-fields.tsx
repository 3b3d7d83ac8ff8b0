/** The fields of the lot form. */

import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { titleLengthMax } from '../../../../protocol/limits.ts'
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { type StoredField, storedFields } from '../../../spreadsheets/catalogue/fields.ts'
import { isCharity, isSaleroom } from '../../base/organisation.ts'
import { t, translated } from '../../base/text.ts'
import { type Bound, TextField } from '../../base/ui/form.tsx'
import { LotPriceField } from '../../base/ui/lot-price-field.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'
import { languageName } from '../../lot/lot-description.ts'
import type { Edits } from '../../staff/edits.ts'
import { More } from '../../staff/parts.tsx'
import { formatZone } from '../../staff/typed-values.ts'
import { Section } from './form-parts.tsx'
import { formatLot, type LotText, type LotValues, lotLabels } from './lot-values.ts'
import { bindPair, PairList } from './pair-list.tsx'
import { PictureList } from './picture-list.tsx'
import { keepPicture } from './unsent/pictures.ts'

interface LotFieldsProps {
  readonly terms: StaffTermsBody
  readonly edits: Pick<Edits<LotValues>, 'bind'>
  readonly canRenumber: boolean
  readonly showsReserve: boolean
  /** After a bid, an independent seller can remove a reserve, but not lower it. */
  readonly isIndependent?: boolean
  readonly uploads: Bound<number>
}

export const hasEnded = ({ status }: StaffTermsBody): boolean =>
  status === 'sold' || status === 'passed' || status === 'cancelled'

type Options = Partial<Parameters<typeof TextField>[0]>

const bindText =
  ({ bind }: LotFieldsProps['edits']) =>
  (name: LotText, options: Options = {}): JSX.Element => (
    <TextField label={lotLabels[name]} name={name} value={bind(name)} {...options} />
  )

type EditedLot = Pick<LotFieldsProps, 'edits' | 'terms'>

/** The fields follow the multiplier as it is typed. */
function bindPrice({ edits: { bind }, terms: { currency } }: EditedLot) {
  const units = bind('multiplier').value.trim()
  const lot = { currency, multiplier: /^[1-9]\d*$/.test(units) ? Number(units) : 1 }
  return (name: LotText, options: Options): JSX.Element => (
    <LotPriceField
      label={lotLabels[name]}
      name={name}
      value={bind(name)}
      lot={lot}
      means="each"
      {...options}
    />
  )
}

/** A value that was typed before the first bid arrived stays editable, so that it can be put back. */
function lockAfterBid({ edits, terms }: EditedLot, name: LotText): Options {
  if (!terms.hasBids) return {}
  const hint = t`Locked, because there are bids.`
  return { hint, whyDisabled: edits.bind(name).value === formatLot(terms)[name] && hint }
}

const typeOptions: Readonly<Record<StoredField['type'], Options>> = {
  amount: { inputMode: 'decimal' },
  lines: { rows: 2 },
  text: {},
  units: { inputMode: 'numeric' },
}

/** The fields that the table of a lot's fields puts into a group of the form. */
function GroupFields({
  group,
  ...lot
}: EditedLot & Pick<NonNullable<StoredField['editor']>, 'group'>): JSX.Element {
  const text = bindText(lot.edits)
  const offered = storedFields.filter(({ needsSale }) => !needsSale || lot.terms.lot !== undefined)

  return (
    <>
      {offered.map(
        ({ editor, name, place, type }) =>
          editor?.group === group &&
          text(name, {
            optional: true,
            hint: translated(editor.hint),
            ...typeOptions[type],
            ...(place === 'terms' && lockAfterBid(lot, name)),
          }),
      )}
    </>
  )
}

function Descriptions({ edits }: EditedLot): JSX.Element {
  const descriptions = edits.bind('descriptions')
  return (
    <>
      {descriptions.value.map(([language], at) => (
        <TextField
          key={language}
          label={language === '' ? t`Description` : `${t`Description`} (${languageName(language)})`}
          name={`description-${at}`}
          value={bindPair(descriptions, at, 1)}
          rows={4}
          optional
        />
      ))}
    </>
  )
}

type AmountsProps = EditedLot &
  Pick<LotFieldsProps, 'isIndependent' | 'showsReserve'> & { readonly children?: ComponentChildren }

/** The optional amounts, after `children`. */
function Amounts({ isIndependent, showsReserve, children, ...lot }: AmountsProps): JSX.Element {
  const { edits, terms } = lot
  const text = bindText(edits)
  const price = bindPrice(lot)
  const amount = { inputMode: 'decimal', optional: true } as const
  const valueHint = t`For a charity sale. The receipt shows any price above it as a gift.`
  const reserveLimit = isIndependent
    ? t`This lot has bids, so its reserve can only be removed.`
    : t`This lot has bids, so its reserve can only be lowered.`
  const reserveHint = terms.hasBids
    ? `${reserveLimit} ${t`You cannot take that back.`}`
    : t`Hidden from bidders. The item is not sold unless this price is reached.`

  return (
    <Section title={t`Amounts in ${terms.currency}`}>
      <div class="field-pair">
        {children}
        {!isSaleroom() && text('value', { optional: true, hint: valueHint })}
        {showsReserve && price('reserve', { optional: true, hint: reserveHint })}
        {text('low', amount)}
        {text('high', amount)}
        {formatLot(terms).estimateWords !== '' && text('estimateWords', { optional: true })}
        <GroupFields group="amounts" {...lot} />
        {terms.format === 'english' && price('buyNow', { optional: true, ...lockAfterBid(lot, 'buyNow') })}
      </div>
    </Section>
  )
}

/** The fields that every new lot needs. `children` follow the title. */
export function FirstFields({
  children,
  ...lot
}: EditedLot & { readonly children: ComponentChildren }): JSX.Element {
  const text = bindText(lot.edits)
  return (
    <>
      {text('title', { maxLength: titleLengthMax })}
      <div class="field-pair">
        {children}
        <div class="new-lot-numbers">
          {bindPrice(lot)('openingBid', {})}
          {text('lot')}
        </div>
      </div>
    </>
  )
}

/** A new lot's other public fields. */
export function FurtherFields(props: AmountsProps): JSX.Element {
  return (
    <>
      <Descriptions {...props} />
      <Amounts {...props} />
      <PublicFacts {...props} />
    </>
  )
}

/** All public fields of an existing lot. */
export function PublicFields({ canRenumber, showsReserve, uploads, ...lot }: LotFieldsProps): JSX.Element {
  const text = bindText(lot.edits)
  const number = {
    hint: t`Use a letter, as in 12A, to put a lot between two others.`,
    whyDisabled: !canRenumber && t`Locked, because the lot is published.`,
  }

  return (
    <>
      <div class="field-pair">
        {lot.terms.lot !== undefined && text('lot', number)}
        {text('title', { maxLength: titleLengthMax })}
      </div>
      <PictureList images={lot.edits.bind('images')} uploads={uploads} keep={keepPicture} />
      <Descriptions {...lot} />
      <Amounts {...lot} showsReserve={showsReserve}>
        {bindPrice(lot)('openingBid', lockAfterBid(lot, 'openingBid'))}
      </Amounts>
      <PublicFacts {...lot} />
    </>
  )
}

function PublicFacts({ edits, terms }: EditedLot): JSX.Element {
  const text = bindText(edits)
  return (
    <Section title={t`Public facts`} hint={t`Everyone sees these on the lot’s page.`}>
      <div class="field-pair">
        {text('tags', {
          optional: true,
          hint: t`Separated by commas. Buyers find the lot by them, in searches and through their interests.`,
        })}
        <GroupFields group="facts" terms={terms} edits={edits} />
      </div>
      <PairList
        name="facts"
        pairs={edits.bind('facts')}
        add={t`Add a fact`}
        label={(number) => t`Fact ${number}`}
      />
    </Section>
  )
}

/** Shows nothing unless the lot's sale has sections. */
export function SectionField({
  sections,
  edits,
  terms,
}: EditedLot & { readonly sections: SaleBody['sections'] }): JSX.Element | null {
  if (sections === undefined) return null
  return (
    <SelectField
      label={lotLabels.section}
      name="section"
      value={edits.bind('section')}
      options={[['', t`Other lots`], ...sections.map(({ id, title }) => [id, title] as const)]}
      {...(terms.hasBids && {
        hint: t`After a bid, a lot can move only to a section of the same kind that closes no earlier.`,
      })}
    />
  )
}

export function ClosingField({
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

interface PrivateFieldsProps extends Pick<LotFieldsProps, 'edits'> {
  /** The consignor's field, unless the form shows it elsewhere. */
  readonly consignor: JSX.Element | false
}

export function PrivateFields({ edits, consignor }: PrivateFieldsProps): JSX.Element {
  const text = bindText(edits)
  const [foldsConsignor] = useState(isCharity() && edits.bind('consignor').value === '')
  return (
    <Section title={t`Staff only`} hint={t`Bidders never see these fields.`} isPrivate>
      <div class="field-pair">
        {!foldsConsignor && consignor}
        {!isSaleroom() && text('donor', { hint: t`The name is public if the sale shows “Donated by”.` })}
        {text('cost')}
        {text('location')}
      </div>
      {foldsConsignor && consignor && <More title={t`The owner gets a share of the price`}>{consignor}</More>}
      {text('notes', { rows: 2 })}
      <PairList
        name="otherPrivate"
        pairs={edits.bind('otherPrivate')}
        add={t`Add a private field`}
        label={(number) => t`Private field ${number}`}
      />
    </Section>
  )
}
