/** A field in which staff name a person. It offers the people who match what has been typed. */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { matchPerson } from '../../../protocol/auctions/search.ts'
import { decodeUserId } from '../../../protocol/user-ids.ts'
import type { MatchedPerson } from '../../../protocol/values/named-person.ts'
import { apiOf } from '../../core/api/index.ts'
import type { HouseHttp } from '../../core/index.ts'
import { t } from '../base/text.ts'
import { TextField } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { Name } from './parts.tsx'

const offeredMax = 5
const typedLengthMin = 2
const typedLengthMax = 100

interface Candidate {
  readonly id: string
  readonly name: string
  readonly email?: string
}

export type FindCandidates = (http: HouseHttp, typed: string) => Promise<readonly Candidate[]>

export const findBuyers: FindCandidates = async (http, q) =>
  (await apiOf(http).listPeople({ query: { q, limit: offeredMax } })).people

/** For operators. */
export const findStaff: FindCandidates = async (http, typed) =>
  (await apiOf(http).listStaff()).staff.filter(matchPerson(typed))

/** Names the person whom a dry run matched. */
export const nameMatch = ({ id, name }: MatchedPerson): string => name ?? decodeUserId(id)

export const warnOfNoMatch = (typed: string): string =>
  t`Nobody on record matches ${typed}. Going on affects only a token that was issued to exactly this id.`

const describe = ({ email, id, name }: Candidate): string => `${name} (${email ?? decodeUserId(id)})`

interface PersonFieldProps {
  /** What was typed, or the id of the person who was chosen. */
  readonly value: Signal<string>
  readonly find: FindCandidates
}

export function PersonField({ value, find }: PersonFieldProps): JSX.Element {
  const lastChosen = useSignal<Candidate | undefined>(undefined)
  const typed = value.value.trim()
  const chosen =
    lastChosen.value && decodeUserId(lastChosen.value.id) === typed ? lastChosen.value : undefined
  const isSearch = chosen === undefined && typed.length >= typedLengthMin && typed.length <= typedLengthMax
  const found = useLive(async (http) => (isSearch ? await find(http, typed) : []), [typed, isSearch]).data
  const offered = isSearch ? (found ?? []).slice(0, offeredMax) : []

  function choose(person: Candidate): void {
    lastChosen.value = person
    value.value = decodeUserId(person.id)
  }

  return (
    <div class="stack">
      <TextField
        label={t`Account name`}
        name="account"
        value={value}
        inputMode="email"
        hint={chosen ? describe(chosen) : t`A name, an e-mail address or an id.`}
        required
      />
      {offered.length > 0 && (
        <div class="actions">
          {offered.map((person) => (
            <button key={person.id} type="button" class="button button-small" onClick={() => choose(person)}>
              <Name name={describe(person)} />
            </button>
          ))}
        </div>
      )}
    </div>
  )
}
