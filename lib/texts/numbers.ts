/** Parses phone numbers. The library's tables are large, so they load with the first number. */

import { once } from 'es-toolkit'
import type { CountryCode } from 'libphonenumber-js/max'

const loadLibrary = once(() => import('libphonenumber-js/max'))

/** `number` is in the form E.164, such as +12025550143. */
type ParsedNumber =
  | { readonly number: string; readonly cause?: undefined }
  | { readonly number?: undefined; readonly cause: 'number' | 'country' }

/** Accepts only a mobile number in one of `countries`. Without a country code, it belongs to the first. */
export async function parseMobile(written: string, countries: readonly string[]): Promise<ParsedNumber> {
  const { parsePhoneNumberFromString } = await loadLibrary()
  const parsed = parsePhoneNumberFromString(written, countries[0] as CountryCode)
  const type = parsed?.getType()

  // In some countries, such as the United States, a number does not show whether it is a landline.
  if (parsed === undefined || parsed.ext || (type !== 'MOBILE' && type !== 'FIXED_LINE_OR_MOBILE'))
    return { cause: 'number' }
  return countries.includes(parsed.country ?? '') ? { number: parsed.number } : { cause: 'country' }
}

export async function findUnknownCountry(countries: readonly string[]): Promise<string | undefined> {
  const { isSupportedCountry } = await loadLibrary()
  return countries.find((country) => !isSupportedCountry(country))
}
