/**
 * Recognises headings and values that a seller probably does not want to publish, in English and Spanish.
 *
 * The rules lean towards "private": a fact that is left out by mistake can be asked for, but a published one cannot be taken back.
 */

export type PrivateValue = 'email' | 'phone' | 'bank' | 'address' | 'reserve'

/** Lower-case words without accents or punctuation: `Teléfono_del-Dueño2` becomes `telefono del dueno 2`. */
export function foldHeading(heading: string): string {
  return heading
    .normalize('NFKD')
    .replace(/[\p{M}\p{Default_Ignorable_Code_Point}]/gu, '')
    .replace(/(\p{Ll})(?=\p{Lu})|(\p{L})(?=\d)/gu, '$1$2 ')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()
}

/** Headings are compared without spaces, so that `ReservePrice`, `RESERVEPRICE` and `reserve_price` are the same. */
const reserveHeading = new RegExp(
  `^(${[
    '(lot|item|sellers?|vendors?|consign[oe]rs?|hidden|secret|confidential)?(reserve[sd]?|rsv)(price|amount|amt|bid|value)?',
    '(price|amount)reserve|res(price|amount|amt)',
    'min(imum)?(sale|selling|acceptable)?price',
    '((precio|importe|monto|valor)(de)?)?reserva(s|do)?',
    'preciomin(imo)?(deventa)?',
  ].join('|')})(optional|opcional|secret[ao]?|hidden|confidential|confidencial|ifany)?$`,
)

/** Whether a heading names the reserve. It may also name the sale's currency, as in `Reserve (USD)`. */
export function isReserveHeading(heading: string, currency: string): boolean {
  const unit = new RegExp(`((in|en)?${currency.toLowerCase()})$|^${currency.toLowerCase()}`)
  return reserveHeading.test(foldHeading(heading).replaceAll(' ', '').replace(unit, ''))
}

export const mentionsReserve = (heading: string): boolean => /(^|[^p])reserv/.test(foldHeading(heading))

/** These count anywhere in a heading, also inside a longer word (`donorphone`). */
const privateStems = [
  // Prices and money
  '(^|[^p])reserv|minim|costprice|unitcost|totalcost|purchase|wholesale|margin|profit|commission|payout|insur|absentee',
  'comision|ganancia|margen|adquisicion|asegurad',
  // People
  'consign|donor|donat|seller|vendor|owner|supplier|client|customer|buyer|bidder|contact|surname|(first|last|full) ?name',
  'donante|donad|donacion|vendedor|propietari|dueno|duena|comitente|cedente|remitente|proveedor|comprador|postor|apellido',
  // Ways to reach them
  'phone|whatsapp|email|address|street|post(al)? ?code|zipcode',
  'telefon|celular|correo|direccion|domicilio|codigo postal',
  // Bank details and identity
  'account|routing|sort ?code|tax ?id|passport|password|social security|bancari|tarjeta|pasaporte|contrasena',
  // Remarks for staff
  'internal|privat|confiden|secret|hidden|comment|remark|storage|(do ?not|dont|don t) ?publish|not ?public',
  'privad|ocult|comentario|observacion|almacen|no publicar',
]

/** These count only as whole words: `cost`, but not `costume`. */
const privateWords = [
  'res|rsv|min|floor|lowest|limit|costs?|paid|net|max bid|maximum bid|costos?|costes?|compra|pagado|neto',
  'tel|telf|tlf|tfno|ph|cell|cel|mobile|mob|movil|fax|mail|addr|zip|calle',
  'bank|iban|bic|swift|acct|card (number|no)|credit card|paypal|ssn|vat (number|no|id)|banco|cuenta|clabe|cbu|cci',
  'dni|nif|nie|cif|ruc|rut|rfc|cuit|cedula',
  'notes?|memo|staff|admin|office|notas?|obs|intern[oa]s?',
]

const privateHeading = new RegExp(`${privateStems.join('|')}|\\b(${privateWords.join('|')})\\b`)

/** Common catalogue headings that contain one of the words above. */
const publicHeading =
  /^((condition|tasting|public|catalog(ue)?) notes?|notas? de (cata|estado)|(shipping|delivery) costs?|(costo|coste) de envio|min(imum)? age|edad minima|net weight|peso neto)$/

/** Goods whose names contain `phone`. */
const audioGoods = /(micro|head|gramo|saxo)phone/g

export function isPrivateHeading(heading: string): boolean {
  const folded = foldHeading(heading)
  return privateHeading.test(folded.replace(audioGoods, '$1')) && !publicHeading.test(folded)
}

/** People who deal with a lot. Its artist, author or maker belongs in a catalogue. */
const personHeading = new RegExp(
  [
    'winner|attendee|volunteer|solicit|procure|recipient|payer|payee|spouse|employee|user ?(name|id)|nickname',
    'ganador|adjudicatari|asistente|voluntari|destinatari|pagador|responsable|encargad|usuario',
    '(guest|member|person|parent|student|child|teacher|family|partner|sponsor|patron)s? ?(s )?(name|id|number)',
    '(won|bought|given|provided|contributed|submitted|entered|added|created|updated|modified|approved|received|secured|collected|picked ?up) ?by',
    '(sold|awarded|assigned|bill|billed|ship|shipped|deliver|delivered) ?to\\b',
    '(vendido|adjudicado|asignado|entregado) a\\b|(ganado|comprado|aportado|conseguido|recogido) por',
    '\\b(paddle|paleta|birthday|birth ?date|date of birth|dob|fecha de nacimiento)\\b',
    '(^|\\b(of|del?) (the |la )?)(guest|member|person|parent|student|patron|leader|invitad[oa]|soci[oa]|persona|alumn[oa])$',
  ].join('|'),
)

export const isPersonHeading = (heading: string): boolean => personHeading.test(foldHeading(heading))

/** Every repetition is bounded, so the time is linear in the length of a cell. */
const valueShapes: readonly (readonly [PrivateValue, RegExp])[] = [
  ['email', /[\p{L}\d._+-]@[\p{L}\d.-]{1,100}\.(?!jpe?g\b|png\b|webp\b)\p{L}{2}/iu],
  ['bank', /\b[A-Z]{2}\d{2} ?[A-Z\d]{4}( ?\d{4}){2,6}|\b\d{4}([ -]?\d{4}){3}\b/],
  [
    'address',
    /\b\d{1,5}[a-z]?,? ([\p{L}\d.']{1,30} ){1,3}(street|st|road|rd|avenue|ave|lane|ln|boulevard|blvd)(?![\p{L}\d])|\b\d{1,5} (\p{L}{2,30} ){1,2}(drive|dr|court|ct|way|place|terrace)\.?(,|$)|\bp\.? ?o\.? box \d|\b(calle|avenida|avda?\.|jir[oó]n|paseo|carrera) [\p{L}\d .]{1,40},? (n[º°o.]{1,2} ?|#)?\d/iu,
  ],
  [
    'reserve',
    /\b(?!reserve (19|20)\d\d\b)(reserve( price)?( is| of| at)?|precio de reserva|reserva(?= ?[:=$€£]))[ :=]{0,3}[$€£]? ?\d/i,
  ],
]

/** Captures groups of digits that do not continue a word, a path, an amount or another number. */
const digitGroups =
  /(?:^|[^\p{L}\d/$€£.,-]|(?:^|\D)[.,-])([+(]{0,2}\d[\d ().\u00A0\u2010-\u2013-]{5,22}\d)(?![\p{L}\d])/gu
/** Dates, lists of years, and amounts with separators. */
const otherNumber =
  /^(\d{4}-\d\d-\d\d|\d\d?[.-]\d\d?[.-]\d{4})( \d\d?)?$|^((1\d|20)\d\d\D{0,3})+$|^\d{1,3}(\D\d{3})*\D000$|^\d+\.\d+$|^[1-9][\d .]*0 ?[-\u2013] ?[1-9][\d .]*00$/

function isPhone(number: string): boolean {
  const digits = number.replace(/\D/g, '').length
  if (/^\(?\+/.test(number)) return digits >= 8
  if (otherNumber.test(number.replace(/^\(/, ''))) return false
  return /^\d{3}([\u2010-\u2013-]\d| 0)\d{3}$/.test(number) || (digits >= 9 && digits <= 15)
}

const hasPhone = (value: string): boolean =>
  [...value.matchAll(digitGroups)].some(([, number = '']) => isPhone(number))

/** Columns whose long numbers identify the item. */
const numberHeading = /\b(isbn|issn|ean|upc|gtin|sku|vin|serial|serie|barcode|cert(ificate|ificado)?)\b/

/** Returns a function that says which kind of private data a cell of this column seems to contain. */
export function privateValueFinder(heading: string): (value: string) => PrivateValue | undefined {
  const hasItemNumbers = numberHeading.test(foldHeading(heading))
  return (value) => {
    if (!/[\d@]/.test(value)) return undefined
    const [kind] = valueShapes.find(([, shape]) => shape.test(value)) ?? []
    if (hasItemNumbers) return kind === 'bank' ? undefined : kind
    return kind ?? (hasPhone(value) ? 'phone' : undefined)
  }
}
