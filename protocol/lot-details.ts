/**
 * What a lot is, as members of an auction's `item`.
 *
 * Text by language, images, provenance and estimate. All other members are facts, by names of the seller's own. Clients show texts as Markdown of a few forms.
 *
 * Invariant: an image has an https address without spaces, quotes or credentials, so that it can stand in a page as it is, or is a
 * picture of the house (`/pictures/…`).
 * Source: docs/reference/protocol.md, "What a lot is"; docs/reference/spec.md SALE10.
 */
import { endpointLengthMax, imageSideMax, imagesMax, languagesMax, provenanceMax } from './limits.ts'
import { type Amount, isAmount } from './money.ts'
import { visibleTextFault } from './visible-text.ts'

export interface LotImage {
  /** As `https://…`, or as `/pictures/…` on the house. */
  readonly url: string
  /** Address of a small copy for lists. Read it with `thumbnailOf`: a malformed one is ignored, not refused. */
  readonly thumbnail?: unknown
  /** Of the file, in pixels, so that a page keeps its place. */
  readonly width?: number
  readonly height?: number
  /** What is to be seen, for those who do not see it. */
  readonly alt?: string
}

export interface LotDetails {
  /** By language (BCP 47), as `{en: "…", es: "…"}`, or one text. */
  readonly description?: string | Readonly<Record<string, string>>
  readonly images?: readonly LotImage[]
  /** Who had it, the first owner first. */
  readonly provenance?: readonly string[]
  /** In minor units, or in words. */
  readonly estimate?: string | { readonly low: Amount; readonly high: Amount }
}

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Language, script and region, in a form for which `Intl` has a name: clients show it to their readers. */
const isLanguage = (tag: string): boolean => /^[a-z]{2,3}(-[a-z]{4})?(-([a-z]{2}|\d{3}))?$/i.test(tag)

/** Like `visibleTextFault`, for text of several lines. */
const linesFault = (text: string): string | undefined => visibleTextFault(text.replace(/[\t\n\r]/g, ' '))

/** Names the first hidden character in these values, as the end of a message. */
function hiddenIn(...values: readonly unknown[]): string {
  const fault = values.map((one) => typeof one === 'string' && linesFault(one)).find(Boolean)
  return fault ? `, but it ${fault}` : ''
}

/** Of several lines. How long it is, is bounded by `item` as a whole. */
const isText = (value: unknown): value is string =>
  typeof value === 'string' && value.trim() !== '' && linesFault(value) === undefined

const isAddress = (value: unknown): boolean =>
  typeof value === 'string' &&
  value.length <= endpointLengthMax &&
  (/^https:\/\/[a-z\d][a-z\d.-]*(:\d{1,5})?([/?#][\w!#$%&()*+,./:;=?@[\]~-]*)?$/i.test(value) ||
    // On the house itself.
    /^\/pictures(\/[\w-]+)+\.\w+$/.test(value))

/** The smallest copy of an image. */
export const thumbnailOf = ({ thumbnail, url }: LotImage): string =>
  isAddress(thumbnail) ? (thumbnail as string) : url

const isSide = (value: unknown): boolean =>
  value === undefined || (Number.isInteger(value) && Number(value) >= 1 && Number(value) <= imageSideMax)

function imageFault(image: unknown): string | undefined {
  if (!isObject(image)) return ' must be {url, width?, height?, alt?}'
  if (!isAddress(image['url']))
    return `.url must be an https address of at most ${endpointLengthMax} characters, or a path as /pictures/clock.svg`
  for (const side of ['width', 'height'])
    if (!isSide(image[side])) return `.${side} must be an integer from 1 to ${imageSideMax} (pixels)`
  return image['alt'] === undefined || isText(image['alt'])
    ? undefined
    : `.alt must be text${hiddenIn(image['alt'])}`
}

/** The fault of the first member that has one, after its place. */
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

/** Why an `item` does not describe a lot, as `images.0.url must be …`; or `undefined`. */
export function detailsFault(item: unknown): string | undefined {
  if (item === null || isText(item)) return undefined
  if (!isObject(item)) return `it must be text or an object${hiddenIn(item)}`
  for (const name of names) {
    const fault = item[name] === undefined ? undefined : faults[name](item[name])
    if (fault !== undefined) return `${name}${fault}`
  }
  return undefined
}

/** The details that an `item` has, each where it is well formed: other auctions may have anything there. */
export function detailsOf(item: unknown): LotDetails {
  if (isText(item)) return { description: item }
  if (!isObject(item)) return {}
  const found = names.filter((name) => item[name] !== undefined && faults[name](item[name]) === undefined)
  return Object.fromEntries(found.map((name) => [name, item[name]]))
}
