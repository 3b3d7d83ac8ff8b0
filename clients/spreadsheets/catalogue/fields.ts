/** The fields that a column of a catalogue can fill, and the headings that people give them in English and Spanish. */
import { foldHeading, isPrivateHeading, isReserveHeading } from './private-data.ts'

/**
 * The patterns match a heading in lower case without accents, spaces or punctuation. If several columns match one field,
 * the earlier pattern wins.
 */
const headings = {
  lot: [
    'lot',
    'lot(no|nr|num|number|id)|(n|no|nro|num|numero)?(de|del)?lote(n|no|nro|num|numero)?',
    '(auction|silent|live)?(item|catalog|catalogue|cat|package|basket|tag|bidsheet)(no|nr|num|number)|(n|no|nro|num|numero)(de|del)?(articulo|catalogo)',
    'n|no|nr|nro|num|number|numero',
  ],
  title: [
    'title',
    '(auction)?(lot|item|package|product|basket)(title|name)|titulo(del?(lote|articulo))?|nombre(de|del)?(lote|articulo|producto)',
    '(auction|donated)?item|itemdonated|nameof(the)?(donated)?item|articulo|objeto|producto|product|pieza|lead|headline|shortdescription',
    'name|nombre',
  ],
  opening: [
    'opening',
    '(suggested)?(opening|starting|start|initial|first)(bid|price)(amount|price)?|startat|startsat|(precio|puja|oferta|valor|monto|importe)(de)?(salida|inicial|inicio|partida|apertura|base)|salida',
    '(min|minimum)(opening|starting)?bid(amount)?|(puja|oferta|postura)minima|baseprice',
    'start|starting|base|price|precio',
  ],
  reserve: ['reserve'],
  buynow: [
    'buynow',
    '(buy(it)?now|buyout|bin|instantbuy|winitnow)(price|amount)?|guaranteed(bid|purchase)|(precio)?(de)?compra(r|lo)?(ya|ahora|inmediata|directa)',
  ],
  increment: [
    'increment',
    '(min|minimum)?(bid|bidding)?(increments?|raise|increase)(amount)?|(bid|bidding)step|(incrementos?|aumento)(minimo)?(de(la)?(pujas?|ofertas?))?(minimo)?',
  ],
  closes: [
    'closes',
    '(lot|bidding|auction)?(closes|close|closing|ends?)(at|time|date(and)?(time)?)?|((hora|fecha)de)?cierre',
  ],
  status: ['status', '(lot|item|donation)status|estado(del?(lote|articulo))?|estatus'],
  section: [
    'section',
    '(auction|sale|lot|item)section|section(name|title|id)|closing(group|section)|seccion(del?(lote|(la)?subasta))?',
    '(sale|auction)?(session|day)|sesion|table|mesa|(auction)?type|silent(or)?live|live(or)?silent',
  ],
  fee: ['fee', 'lotfee|(tarifa|cargo)(del|por)lote'],
  chargeclass: [
    'charges?class',
    '(tax|vat)(class|scheme)|clase(de)?(cargos?|impuestos?|iva|fiscal)|regimen(de)?iva',
  ],
  low: [
    'low',
    '(low|lo|lower|min|minimum)est(imate)?|est(imate)?(low|lo|min|from)|(estimacion|estimado|valorestimado)(baj[ao]|minim[ao]|min|inferior|desde)',
  ],
  high: [
    'high',
    '(high|hi|upper|max|maximum)est(imate)?|est(imate)?(high|hi|max|to)|(estimacion|estimado|valorestimado)(alt[ao]|maxim[ao]|max|superior|hasta)',
  ],
  estimate: [
    'estimate',
    'est|estimates|(presale|auction|price)estimate|estimaterange|estimacion|(precio)?estimado',
  ],
  value: [
    'value',
    'fmv|(est|estimated)?(fair)?marketvalue(fmv)?|(approx|approximate|stated|item|retail|fair|est|estimated|estimatedretail)value(fmv)?|valuefmv|retail(price)?|rrp|msrp|valor((de)?mercado|comercial|estimado)?',
  ],
  description: [
    'description',
    '(lot|item|long|full|catalog|catalogue|package)desc(ription)?|desc|descripcion(del?(lote|articulo))?',
    '(item)?details|detalles?',
  ],
  images: [
    'images',
    '(image|img|photo|picture|pic|imagen|imagene|foto|fotografia)s?(url|link|file|filename)?s?\\d{0,2}(url)?',
  ],
  provenance: ['provenance', 'procedencia'],
  tags: ['tags', 'tag|keywords|(item|lot|sub)?categor(y|ies)\\d?|(sub)?categorias?|etiquetas?'],
  related: ['related', 'relatedaccounts'],
  consignor: [
    'consign[oe]r(name)?|consignedby',
    '(seller|vendor)(name)?|consignante|consignador|comitente|vendedor',
  ],
  donor: ['donor(name)?|donatedby|(nombredel)?donante|donadopor'],
  contact: [
    'contact|donors?(contact|email|phone|(mailing)?address)\\w{0,20}|(contacto|correo|telefono|direccion)del?donante',
  ],
  cost: ['costs?|costprice|purchaseprice|cost[eo]|preciodecompra'],
  location: ['storage(location)?|(warehouse|shelf|bin)location|shelf|almacen', 'location|ubicacion'],
  notes: ['(internal|private|staff)?notes?|notas?(internas?)?'],
} as const

export type Field = keyof typeof headings

export const fields = Object.keys(headings) as readonly Field[]
/** Fields that are stored among the lot's `private` texts, under these names. */
export const privateFields: readonly Field[] = ['consignor', 'donor', 'contact', 'cost', 'location', 'notes']
/** Fields that bidders never see. */
export const secretFields: readonly Field[] = ['reserve', 'related', 'status', ...privateFields]
export const amountFields: readonly Field[] = [
  'opening',
  'reserve',
  'buynow',
  'increment',
  'fee',
  'low',
  'high',
  'estimate',
]
/** Fields that only some sales have. In other sales, their headings are unknown ones. */
export const optionalFields: readonly Field[] = ['section', 'chargeclass']
/** Fields that several columns can fill. Several reserves must agree. */
export const repeatableFields: readonly Field[] = ['images', 'tags', 'reserve', 'contact']

const patterns = fields.flatMap((field) =>
  headings[field].map((pattern, rank) => ({ field, rank, pattern: new RegExp(`^(${pattern})$`) })),
)

const languageNames: Readonly<Record<string, string>> = {
  en: 'english|ingles|eng',
  es: 'spanish|espanol|castellano|esp|spa',
  fr: 'french|frances|francais',
  de: 'german|aleman|deutsch',
  it: 'italian|italiano',
  pt: 'portuguese|portugues',
  ca: 'catalan|catala',
  zh: 'chinese|chino',
}

interface HeadingMatch {
  readonly field: Field
  /** Lower is more certain. */
  readonly rank: number
  /** The language that a description's heading names, as a BCP 47 tag. */
  readonly language?: string
  /** The heading only contains the usual words, so the column's values must confirm the match. */
  readonly isPartial?: true
}

/** Headings are the same if they differ only in case, accents, spaces and punctuation. */
export const headingKey = (heading: string): string =>
  foldHeading(heading.replace(/[#№]/g, ' no ').replaceAll('%', ' percent ')).replaceAll(' ', '') || heading

function matchLanguage(heading: string): string | undefined {
  const [, tag] = /^description:([a-z]{2,3}(?:-[a-z\d]{2,4}){0,2})$/i.exec(heading) ?? []
  if (tag !== undefined) return tag.replace(/^[a-z]+/i, (language) => language.toLowerCase())
  const [, before, after] =
    /^(?:(\w+) )?(?:description|descripcion|desc)(?: (?:in |en )?(\w+))?$/.exec(foldHeading(heading)) ?? []
  const word = after ?? before ?? ''
  const named = Object.entries(languageNames).find(([code, names]) =>
    `${code}|${names}`.split('|').includes(word),
  )
  return named?.[0] ?? (/\(\s*([a-z]{2})\s*\)$/i.test(heading) && word.length === 2 ? word : undefined)
}

/** The rank of headings, such as `No` and `Start`, that often mean something else. */
export const vagueRank = 3

export function matchHeading(heading: string, currency: string): HeadingMatch | undefined {
  return matchExplained(heading, currency) ?? matchPart(heading, currency)
}

/** Words that say only that the column is about the lot. */
const neutralWord =
  /^(auction|silent|live|online|gala|item|items|lot|package|basket|product|catalog|catalogue|donated|donation|gift|prize|your|our|the|s|suggested|proposed|recommended|public|display|website|web|text|articulo|lote|subasta|donad[oa]|sugerid[oa]|del?|la)$/
/** Words that make the column about something else than the lot, or about another sale. */
const otherSubject =
  /\b(condition|frame|shipping|delivery|job|section|category|table|event|sale|artist|author|sponsor|business|company|organi[sz]ation|page|image|photo|picture|seo|meta|tax|last|previous|prior|old|original|final|winning|actual|total|no|not|has|is|cents|20\d\d)\b/
/** These name their field after any other word, as in `Committee approved starting bid`. `Value` and `Item` do not. */
const tellingWords =
  /^(title|description|(opening|starting|start|minimum|min) (bid|price)|buy (it )?now|(bid )?increment|fmv|(fair market|market|retail) value|(low|high) estimate|lot (no|number))\b/
const partialFields: readonly Field[] = [
  ...amountFields.filter((field) => field !== 'fee'),
  ...(['lot', 'title', 'value', 'description', 'images', 'tags', 'donor'] as const),
]

/** Recognises the usual words among others, as in `Item Donated Title`. The longest known part counts. */
function matchPart(heading: string, currency: string): HeadingMatch | undefined {
  const [, name = '', remark = ''] = /^([^([?:]*)(.*)$/s.exec(heading.replace(/^(\w+): /, '$1 ')) ?? []
  const words = foldHeading(name.replace(/[#№]/g, ' no ').replaceAll('%', ' percent ')).split(' ')
  if (words.length > 8) return undefined
  for (let length = words.length - 1; length > 0; length -= 1)
    for (let from = words.length - length; from >= 0; from -= 1) {
      const part = words.slice(from, from + length).join(' ')
      const others = words.slice(0, from).filter((word) => !neutralWord.test(word))
      // The last word says what a column holds: a "Title Sponsor" is no title, and a "Title Lot" no lot number.
      const isLast = words.slice(from + length).every((word) => neutralWord.test(word))
      if (!isLast || (neutralWord.test(part) && from + length < words.length)) continue
      const match = matchExplained(`${part} ${remark}`.trim(), currency)
      if (match === undefined || match.rank >= vagueRank || !partialFields.includes(match.field)) continue
      if (others.length === 0) return { ...match, rank: vagueRank - 0.3, isPartial: true }
      const subject = others.join(' ')
      if (tellingWords.test(part) && !otherSubject.test(subject) && !isPrivateHeading(subject))
        return { ...match, rank: vagueRank + (match.field === 'title' ? 0.5 : -0.2), isPartial: true }
    }
  return undefined
}

/** Also recognises a heading that goes on to explain itself, as in `Item name (as it should appear in the programme)`. */
function matchExplained(heading: string, currency: string): HeadingMatch | undefined {
  const whole = matchWhole(heading, currency)
  if (whole !== undefined || heading.length > 300) return whole
  for (const { index } of heading.matchAll(/ ?[([?,]|: | [-–—/] | (of|for|as|to|if|that|para|que) /gi)) {
    const match = matchWhole(heading.slice(0, index), currency)
    if (match === undefined || match.rank >= vagueRank) continue
    const { field, rank } = match
    const remark = heading.slice(index)
    const changesMeaning =
      /intern|priva|staff|office|secret|confiden|committee|\b(not|cents|000s?|thousands|last|previous|old|20\d\d)\b|(?<!\d ?)%/i.test(
        remark,
      )
    const isSafe =
      ['lot', 'opening', 'buynow', 'increment', 'value', 'closes', 'contact'].includes(field) ||
      !isPrivateHeading(remark.replace(/donat\w+|bidders/gi, ''))
    if (isSafe && !changesMeaning && !['reserve', 'images'].includes(field))
      return { ...match, rank: vagueRank - 1 + (rank + 1) / 10 }
  }
  return undefined
}

/** A heading may also name the sale's currency or say that it is optional, as in `Starting bid (USD)`. */
function matchWhole(heading: string, currency: string): HeadingMatch | undefined {
  if (heading.length > 100) return undefined
  if (isReserveHeading(heading, currency)) return { field: 'reserve', rank: 0 }
  const language = matchLanguage(heading)
  if (language !== undefined) return { field: 'description', rank: 0, language }
  const remarks = new RegExp(
    `\\b((in |en )?${currency}|US(?=\\$)|optional|required|opcional|obligatorio)\\b`,
    'gi',
  )
  const key = headingKey(heading.replace(remarks, ' '))
  const found = patterns.find(({ pattern }) => pattern.test(key))
  return found && { field: found.field, rank: found.rank }
}
