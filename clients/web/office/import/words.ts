/** Puts the catalogue reader's fields, problems and differences into the page's language. */

import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import type { PlannedLot } from '../../../spreadsheets/catalogue/compare-lots.ts'
import {
  type Field,
  fields,
  findTermField,
  lotFields,
  privateFields,
} from '../../../spreadsheets/catalogue/fields.ts'
import { findFlatStep, isObject, type LotTerms, toText } from '../../../spreadsheets/catalogue/lots.ts'
import type { MappedColumn } from '../../../spreadsheets/catalogue/mapping.ts'
import type { Difference } from '../../../spreadsheets/catalogue/merge.ts'
import { pendingUrl } from '../../../spreadsheets/catalogue/photos.ts'
import { isUnitPrice } from '../../../spreadsheets/catalogue/preview.ts'
import type { Problem } from '../../../spreadsheets/catalogue/problems.ts'
import { TableError } from '../../../spreadsheets/tables/table.ts'
import { bidMoney } from '../../base/bid-money.ts'
import { money } from '../../base/money-text.ts'
import { language, t, translated } from '../../base/text.ts'
import { momentInWords } from '../../base/words.ts'
import { groupFaultWords } from '../catalogue/closes-with.tsx'
import { formatFinding, tableSummaries } from '../findings.tsx'

export const fieldNames = Object.fromEntries(
  fields.map((field) => [field, translated(lotFields[field].label)]),
) as Readonly<Record<Field, string>>

export const namePrivateField = (name: string): string =>
  privateFields.includes(name as Field) ? fieldNames[name as Field] : name

export const nameDescription = (tag: string): string =>
  `${t`Description`} (${new Intl.DisplayNames([language], { type: 'language' }).of(tag) ?? tag})`

export function describePrivateValue({ kind, row }: NonNullable<MappedColumn['found']>): string {
  return {
    email: t`Row ${row} seems to contain an e-mail address.`,
    phone: t`Row ${row} seems to contain a phone number.`,
    bank: t`Row ${row} seems to contain bank details.`,
    address: t`Row ${row} seems to contain a postal address.`,
    reserve: t`Row ${row} seems to contain a reserve.`,
  }[kind]
}

type Code = Problem['code'] | TableError['code']

const unsetCauses: Readonly<Record<string, string>> = {
  extra_cells: t`This value has no heading. Add one, or put quotes around the values that contain the separator.`,
  repeated: t`Two columns have the same heading.`,
  unclear_reserve: t`This looks like a reserve.`,
  other_currency: t`This is not in the currency of the sale.`,
}

const summaries: Readonly<Record<Code, string | ((detail: string, field: string) => string)>> = {
  ...tableSummaries,
  empty: t`The file has no lots.`,
  no_lots: t`The file has no lots.`,
  column_missing: (_, field) => t`Choose the column for “${field}”.`,
  column_repeated: (other) => t`This column and “${other}” fill the same field. Change one of them.`,
  column_unset: (cause) => `${unsetCauses[cause] ?? ''} ${t`Choose what this column becomes.`}`.trim(),
  titles_doubtful: (other) => t`Choose whether this column or “${other}” has the titles.`,
  titles_repeat: t`Most of these titles repeat.`,
  schedule_too_long: t`The last lot would be open for more than 366 days. Choose shorter times.`,
  cell_empty: t`This cell is empty, but every lot needs it.`,
  cell_error: t`This formula has no result. Correct it, or type the value.`,
  lot_invalid: t`This is not a lot number such as 12, 12A or L-101.`,
  lot_repeated: (row) => t`Row ${row} already has this lot number.`,
  amount_invalid: (currency) => t`This is not an amount in ${currency}.`,
  amount_ambiguous: t`This amount can be read in two ways. Choose above how amounts are written.`,
  amount_currency: t`This is not in the currency of the sale.`,
  amount_decimals: (currency) => t`This has too many decimals for ${currency}.`,
  amount_too_low: (other) => t`This must not be lower than “${other}”.`,
  cells_conflict: t`This contradicts another column of the same row.`,
  text_too_long: (limit) => t`This is longer than ${limit} characters.`,
  text_hidden: t`This contains a hidden character. Type the text again.`,
  too_many: (limit) => t`There are more entries than the limit of ${limit}.`,
  account_invalid: t`This is not a list of account ids.`,
  picture_invalid: t`This is not a list of https addresses or file names.`,
  picture_missing: t`This file is not among the chosen pictures.`,
  lot_too_large: (limit) => t`The lot’s texts are longer than ${limit} characters in all.`,
  lot_rejected: (detail) => t`The request failed: ${detail}.`,
  ...groupFaultWords,
  class_unknown: (names) =>
    names === ''
      ? t`The sale has no charge classes. Add them to the sale first, or leave this column out.`
      : t`The charge class must be one of these: ${names}.`,
  row_skipped: t`This row is not a lot and is skipped.`,
  lots_numbered: t`There is no column of lot numbers, so new lots are numbered in the order of the file.`,
  opening_from_estimate: (rows) =>
    t`The opening bid is worked out from the low estimate. Rows affected: ${rows}.`,
  read_as_empty: (rows) => t`This is read as an empty cell. Rows affected: ${rows}.`,
  amount_rounded: (rows) => t`This amount is rounded. Rows affected: ${rows}.`,
  field_unknown: t`Lots do not have this field.`,
  photo_unmatched: t`No picture matches a lot.`,
  lots_withdrawn: t`This lot was withdrawn, and stays so.`,
  consignor_kept: (current) =>
    t`This is a former code or name of the lot’s consignor, so the lot stays with “${current}”. To give it to somebody else, edit the lot.`,
  lot_ambiguous: t`Which lot is this row?`,
  lots_moved: (rows) => t`Rows that may be other items than the lots with their numbers: ${rows}.`,
  lot_still_listed: (lot) => t`The file withdraws lot ${lot}, which is still in the sale.`,
  row_withdrawn: t`This row is left out because of its status.`,
  section_unknown: (titles) => t`Add this section to the sale first, or use one of these: ${titles}.`,
  time_invalid: t`Write the date and time as 2027-03-06 20:30.`,
  units_invalid: (max) => t`Enter a whole number from 1 to ${max}.`,
  lot_type_unknown: t`Write 1 for one price, or 2 for times the money.`,
  quantity_missing: t`This needs exactly one column of quantities.`,
  units_differ: (quantity) =>
    t`The bid is multiplied by this, but the quantity is ${quantity}. Check which is right.`,
  group_doubtful: (lots) =>
    t`This is read as the name of a group with these lots: ${lots}. If you mean another lot, write its number.`,
  rows_joined: (lot) => t`The rows of lot ${lot} are joined.`,
  bids_multiplied: (rows) => t`The winner pays the bid for each unit. Rows affected: ${rows}.`,
  closes_read: (_, time) => t`This is read as ${time}.`,
  title_from_description: (rows) => t`The title is the beginning of the description. Rows affected: ${rows}.`,
  opening_from_value: (rows) => t`The opening bid is worked out from the value. Rows affected: ${rows}.`,
  value_unread: t`This is not one amount, so the receipt will state no value.`,
}

export function describeProblem(problem: Problem | TableError): string {
  const summary = summaries[problem.code]
  const { detail = '', field = 'title' } = problem instanceof TableError ? {} : problem
  const text = typeof summary === 'string' ? summary : summary(detail, fieldNames[field as Field] ?? field)
  return formatFinding(problem, text)
}

export function describeRefusal({ code, detail = '', stored }: PlannedLot): string {
  if (code === 'state_changed') return t`Someone changed this lot in the meantime. Import again.`
  if (code === 'would_void') return t`Someone has just entered a written bid on this lot. Import again.`
  if (stored !== undefined && stored.status !== 'open' && stored.status !== 'scheduled')
    return t`Bidding on this lot has ended.`
  if (code === 'terms_locked')
    return t`This lot has bids, so you can only correct its text and pictures, or lower its reserve.`
  return t`The request failed: ${detail}.`
}

/** The terms that a cell fills in another form. */
const convertedTerms: Readonly<Record<string, Field>> = { increments: 'increment', closesAt: 'closes' }

export function formatValue(
  field: string,
  value: unknown,
  { currency, timeZone }: Pick<SaleBody, 'currency' | 'timeZone'>,
  lot: LotTerms,
): string {
  if (value === undefined || (Array.isArray(value) && value.length === 0)) return t`none`
  if (field === 'closesAt') return momentInWords(Number(value), timeZone)
  if (isUnitPrice(field)) return bidMoney(Number(value), { ...lot, currency })
  if (typeof value === 'number' && findTermField(field)?.type === 'amount') return money(value, currency)
  const step = field === 'increments' ? findFlatStep(value as LotTerms['increments']) : undefined
  if (step !== undefined) return bidMoney(step, { ...lot, currency })
  if (Array.isArray(value))
    return field === 'item.images' ? String(value.length) : value.map(toText).join(', ')
  if (!isObject(value)) return toText(value)
  const parts = Object.values(value)
  return field === 'item.estimate'
    ? parts.map((amount) => money(Number(amount), currency)).join(' – ')
    : parts.map(toText).join(' / ')
}

/** Long texts are cut to the part around their first difference. */
function shorten(before: string, after: string): readonly string[] {
  let same = 0
  while (same < before.length && before[same] === after[same]) same += 1
  const start = Math.max(before.length, after.length) > 90 ? Math.max(0, same - 25) : 0
  return [before, after].map(
    (text) => `${start > 0 ? '…' : ''}${text.slice(start, start + 90)}${text.length > start + 90 ? '…' : ''}`,
  )
}

export function describeDifference(
  { after, before, field }: Difference,
  { stored, terms }: PlannedLot,
  sale: SaleBody,
): string {
  if (field === 'status') return t`Withdraw the lot`
  const key = findTermField(field)?.field ?? convertedTerms[field] ?? field.replace(/^(item|private)\./, '')
  const name = Object.hasOwn(fieldNames, key) ? fieldNames[key as Field] : key
  const [from, to] = shorten(
    formatValue(field, before, sale, stored ?? terms),
    formatValue(field, after, sale, terms),
  )
  const fresh =
    field === 'item.images' && Array.isArray(after) ? after.filter(({ url }) => url === pendingUrl) : []
  const remark = field.startsWith('private.') ? ` (${t`private`})` : ''
  return `${name}${remark}: ${from} → ${to}${fresh.length > 0 ? ` (${t`new pictures: ${fresh.length}`})` : ''}`
}
