/** Edits a sale's charge classes, and chooses one for a lot. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { type Charges, chargeClassesMax, classNameLengthMax } from '../../../../protocol/sales/charges.ts'
import { t } from '../../base/text.ts'
import { Button } from '../../base/ui/button.tsx'
import { type Bound, Checkbox, TextField } from '../../base/ui/form.tsx'
import { marginWords } from '../../invoices/words.ts'
import type { Edits } from '../../staff/edits.ts'
import { SelectField } from '../../staff/parts.tsx'
import { TierList } from './bands.tsx'
import { type ClassText, type ClassValues, formatClass } from './class-values.ts'
import { Section } from './form-parts.tsx'
import { type SaleValues, saleLabels } from './sale-values.ts'
import './class-fields.css'
import { useLive } from '../../base/ui/use-live.ts'

export function TaxFields({ edits }: { readonly edits: Edits<SaleValues> }): JSX.Element {
  const classes = edits.bind('classes')
  return (
    <Section
      title={saleLabels.classes}
      hint={t`For lots that are taxed differently, or bear a royalty. Name each lot’s class in a catalogue column “Charge class”. Check the rates that apply in your country.`}
    >
      {classes.value.map((_, at) => (
        <ClassFields key={at} classes={classes} at={at} />
      ))}
      <div class="actions">
        <Button
          class="button button-small"
          whyDisabled={
            classes.value.length >= chargeClassesMax &&
            t`A sale can have up to ${chargeClassesMax} charge classes.`
          }
          onPress={() => {
            classes.value = [...classes.value, formatClass({}, edits.values.currency)]
          }}
        >{t`Add a charge class`}</Button>
      </div>
      <TextField
        label={saleLabels.commissionTax}
        name="commissionTax"
        value={edits.bind('commissionTax')}
        inputMode="decimal"
        hint={t`Added to expenses, and to the commission of lots without a class.`}
      />
      <Checkbox label={saleLabels.taxesFee} checked={edits.bind('taxesFee')} />
    </Section>
  )
}

function ClassFields({
  classes,
  at,
}: {
  readonly classes: Bound<readonly ClassValues[]>
  readonly at: number
}): JSX.Element {
  const bind = <Name extends keyof ClassValues>(name: Name): Bound<ClassValues[Name]> => ({
    get value() {
      return (classes.value[at] as ClassValues)[name]
    },
    set value(value) {
      classes.value = classes.value.map((one, place) => (place === at ? { ...one, [name]: value } : one))
    },
  })
  const field = (name: ClassText, label: string) => ({
    label,
    name: `class-${at}-${name}`,
    value: bind(name),
  })
  return (
    <fieldset class="charge-class stack">
      <legend class="field-label">{t`Class ${at + 1}`}</legend>
      <div class="field-pair">
        <TextField {...field('name', t`Name of the class`)} maxLength={classNameLengthMax} />
        <SelectField
          {...field('goods', t`Tax scheme`)}
          options={[['', t`Normal: tax is shown`], ...Object.entries(marginWords)]}
        />
      </div>
      {bind('goods').value === '' ? (
        <div class="field-pair">
          <TextField {...field('hammer', t`Tax on hammer price (%)`)} inputMode="decimal" />
          <TextField {...field('premium', t`Tax on premium (%)`)} inputMode="decimal" />
          <TextField {...field('commission', t`Tax on commission (%)`)} inputMode="decimal" />
        </div>
      ) : (
        <>
          <TextField
            {...field('margin', t`Tax in the margin (%)`)}
            inputMode="decimal"
            hint={t`You pay it out of premium and commission. Invoices and statements do not show it.`}
          />
          <Checkbox label={t`Raise premium and commission by this rate`} checked={bind('addsTax')} />
        </>
      )}
      <Checkbox label={t`Add a levy, such as a resale royalty`} checked={bind('hasLevy')} />
      {bind('hasLevy').value && (
        <>
          <div class="field-pair">
            <TextField {...field('levyName', t`Name of the levy`)} maxLength={classNameLengthMax} />
            <TextField {...field('levy', t`Levy (%)`)} inputMode="decimal" />
          </div>
          <TierList name={`class-${at}-levy`} tiers={bind('tiers')} add={t`Add a levy tier`} />
          <div class="field-pair">
            <TextField {...field('threshold', t`Only from a price of`)} inputMode="decimal" optional />
            <TextField {...field('cap', t`Largest levy`)} inputMode="decimal" optional />
          </div>
        </>
      )}
      <div class="actions">
        <button
          type="button"
          class="button button-small"
          onClick={() => {
            classes.value = classes.value.filter((_, place) => place !== at)
          }}
        >{t`Remove this class`}</button>
      </div>
    </fieldset>
  )
}

/** Shows nothing in a sale without classes. */
export function ClassChoice({
  charges,
  value,
}: {
  readonly charges: Charges | undefined
  readonly value: Bound<string>
}): JSX.Element | null {
  if (!charges?.classes?.length) return null
  const options = charges.classes.map(({ name }) => [name, name] as const)
  return (
    <SelectField
      label={t`Charge class`}
      name="chargeClass"
      value={value}
      options={[['', t`None: the sale’s tax`], ...options]}
    />
  )
}

export function LoadedClassChoice({
  saleId,
  value,
}: {
  readonly saleId: SaleId | undefined
  readonly value: Bound<string>
}): JSX.Element {
  const sale = useLive(async (http) => saleId && (await http.sale(saleId)), [saleId])
  return <ClassChoice charges={sale.data?.charges} value={value} />
}
