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
  const found = await Promise.all([apiOf(http).listPeople({ query }), apiOf(http).listStaff()]).catch(
    () => undefined,
  )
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

/** What a dry run reports: the id that the act needs, and its person. */
interface Trial {
  readonly id: string | undefined
  readonly matched: MatchedPerson | undefined
}

/** Throws unless the operator agrees. A script cannot, so it never acts on a guess. */
async function confirm(io: Io, finding: string, question: string, advice: string): Promise<void> {
  const answer = await io.prompt?.(`${finding}. ${question} [y/N] `)
  if (!/^y(es)?$/i.test(answer?.trim() ?? ''))
    throw new CliFailure(exitCodes.refused, `${finding}. Nothing was done. ${advice}`, { code: 'not_found' })
}

/** Resolves with the id that the dry run found. If that is not the text itself, the operator must agree to the person. */
async function confirmPerson(io: Io, typed: string, trial: Trial, moreAdvice = ''): Promise<string> {
  const { id = typed, matched } = trial
  const foundId = decodeUserId(id)
  if (matched === undefined || foundId === typed) return typed

  const finding = `${plain(typed)} is not an id on record, but matches ${describeMatch(typed, matched)}`
  const advice = `If this is the person, give the id ${plain(foundId)}${moreAdvice}`
  await confirm(io, finding, 'Is this the person?', advice)
  return foundId
}

/** Resolves with the id to revoke or block. A token needs no record, so the operator may insist on a text that matches nobody. */
export async function chooseSubject(io: Io, typed: string, tryOut: () => Promise<Trial>): Promise<string> {
  if (readDescription(typed) === undefined) return typed
  const trial = await tryOut()
  const advice = `If ${plain(typed)} is the id of a token, add --as-id`
  if (trial.matched !== undefined) return confirmPerson(io, typed, trial, `. ${advice}`)

  await confirm(io, `${plain(typed)} matches nobody`, 'Take it as the id of a token?', advice)
  return typed
}

/** Looks a buyer up with the dry run of a block, which also finds somebody who was erased or has no record. */
export async function lookUpBuyer(http: HouseHttp, typed: string, blocked = true): Promise<Trial> {
  const { bidderId, matched } = await apiOf(http).blockBidder({
    body: { bidderId: typed, blocked, dryRun: true },
  })
  return { id: bidderId, matched }
}

/** Resolves with the id of the buyer, or else with the text. The act itself then decides. */
export async function chooseBuyer(io: Io, http: HouseHttp, typed: string): Promise<string> {
  if (readDescription(typed) === undefined) return typed
  try {
    return await confirmPerson(io, typed, await lookUpBuyer(http, typed))
  } catch (error) {
    // A buyer may act on their own id, but may not search.
    if (error instanceof ProblemError && error.problem.status === 403) return typed
    throw error
  }
}
