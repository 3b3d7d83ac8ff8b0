/** Converts a section to the fields of its form, and back. Readers throw a `FieldError` for the first wrong field. */
import { placeOfLot } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import type { SaleMode } from '../../../../protocol/sales/sale-modes.ts'
import type { SectionBody } from '../../../../protocol/sales/sections.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { formatTimeField, readTimeField } from '../../staff/typed-values.ts'

export interface SectionValues {
  readonly title: string
  readonly mode: SaleMode
  readonly opensAt: string
  readonly closesAt: string
  readonly extendsTogether: boolean
  readonly takesOnlineBids: boolean
  readonly lots: string
}

export function formatSection(sale: SaleBody, section: SectionBody | undefined, zone: string): SectionValues {
  return {
    title: section?.title ?? '',
    mode: section?.mode ?? sale.mode ?? 'silent',
    opensAt: formatTimeField(section?.opensAt, zone),
    closesAt: formatTimeField((section ?? sale).closesAt, zone),
    extendsTogether: section?.extendsTogether === true,
    takesOnlineBids: section ? !section.roomOnly : hasAuctioneer(sale),
    lots: '',
  }
}

/** The id appears in exports and addresses, so it resembles the title. */
function createId(title: string, { sections = [] }: SaleBody): string {
  const words = title
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[a-z\d]+/g)
  const stem = words?.join('-').slice(0, 30) ?? 'section'
  let id = stem
  for (let count = 2; sections.some((one) => one.id === id); count++) id = `${stem}-${count}`
  return id
}

export function readSection(
  values: SectionValues,
  sale: SaleBody,
  old: SectionBody | undefined,
  zone: string,
  nowMs: number,
): SectionBody {
  const title = values.title.trim()
  if (title === '') throw new FieldError('title', t`Enter a title.`)
  if (sale.sections?.some((one) => one.id !== old?.id && one.title.toLowerCase() === title.toLowerCase()))
    throw new FieldError('title', t`This name is already in use. Choose another.`)
  // The field has no seconds, so an untouched time is kept as it is.
  const readTime = (name: 'opensAt' | 'closesAt'): number | undefined =>
    values[name] === formatTimeField(old?.[name], zone)
      ? old?.[name]
      : (readTimeField(name, values[name], zone) ?? undefined)
  const opensAt = readTime('opensAt')
  const shared = { id: old?.id ?? createId(title, sale), title, ...(opensAt !== undefined && { opensAt }) }
  if (hasAuctioneer(values))
    return { ...shared, mode: 'live', ...(!values.takesOnlineBids && { roomOnly: true }) }
  const closesAt = readTime('closesAt')
  const dueAt = closesAt ?? sale.closesAt
  if (dueAt === undefined || (dueAt <= nowMs && closesAt !== old?.closesAt))
    throw new FieldError('closesAt', t`Choose a time in the future.`)
  if (dueAt <= (opensAt ?? sale.opensAt ?? 0))
    throw new FieldError('closesAt', t`Choose a time after bidding opens.`)
  return {
    ...shared,
    mode: 'silent',
    ...(closesAt !== undefined && { closesAt }),
    ...(values.extendsTogether && { extendsTogether: true }),
  }
}

/** Picks lots by a text such as `1-20, 25`. Both ends of a range must be lots of the sale. */
export function pickLots(text: string, numbers: readonly string[]): Set<string> {
  const parts =
    text
      .toUpperCase()
      .replace(/\s*[-–]\s*/g, '-')
      .match(/[^\s,;]+/g) ?? []
  return new Set(
    parts.flatMap((part) => {
      if (numbers.includes(part)) return [part]
      const first = numbers.find(
        (one) => part.startsWith(`${one}-`) && numbers.includes(part.slice(one.length + 1)),
      )
      if (first === undefined)
        throw new FieldError(
          'lots',
          t`“${part}” is not a lot of this sale, or a range between two of its lots.`,
        )
      const [from = '', to = ''] = [first, part.slice(first.length + 1)].map(placeOfLot).sort()
      return numbers.filter((one) => placeOfLot(one) >= from && placeOfLot(one) <= to)
    }),
  )
}
