/**
 * What a lot is, as cells of a catalogue, and back.
 *
 * `description:es` is the text in a language, `low` and `high` are the estimate, `images` has addresses with spaces between
 * them, or JSON where more is known of an image, and `provenance` has a line for each owner. Each other cell is a fact.
 *
 * Invariant: the cells of a lot give the same lot. Source: docs/reference/protocol.md, "What a lot is"; spec CLI41.
 */
import type { AuctionView } from '../../../protocol/auction-view.ts'
import { readJson } from '../../../protocol/json.ts'
import { detailsOf } from '../../../protocol/lot-details.ts'
import { amountText } from '../amounts.ts'

export type Cell = readonly [name: string, text: string]

const inLanguage = 'description:'

/** `estimate`: what the cells `low` and `high` say, in minor units. */
export function itemOf(cells: readonly Cell[], estimate: object): Readonly<Record<string, unknown>> {
  const item: Record<string, unknown> = {}
  const texts: Record<string, string> = {}
  for (const [name, text] of cells) {
    if (name.startsWith(inLanguage)) texts[name.slice(inLanguage.length)] = text
    else if (name === 'images') item[name] = imagesOf(text)
    else if (name === 'provenance') item[name] = linesOf(text)
    else if (name !== 'low' && name !== 'high') item[name] = text
  }
  return {
    ...item,
    ...(Object.keys(texts).length > 0 && { description: texts }),
    ...(Object.keys(estimate).length > 0 && { estimate }),
  }
}

const linesOf = (text: string): string[] =>
  text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '')

/** Text that is no list of images is refused with the lot. */
function imagesOf(text: string): unknown {
  if (!text.startsWith('[')) return text.split(/\s+/).map((url) => ({ url }))
  const read = readJson(text)
  return read.ok ? read.value : text
}

export function cellsOf({ currency, item }: AuctionView): Readonly<Record<string, string>> {
  if (item === null) return {}
  if (typeof item !== 'object' || Array.isArray(item)) return { description: textOf(item) }
  const { description, estimate, images, provenance } = detailsOf(item)
  const cells = Object.entries(item).flatMap(([name, value]): Cell[] => {
    if (name === 'description' && typeof description === 'object')
      return Object.entries(description).map(([language, text]) => [`${inLanguage}${language}`, text])
    if (name === 'estimate' && typeof estimate === 'object')
      return [
        ['low', amountText(estimate.low, currency)],
        ['high', amountText(estimate.high, currency)],
      ]
    if (name === 'provenance' && provenance !== undefined) return [[name, provenance.join('\n')]]
    if (name === 'images' && images?.every((image) => Object.keys(image).length === 1) === true)
      return [[name, images.map(({ url }) => url).join(' ')]]
    return [[name, textOf(value)]]
  })
  return Object.fromEntries(cells)
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))
