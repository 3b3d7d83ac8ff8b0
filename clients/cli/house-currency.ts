/** The currency of the amounts on a command line that names no sale or auction. */
import { usageFailure } from './failure.ts'
import type { Target } from './target.ts'

export const houseCurrencyHelp = "Default: the house's currency"

/** Asks the server only if `--currency` is missing. */
export async function readCurrency(target: Target, given: string | undefined): Promise<string> {
  const currency = given ?? (await target.http().signInMethods()).organisation.currency
  if (currency === undefined) throw usageFailure('the server names no currency: give --currency')
  return currency
}
