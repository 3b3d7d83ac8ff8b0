/** Reads the ways in which staff name other lots: `12`, `12, 14`, `lots 12 to 14`, `same as no. 12` or `previous lot`. */
import { readLotNumber, splitList } from './cell-values.ts'

/** The lot whose cell is read, among the numbers of all lots. */
interface LotPlace {
  readonly lot: string
  readonly inCatalogue: readonly string[]
  readonly inFile: readonly string[]
}

const leadIn =
  /^(?:(?:(?:closes?|closing|ends?|link(?:ed)?|grouped|together|same(?: time)?|with|as|to|see|the|cierra|junto|igual|que|con|al|el|los|ver):? |w\/ ?))+/i
const lotWord = /\b(?:lote?s?|items?|numbers?|nos?|nr|n[uú]m(?:ero)?)(?![\p{L}-])[.:]? ?/giu

const neighbours = [
  { words: /^(prev(ious)?|preceding|prior|before|anterior)$/i, order: 'inCatalogue', step: -1 },
  { words: /^(next|following|after|siguiente)$/i, order: 'inCatalogue', step: 1 },
  { words: /^(above|ditto|same|[ií]dem|(de )?arriba|["”〃^↑])$/i, order: 'inFile', step: -1 },
  { words: /^(below|(de )?abajo|↓)$/i, order: 'inFile', step: 1 },
] as const

function findNeighbour(part: string): (typeof neighbours)[number] | undefined {
  const word = part.replace(/\b(the|one|row|line)\b|\./gi, '').trim()
  return neighbours.find(({ words }) => words.test(word))
}

function splitReferences(text: string): string[] {
  const bare = text
    .normalize('NFKC')
    .replace(/ \([^\d()]*\)/g, '')
    .replace(leadIn, '')
    .replace(lotWord, '')
    .replace(/(\d) (?=#?\d)/g, '$1,')
  return splitList(bare, /[,;&+/|\n]| (?:and|y) /i)
}

function readReference(part: string, place: LotPlace): readonly string[] {
  const neighbour = findNeighbour(part)
  if (neighbour !== undefined) {
    const numbers = place[neighbour.order]
    const found = numbers[numbers.indexOf(place.lot) + neighbour.step]
    return found === undefined ? [] : [found]
  }

  const findLot = (word: string): number => place.inCatalogue.indexOf(readLotNumber(word) ?? '')
  const [, from = part, to = part] =
    /^(.*?\d[a-z]?)(?: ?(?:\p{Pd}|\.\.) ?| (?:to|through|thru|al?) )(.*\d[a-z]?)$/iu.exec(part) ?? []
  return findLot(from) === -1 ? [] : place.inCatalogue.slice(findLot(from), findLot(to) + 1)
}

/** The lots that a cell names, or `undefined` if it is no list of known lots. */
export function readLotList(text: string, place: LotPlace): string[] | undefined {
  const lists = splitReferences(text).map((part) => readReference(part, place))
  return lists.length > 0 && lists.every((list) => list.length > 0) ? lists.flat() : undefined
}

/** Whether a text sets out to name a lot, as `with lot 99` does, even if the sale has no such lot. */
export function isLotReference(text: string): boolean {
  const [first = ''] = splitReferences(text)
  return /^#?\d+[a-z]?\b/i.test(first) || findNeighbour(first) !== undefined
}
