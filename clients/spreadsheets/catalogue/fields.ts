/**
 * The fields of a lot. The import, the merge, the export and the editor all follow this table.
 *
 * A field with `stored` is one cell and one value, and needs no other code. The other fields combine several cells or
 * values, as an estimate does, and have rules of their own.
 */

import { multiplierMax } from '../../../protocol/auctions/multiplier.ts'
import { provenanceMax } from '../../../protocol/limits.ts'
import type { Amount } from '../../../protocol/money.ts'

interface ValueTypes {
  readonly amount: Amount
  readonly text: string
  /** A whole number from 2. One unit is stored as no value. */
  readonly units: number
  /** One entry on each line. */
  readonly lines: readonly string[]
}

interface FieldStorage {
  /** The lot's terms, its public `item`, or the texts that only staff see. */
  readonly place: 'terms' | 'item' | 'private'
  readonly name: string
  readonly type: keyof ValueTypes
  /** The most lines or units. */
  readonly max?: number
}

interface LotField {
  /** In English. Pages translate labels and hints. */
  readonly label: string
  /**
   * Patterns for English and Spanish headings, in lower case without accents, spaces or punctuation. If several columns
   * match one field, the earlier pattern wins.
   */
  readonly headings: readonly string[]
  /** Default: the field's key. */
  readonly exportHeading?: string
  readonly stored?: FieldStorage
  /** Adds a text field to a group of the lot's form. A term is locked there after the first bid. */
  readonly editor?: { readonly group: 'amounts' | 'facts'; readonly hint: string }
  /** Pages offer the field only for the lots of a sale. */
  readonly needsSale?: true
  /** Bidders never see it. */
  readonly isSecret?: true
  /** Only some sales have it. In other sales, its headings are unknown ones. */
  readonly isOptional?: true
  /** Several columns can fill it. */
  readonly isRepeatable?: true
  /** These two describe a field that has no `stored`. */
  readonly hasAmounts?: true
  readonly isPrivate?: true
}

const table = {
  lot: {
    label: 'Lot number',
    headings: [
      'lot',
      'lot(no|nr|num|number|id)|(n|no|nro|num|numero)?(de|del)?lote(n|no|nro|num|numero)?',
      '(auction|silent|live)?(item|catalog|catalogue|cat|package|basket|tag|bidsheet)(no|nr|num|number)|(n|no|nro|num|numero)(de|del)?(articulo|catalogo)',
      'n|no|nr|nro|num|number|numero',
      '(auction|silent|live)?(item|package|basket)id|id(de|del)?articulo',
    ],
  },
  title: {
    label: 'Title',
    headings: [
      'title',
      '(auction)?(lot|item|package|product|basket)(title|name)|titulo(del?(lote|articulo))?|nombre(de|del)?(lote|articulo|producto)',
      '(auction|donated)?item|itemdonated|nameof(the)?(donated)?item|articulo|objeto|producto|product|pieza|lead|headline|shortdescription',
      'name|nombre',
    ],
  },
  opening: {
    label: 'Opening bid',
    headings: [
      'opening',
      '(suggested)?(opening|starting|start|initial|first)(bid|price)(amount|price)?|startat|startsat|(precio|puja|oferta|valor|monto|importe)(de)?(salida|inicial|inicio|partida|apertura|base)|salida',
      '(min|minimum)(opening|starting)?bid(amount)?|(puja|oferta|postura)minima|baseprice',
      'start|starting|base|price|precio',
    ],
    stored: { place: 'terms', name: 'openingBid', type: 'amount' },
  },
  reserve: {
    label: 'Reserve',
    headings: ['reserve'],
    stored: { place: 'terms', name: 'reserve', type: 'amount' },
    isSecret: true,
    isRepeatable: true,
  },
  buynow: {
    label: 'Buy now',
    headings: [
      'buynow',
      '(buy(it)?now|buyout|bin|instantbuy|winitnow)(price|amount)?|guaranteed(bid|purchase)|(precio)?(de)?compra(r|lo)?(ya|ahora|inmediata|directa)',
    ],
    stored: { place: 'terms', name: 'buyNow', type: 'amount' },
  },
  timesthemoney: {
    label: 'Times the money',
    headings: [
      'timesthemoney',
      'timesmoney|x(the)?money|bidmultiplier|multiplicadorde(la)?puja|pujaporunidad',
      'lottype',
    ],
    exportHeading: 'times the money',
    stored: { place: 'terms', name: 'multiplier', type: 'units', max: multiplierMax },
    editor: {
      group: 'amounts',
      hint: 'The number of units. Bids and the reserve are for one, and the winner pays for all. A change cancels bids that were left in advance.',
    },
    needsSale: true,
  },
  increment: {
    label: 'Bid increment',
    headings: [
      'increment',
      '(min|minimum)?(bid|bidding)?(increments?|raise|increase)(amount)?|(bid|bidding)step|(incrementos?|aumento)(minimo)?(de(la)?(pujas?|ofertas?))?(minimo)?',
    ],
    hasAmounts: true,
  },
  closes: {
    label: 'Closing time',
    headings: [
      'closes',
      '(lot|bidding|auction)?(closes|close|closing|ends?)(at|time|date(and)?(time)?)?|((hora|fecha)de)?cierre',
    ],
  },
  status: {
    label: 'Status',
    headings: ['status', '(lot|item|donation)status|estado(del?(lote|articulo))?|estatus'],
    isSecret: true,
  },
  section: {
    label: 'Section',
    headings: [
      'section',
      '(auction|sale|lot|item)section|section(name|title|id)|closing(group|section)|seccion(del?(lote|(la)?subasta))?',
      '(sale|auction)?(session|day)|sesion|table|mesa|(auction)?type|silent(or)?live|live(or)?silent',
    ],
    stored: { place: 'terms', name: 'section', type: 'text' },
    isOptional: true,
  },
  fee: {
    label: 'Fee',
    headings: ['fee', 'lotfee|(tarifa|cargo)(del|por)lote'],
    stored: { place: 'terms', name: 'lotFee', type: 'amount' },
  },
  closeswith: {
    label: 'Closes with',
    headings: [
      '(closes?|closing|extends?|linked|grouped)(together)?with(lots?)?|(softclose|close|closing|extension)group|linked(lots?|to)|cierra(junto)?con|grupodecierre',
    ],
    exportHeading: 'closes with',
    stored: { place: 'terms', name: 'closingGroup', type: 'text' },
    needsSale: true,
  },
  chargeclass: {
    label: 'Charge class',
    headings: [
      'charges?class',
      '(tax|vat)(class|scheme)|clase(de)?(cargos?|impuestos?|iva|fiscal)|regimen(de)?iva',
    ],
    exportHeading: 'charge class',
    stored: { place: 'terms', name: 'chargeClass', type: 'text' },
    isOptional: true,
  },
  low: {
    label: 'Low estimate',
    headings: [
      'low',
      '(low|lo|lower|min|minimum)est(imate)?|est(imate)?(low|lo|min|from)|(estimacion|estimado|valorestimado)(baj[ao]|minim[ao]|min|inferior|desde)',
    ],
    hasAmounts: true,
  },
  high: {
    label: 'High estimate',
    headings: [
      'high',
      '(high|hi|upper|max|maximum)est(imate)?|est(imate)?(high|hi|max|to)|(estimacion|estimado|valorestimado)(alt[ao]|maxim[ao]|max|superior|hasta)',
    ],
    hasAmounts: true,
  },
  estimate: {
    label: 'Estimate',
    headings: [
      'estimate',
      'est|estimates|(presale|auction|price)estimate|estimaterange|estimacion|(precio)?estimado',
    ],
    hasAmounts: true,
  },
  value: {
    label: 'Value',
    headings: [
      'value',
      'fmv|(est|estimated)?(fair)?marketvalue(fmv)?|(approx|approximate|stated|item|retail|fair|est|estimated|estimatedretail)value(fmv)?|valuefmv|retail(price)?|rrp|msrp|valor((de)?mercado|comercial|estimado)?',
    ],
  },
  description: {
    label: 'Description',
    headings: [
      'description',
      '(lot|item|long|full|catalog|catalogue|package)desc(ription)?|desc|descripcion(del?(lote|articulo))?',
      '(item)?details|detalles?',
    ],
  },
  images: {
    label: 'Pictures',
    headings: [
      'images',
      '(image|img|photo|picture|pic|imagen|imagene|foto|fotografia)s?(url|link|file|filename)?s?\\d{0,2}(url)?',
    ],
    isRepeatable: true,
  },
  provenance: {
    label: 'Provenance',
    headings: ['provenance', 'procedencia'],
    stored: { place: 'item', name: 'provenance', type: 'lines', max: provenanceMax },
    editor: { group: 'facts', hint: 'One former owner on each line.' },
  },
  tags: {
    label: 'Tags',
    headings: ['tags', 'tag|keywords|(item|lot|sub)?categor(y|ies)\\d?|(sub)?categorias?|etiquetas?'],
    isRepeatable: true,
  },
  related: {
    label: 'Accounts that may not bid',
    headings: ['related', 'relatedaccounts'],
    isSecret: true,
  },
  consignor: {
    label: 'Consignor',
    headings: [
      'consign[oe]r(name)?|consignedby',
      '(seller|vendor)(name)?|consignante|consignador|comitente|vendedor',
    ],
    stored: { place: 'private', name: 'consignor', type: 'text' },
  },
  donor: {
    label: 'Donor',
    headings: ['donor(name)?|donatedby|(nombredel)?donante|donadopor'],
    stored: { place: 'private', name: 'donor', type: 'text' },
  },
  contact: {
    label: 'Donor contact',
    headings: [
      'contact|donors?(contact|email|phone|(mailing)?address)\\w{0,20}|(contacto|correo|telefono|direccion)del?donante',
    ],
    isPrivate: true,
    isRepeatable: true,
  },
  cost: {
    label: 'Cost',
    headings: ['costs?|costprice|purchaseprice|cost[eo]|preciodecompra'],
    stored: { place: 'private', name: 'cost', type: 'text' },
  },
  location: {
    label: 'Storage location',
    headings: ['storage(location)?|(warehouse|shelf|bin)location|shelf|almacen', 'location|ubicacion'],
    stored: { place: 'private', name: 'location', type: 'text' },
  },
  notes: {
    label: 'Notes',
    headings: ['(internal|private|staff)?notes?|notas?(internas?)?'],
    stored: { place: 'private', name: 'notes', type: 'text' },
  },
} as const satisfies Readonly<Record<string, LotField>>

export type Field = keyof typeof table
export const lotFields: Readonly<Record<Field, LotField>> = table
export const fields = Object.keys(table) as readonly Field[]

type Storages = Extract<(typeof table)[Field], { stored: unknown }>['stored']
export type StoredName = Storages['name']

/** The values that a lot keeps in these places, by their stored names. */
export type StoredValues<Place extends FieldStorage['place'], Empty = never> = {
  readonly [One in Extract<Storages, { place: Place }> as One['name']]?: ValueTypes[One['type']] | Empty
}

export interface StoredField extends LotField, FieldStorage {
  readonly field: Field
  readonly name: StoredName
}

export const storedFields: readonly StoredField[] = fields.flatMap((field) => {
  const { stored } = lotFields[field]
  return stored === undefined
    ? []
    : { ...lotFields[field], ...stored, name: stored.name as StoredName, field }
})

export const listStoredIn = (place: FieldStorage['place']): StoredField[] =>
  storedFields.filter((one) => one.place === place)

export const findTermField = (name: string): StoredField | undefined =>
  listStoredIn('terms').find((one) => one.name === name)

/** Reads a field from the object that its `place` names, or from a row of a file. */
export const readStored = (values: object, { name }: StoredField): unknown => Reflect.get(values, name)

const selectFields = (test: (field: LotField) => boolean | undefined): readonly Field[] =>
  fields.filter((field) => test(lotFields[field]))

/** Fields that are stored among the lot's `private` texts. */
export const privateFields = selectFields(({ isPrivate, stored }) => isPrivate ?? stored?.place === 'private')
export const secretFields = [...selectFields(({ isSecret }) => isSecret), ...privateFields]
export const amountFields = selectFields(({ hasAmounts, stored }) => hasAmounts ?? stored?.type === 'amount')
export const optionalFields = selectFields(({ isOptional }) => isOptional)
export const repeatableFields = selectFields(({ isRepeatable }) => isRepeatable)
/** The amounts that say what an item is worth, unlike an increment or a fee. */
export const priceFields: readonly Field[] = [
  'opening',
  'reserve',
  'buynow',
  'low',
  'high',
  'estimate',
  'value',
]
