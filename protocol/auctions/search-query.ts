/** Works out which numbered record the text in a search box asks for. */

export type Kind = 'invoice' | 'lot' | 'paddle'

export interface Wanted {
  readonly text: string
  /** The one kind of record that the text names, as `lot 12` does. */
  readonly kind: Kind | undefined
  /** The text without that word and without `#`, in capitals, if it has the shape of a number such as `12` or `A-12B`. */
  readonly label: string | undefined
  /** The label's value, if it has only digits. */
  readonly number: number | undefined
}

/** The words of the pages, in each of their languages. */
const kinds: Readonly<Record<string, Kind>> = {
  inv: 'invoice',
  invoice: 'invoice',
  factura: 'invoice',
  lot: 'lot',
  lote: 'lot',
  paddle: 'paddle',
  paleta: 'paddle',
}

const labelPattern = new RegExp(
  `^(?:(${Object.keys(kinds).sort().reverse().join('|')})[\\s.:\\p{Dash}]*)?(?:(?:#|no\\.|n\\.?o\\b)\\s*)?((?:[a-z]{1,6}-?)?\\d{1,9}[a-z]?)$`,
  'u',
)

export function parseWanted(given: string): Wanted {
  const text = given.trim()
  const [, word = '', label] = labelPattern.exec(text.normalize('NFKC').toLowerCase()) ?? []
  const number = label !== undefined && /^\d+$/.test(label) ? Number(label) : undefined
  return { text, kind: kinds[word], label: label?.toUpperCase(), number }
}

/** The lot number that a text such as `12`, `#12` or `Lot 12A` names. */
export function readWantedLot(text: string): string | undefined {
  const { kind = 'lot', label, number } = parseWanted(text)
  return kind === 'lot' ? (number?.toString() ?? label) : undefined
}

/** Digits alone are not looked for in descriptions, unless they could be a year. */
export const isNumberOnly = ({ kind, number }: Wanted): boolean =>
  kind === 'lot' || (number !== undefined && number < 1_000)
