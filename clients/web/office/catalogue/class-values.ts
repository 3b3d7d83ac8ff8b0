/** Converts a sale's charge classes to the text of their fields, and back. */
import {
  type ChargeClass,
  foldClassName,
  formatPercent,
  type Levy,
  type MarginScheme,
} from '../../../../protocol/sales/charges.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { formatAmountField, readAmountField, readPercent } from '../../staff/typed-values.ts'
import { formatBands, readBands } from './bands.tsx'
import type { Pair } from './lot-values.ts'

/** `goods` is empty without a margin scheme. */
export type ClassText =
  | 'name'
  | 'goods'
  | 'hammer'
  | 'premium'
  | 'commission'
  | 'margin'
  | 'levyName'
  | 'levy'
  | 'threshold'
  | 'cap'

export interface ClassValues extends Readonly<Record<ClassText, string>> {
  readonly addsTax: boolean
  readonly hasLevy: boolean
  readonly tiers: readonly Pair[]
}

export function formatClass(
  { levy, marginScheme, name = '', ...rates }: Partial<ChargeClass>,
  currency: string,
): ClassValues {
  const { rate, tiers } = formatBands(levy?.bands ?? [], currency)
  return {
    name,
    hammer: formatPercent(rates.hammerTaxBasisPoints ?? 0),
    premium: formatPercent(rates.premiumTaxBasisPoints ?? 0),
    commission: formatPercent(rates.commissionTaxBasisPoints ?? 0),
    goods: marginScheme?.goods ?? '',
    margin: marginScheme ? formatPercent(marginScheme.taxBasisPoints) : '',
    addsTax: marginScheme?.addsTax === true,
    hasLevy: levy !== undefined,
    levyName: levy?.name ?? '',
    levy: rate,
    tiers,
    threshold: formatAmountField(levy?.threshold, currency),
    cap: formatAmountField(levy?.cap, currency),
  }
}

function readLevy(prefix: string, values: ClassValues, currency: string): Levy {
  const name = values.levyName.trim()
  if (name === '') throw new FieldError(`${prefix}levyName`, t`Enter a name.`)
  const bands = readBands(`${prefix}levy`, values.levy, values.tiers, currency)
  if (bands.length === 0) throw new FieldError(`${prefix}levy`, t`Enter a percentage.`)
  const threshold = readAmountField(`${prefix}threshold`, values.threshold, currency)
  const cap = readAmountField(`${prefix}cap`, values.cap, currency)
  return { name, bands, ...(threshold !== null && { threshold }), ...(cap !== null && { cap }) }
}

/** Throws a `FieldError` for the first wrong field. */
export function readClasses(all: readonly ClassValues[], currency: string): ChargeClass[] {
  return all.map((values, at) => {
    const prefix = `class-${at}-`
    const name = values.name.trim()
    const goods = values.goods as MarginScheme['goods'] | ''
    const rate = (field: ClassText): number => readPercent(prefix + field, values[field], 4)
    if (name === '') throw new FieldError(`${prefix}name`, t`Enter a name.`)
    if (all.slice(0, at).some((other) => foldClassName(other.name) === foldClassName(name)))
      throw new FieldError(`${prefix}name`, t`This name is already in use. Choose another.`)
    if (goods && values.margin.trim() === '') throw new FieldError(`${prefix}margin`, t`Enter a percentage.`)
    return {
      name,
      hammerTaxBasisPoints: goods ? 0 : rate('hammer'),
      premiumTaxBasisPoints: goods ? 0 : rate('premium'),
      commissionTaxBasisPoints: goods ? 0 : rate('commission'),
      ...(goods !== '' && {
        marginScheme: {
          goods,
          taxBasisPoints: rate('margin'),
          ...(values.addsTax && { addsTax: true as const }),
        },
      }),
      ...(values.hasLevy && { levy: readLevy(prefix, values, currency) }),
    }
  })
}
