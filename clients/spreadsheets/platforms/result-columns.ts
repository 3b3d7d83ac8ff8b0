/**
 * Recognises the headings of a results file.
 *
 * Such a file often names a donor, a consignor or an underbidder too, so a person's details count only where the heading or
 * the column's place shows that they are the buyer's.
 */
import { foldHeading } from '../catalogue/private-data.ts'
import {
  type GuestColumn,
  isGuestHeading,
  judgeGuestColumn,
  markFirstNames,
} from '../tables/guest-columns.ts'
import { type Column, cellAt, pickSamples, type Table } from '../tables/table.ts'
import { readStatusWord } from './result-words.ts'

export const nameFields = ['name', 'firstName', 'middleName', 'lastName', 'secondLastName'] as const
const contactFields = [
  'email',
  'phone',
  'street',
  'street2',
  'city',
  'region',
  'postcode',
  'country',
] as const
export const buyerFields = [...nameFields, ...contactFields] as const
export const resultFields = [
  'lot',
  'title',
  'quantity',
  'hammer',
  'status',
  'buyerNumber',
  ...buyerFields,
  'company',
] as const
export type ResultField = (typeof resultFields)[number]
export type ResultColumn = Omit<GuestColumn, 'field'> & {
  readonly field: ResultField | undefined
  /** It has a person's details, but perhaps not the buyer's, so it is not proposed. */
  readonly isUnclear?: boolean
}

export const isAmong = (fields: readonly string[], field: string | undefined): boolean =>
  field !== undefined && fields.includes(field)

/** Without spaces. Of several columns for the lot or its title, the earlier pattern wins. */
const lotHeadings: readonly (readonly [ResultField, RegExp])[] = [
  ['lot', /^(lot(n|no|nr|num|number)?|(n|no|numero)?(de)?lote)$/],
  ['title', /^((auction)?(lot|item|package)(title|name)|(donated)?item(donated)?title|title|titulo|lead)$/],
  ['title', /^(item|articulo|(lot|item|short)?desc(ription)?|descripcion)$/],
  ['quantity', /^((lot|item)?(qty|quantity|units)(sold|won)?|cantidad|unidades)$/],
  ['hammer', /^(hammer(price)?|(sale|sold)price|soldfor|winningbid(amount)?|(preciode)?(remate|martillo))$/],
  [
    'status',
    /^((lot|item|sale|sold|auction|bid|bidding|reserve|approval|order|payment)?(status|result|outcome)|(lot|item|sale)state|(is)?(sold|won|unsold|passed|withdrawn)|soldunsold|reservemet|(estado|resultado)(del?lote)?|vendido)$/,
  ],
]

const buyerWords =
  /\b((winning|successful|high|highest) (bidder|buyer)|winner|buyer|bidder|purchaser|customer|sold to|won by|purchased by|(bill|ship) to|billing|shipping|(del? )?(adjudicatari[oa]|comprador|ganador|postor))( s)?\b/g
const companyHeading =
  /^((company|business|organi[sz]ation|firm|trading|dealer)( name)?|(nombre de (la )?)?(empresa|compania)|razon social)$/
const otherPersonWords =
  /\b(donors?|donat(ed|ion)|consign\w*|sellers?|vendors?|owner|sponsor|solicit\w*|artist|under ?bidder|runner|second(?! (last|sur))|2 ?nd|backup|losing|previous|referr\w*|agent|clerk|staff|auctioneer|donante|donado|vendedor|comitente|propietari[oa])\b/

const foldResultHeading = (heading: string): string => foldHeading(heading.replace(/\(.*\)/, ' '))

const rankLotHeading = (heading: string): number =>
  lotHeadings.findIndex(([, shape]) => shape.test(foldResultHeading(heading).replaceAll(' ', '')))

export const isResultHeading = (heading: string): boolean =>
  rankLotHeading(heading) !== -1 ||
  isGuestHeading(heading) ||
  isGuestHeading(foldResultHeading(heading).replace(buyerWords, 'buyer'))

interface Reading extends ResultColumn {
  /** The person whom the heading names. */
  readonly about?: 'buyer' | 'other'
}

/** Columns with more different values than this hold free text, not statuses. */
const statusesMax = 20

function readColumn(column: Column, values: readonly string[]): Reading {
  const plain = { ...column, field: undefined, rank: 0, samples: pickSamples(values) }
  const rank = rankLotHeading(column.heading)
  const [own] = lotHeadings[rank] ?? []
  const isCourtesyTitle =
    values.length > 0 && values.every((text) => /^(mrs?|ms|miss|dr|sra?)\.?$/i.test(text))
  const isText = !isCourtesyTitle && values.some((text) => /\p{L}{2}/u.test(text))
  if (own !== undefined) return own === 'title' && !isText ? plain : { ...plain, field: own, rank }

  const folded = foldHeading(column.heading.replaceAll('#', ' number '))
  if (otherPersonWords.test(folded)) return { ...plain, about: 'other' }
  const rest = folded.replace(buyerWords, ' ').trim()
  const isBuyer = rest !== folded
  if (
    /^(paddle( number| no)?|user ?name|paleta)$/.test(rest) ||
    (isBuyer && /^(id|number|no|nr|num)$/.test(rest))
  )
    return { ...plain, field: 'buyerNumber', ...(isBuyer && { about: 'buyer' }) }
  if (companyHeading.test(rest)) return { ...plain, field: 'company', ...(isBuyer && { about: 'buyer' }) }
  const found = judgeGuestColumn(isBuyer ? `buyer ${rest}` : column.heading, values)
  if (found?.field === 'paddle') return { ...plain, field: 'buyerNumber', ...(isBuyer && { about: 'buyer' }) }
  const field = buyerFields.find((one) => one === found?.field)
  if (field !== undefined && !(isBuyer && rest === '' && /shipping|billing/.test(folded)))
    return { ...plain, field, rank: found?.rank ?? 0, ...(isBuyer && { about: 'buyer' }) }
  const different = [...new Set(values)]
  const hasStatuses =
    different.length <= statusesMax && different.some((text) => readStatusWord(text) === 'unsold')
  return hasStatuses ? { ...plain, field: 'status' } : plain
}

/** Proposes a field for each column. */
export function mapResultColumns({ columns, rows }: Table): ResultColumn[] {
  const readings = columns.map((column) =>
    readColumn(
      column,
      rows.map((row) => cellAt(row, column).text).filter((text) => text !== ''),
    ),
  )
  const hasMarked = (fields: readonly string[]): boolean =>
    readings.some(({ about, field }) => about === 'buyer' && isAmong(fields, field))
  const [title] = readings.filter(({ field }) => field === 'title').sort((a, b) => a.rank - b.rank)
  const namesOthers = readings.some(({ about }) => about === 'other')
  // A plain "Email" belongs to the person who was named last on its left.
  let person: Reading['about'] = namesOthers ? 'other' : 'buyer'
  const mapped = readings.map((reading, at): ResultColumn => {
    const { about, ...column } = reading
    const { field } = column
    const before = readings[at - 1]
    if (about !== undefined) person = about
    else if (isAmong(nameFields, field) && !isAmong(nameFields, before?.about ? undefined : before?.field))
      person = before?.about ?? (hasMarked(nameFields) ? 'other' : 'buyer')
    const isUnclear =
      about === undefined &&
      isAmong([...buyerFields, 'company'], field) &&
      (person === 'other' || hasMarked([field as string]))
    return isUnclear || (field === 'title' && reading !== title)
      ? { ...column, field: undefined, isUnclear }
      : column
  })
  return markFirstNames(mapped)
}
