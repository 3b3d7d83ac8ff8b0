/**
 * The members of an auction's `item` that describe a lot: description, images, provenance and estimate.
 *
 * Any other member is a fact that the seller names freely. Clients render the texts as a small subset of
 * Markdown. An image URL is either a path on this server (`/pictures/…`) or an https URL without spaces,
 * quotes or credentials, so that a page can use it without escaping.
 * Source: docs/reference/protocol.md, "What a lot is"; docs/internals/spec.md SALE10.
 */
import { endpointLengthMax, imageSideMax, imagesMax, languagesMax, provenanceMax } from '../limits.ts'
import { type Amount, isAmount } from '../money.ts'
import { visibleTextFault } from '../values/visible-text.ts'

export interface LotImage {
  /** Either `https://…`, or `/pictures/…` on this server. */
  readonly url: string
  /** Address of a small copy for lists. Read it with `thumbnailOf`: a malformed one is ignored, not refused. */
  readonly thumbnail?: unknown
  /** The image's size in pixels, so that a page can reserve space for it. */
  readonly width?: number
  readonly height?: number
  /** The alternative text, for screen readers. */
  readonly alt?: string
}

export interface LotDetails {
  /** One text, or one per language (BCP 47), such as `{en: "…", es: "…"}`. */
  readonly description?: string | Readonly<Record<string, string>>
  readonly images?: readonly LotImage[]
  /** The previous owners, earliest first. */
  readonly provenance?: readonly string[]
  /** A range in minor units, or free text. */
  readonly estimate?: string | { readonly low: Amount; readonly high: Amount }
}

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Accepts a language with an optional script and region, so that clients can show its name with `Intl`. */
const isLanguage = (tag: string): boolean => /^[a-z]{2,3}(-[a-z]{4})?(-([a-z]{2}|\d{3}))?$/i.test(tag)

/** Like `visibleTextFault`, for text of several lines. */
const linesFault = (text: string): string | undefined => visibleTextFault(text.replace(/[\t\n\r]/g, ' '))

/** Names the first hidden character in these values, as the end of a message. */
function hiddenIn(...values: readonly unknown[]): string {
  const fault = values.map((one) => typeof one === 'string' && linesFault(one)).find(Boolean)
  return fault ? `, but it ${fault}` : ''
}

/** Accepts non-blank text of any number of lines. Its length is limited by that of the whole `item`. */
const isText = (value: unknown): value is string =>
  typeof value === 'string' && value.trim() !== '' && linesFault(value) === undefined

const isAddress = (value: unknown): boolean =>
  typeof value === 'string' &&
  value.length <= endpointLengthMax &&
  (/^https:\/\/[a-z\d][a-z\d.-]*(:\d{1,5})?([/?#][\w!#$%&()*+,./:;=?@[\]~-]*)?$/i.test(value) ||
    // A picture stored on this server.
    /^\/pictures(\/[\w-]+)+\.\w+$/.test(value))

/** The smallest copy of an image. */
export const thumbnailOf = ({ thumbnail, url }: LotImage): string =>
  isAddress(thumbnail) ? (thumbnail as string) : url

const isSide = (value: unknown): boolean =>
  value === undefined || (Number.isInteger(value) && Number(value) >= 1 && Number(value) <= imageSideMax)

export function imageFault(image: unknown): string | undefined {
  if (!isObject(image)) return ' must be {url, width?, height?, alt?}'
  if (!isAddress(image['url']))
    return `.url must be an https address of at most ${endpointLengthMax} characters, or a path as /pictures/clock.svg`
  for (const side of ['width', 'height'])
    if (!isSide(image[side])) return `.${side} must be an integer from 1 to ${imageSideMax} (pixels)`
  return image['alt'] === undefined || isText(image['alt'])
    ? undefined
    : `.alt must be text${hiddenIn(image['alt'])}`
}

/** Validates a list, and returns the first error prefixed with its index. */
function faultIn(
  list: unknown,
  max: number,
  faultOf: (value: unknown) => string | undefined,
): string | undefined {
  if (!Array.isArray(list) || list.length > max) return ` must be an array of at most ${max}`
  const at = list.findIndex((value) => faultOf(value) !== undefined)
  return at === -1 ? undefined : `.${at}${faultOf(list[at])}`
}

const faults: { readonly [Name in keyof LotDetails]-?: (value: unknown) => string | undefined } = {
  description(value) {
    if (isText(value)) return undefined
    const texts = isObject(value) ? Object.entries(value) : []
    const isWhole = texts.every(([language, text]) => isLanguage(language) && isText(text))
    return isWhole && texts.length > 0 && texts.length <= languagesMax
      ? undefined
      : ` must be text, or {language: text} for 1 to ${languagesMax} languages${hiddenIn(value, ...texts.map(([, text]) => text))}`
  },
  images: (value) => faultIn(value, imagesMax, imageFault),
  provenance: (value) =>
    faultIn(value, provenanceMax, (one) => (isText(one) ? undefined : ` must be text${hiddenIn(one)}`)),
  estimate(value) {
    if (isText(value)) return undefined
    const { high, low } = isObject(value) ? value : {}
    return isAmount(low) && isAmount(high) && low <= high
      ? undefined
      : ` must be text, or {low, high} in minor units with low not above high${hiddenIn(value)}`
  },
}

const names = Object.keys(faults) as (keyof LotDetails)[]

/**
 * Returns the validation error for a lot's `item`, such as `images.0.url must be …`, or `undefined` if it is
 * valid.
 */
export function detailsFault(item: unknown): string | undefined {
  if (item === null || isText(item)) return undefined
  if (!isObject(item)) return `it must be text or an object${hiddenIn(item)}`
  for (const name of names) {
    const fault = item[name] === undefined ? undefined : faults[name](item[name])
    if (fault !== undefined) return `${name}${fault}`
  }
  return undefined
}

/** Names the known members of an `item` that are malformed, and that pages therefore cannot show as such. */
export function listMalformedDetails(item: unknown): readonly string[] {
  if (!isObject(item)) return []
  return names.filter((name) => (item[name] ?? null) !== null && faults[name](item[name]) !== undefined)
}

/** Extracts the well-formed details from an `item`. An auction that is not a lot may have any JSON there. */
export function detailsOf(item: unknown): LotDetails {
  if (isText(item)) return { description: item }
  if (!isObject(item)) return {}
  const found = names.filter((name) => item[name] !== undefined && faults[name](item[name]) === undefined)
  return Object.fromEntries(found.map((name) => [name, item[name]]))
}
