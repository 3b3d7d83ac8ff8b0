/** Helps the commands that act on a person, whom the operator may name by an id, an address, a phone number or a full name. */

import { Option } from 'commander'
import type { BuyerProfileBody } from '../../protocol/http/page-answers.ts'
import { searchLengthMax } from '../../protocol/limits.ts'
import { decodeUserId } from '../../protocol/user-ids.ts'
import type { MatchedPerson } from '../../protocol/values/named-person.ts'
import { readDescription } from '../../protocol/values/person-description.ts'
import { apiOf } from '../core/api/index.ts'
import { ProblemError } from '../core/errors.ts'
import type { HouseHttp } from '../core/index.ts'
import { CliFailure, exitCodes } from './failure.ts'
import { type Io, note } from './io.ts'
import { bidderText, plain } from './text.ts'

const namesakesMax = 20

export const unmatchedOption = (): Option =>
  new Option('--as-id', 'take the text as the id of a token, and not as an address, a number or a name')

/** Says whom the text matched. */
export function describeMatch(typed: string, matched: MatchedPerson | undefined): string {
  if (matched === undefined) return readDescription(typed) ? `the id ${plain(typed)}` : plain(typed)
  return bidderText({ ...matched, bidderId: decodeUserId(matched.id) })
}

/** Resolves with `undefined` for somebody without a record, and for a token that may not read it. The act itself then decides. */
export async function findProfile(
  http: HouseHttp,
  typed: string,
  query: { readonly erasure?: 'true' } = {},
): Promise<BuyerProfileBody | undefined> {
  try {
    return await apiOf(http).showBuyer({ id: typed, query })
  } catch (error) {
    if (error instanceof ProblemError && [403, 404].includes(error.problem.status)) return undefined
    throw error
  }
}

/** One word is always taken as an id, so this warns if it is part of somebody's name. */
export async function warnOfNamesakes(io: Io, http: HouseHttp, typed: string): Promise<void> {
  const query = { q: typed.slice(0, searchLengthMax), limit: namesakesMax }
  // The act is done, and may have revoked this very token, so a failure here is no failure of the command.
  const found = await Promise.all([apiOf(http).listPeople({ query }), http.staff()]).catch(() => undefined)
  if (found === undefined) return

  const [{ people }, { staff }] = found
  const namesakes = [...staff, ...people]
    .filter(({ name }) => name.toLowerCase().split(' ').includes(typed.toLowerCase()))
    .map(({ id, name }) => bidderText({ bidderId: decodeUserId(id), name }))

  if (namesakes.length > 0)
    note(
      io,
      `warning: ${plain(typed)} was taken as an id, so nothing has changed for ${namesakes.join(', ')}`,
    )
}

/** Throws unless the text is a plain id, matches somebody, or the operator wants to go on. `tryOut` sends a dry run. */
export async function confirmMatch(
  io: Io,
  typed: string,
  tryOut: () => Promise<{ readonly matched?: MatchedPerson }>,
): Promise<void> {
  if (readDescription(typed) === undefined || (await tryOut()).matched !== undefined) return

  const answer = await io.prompt?.(`${plain(typed)} matches nobody. Take it as the id of a token? [y/N] `)
  if (!/^y(es)?$/i.test(answer?.trim() ?? ''))
    throw new CliFailure(
      exitCodes.refused,
      `${plain(typed)} matches nobody, so nothing was done. If it is the id of a token, add --as-id`,
      { code: 'not_found' },
    )
}
