/** Finds records that are likely to be one person. The work grows with the number of people, not of pairs. */
import type { DuplicateBody } from '../../../../protocol/office/guests.ts'
import type { LikelyDuplicatesBody } from '../../../../protocol/office/identity.ts'
import {
  foldWords,
  isSamePhone,
  isStandIn,
  localPhoneDigits,
  nameKey,
  phoneDigits,
} from '../../../../protocol/office/same-guest.ts'
import { type Directory, type Entry, entriesPerRead } from '../../directory/directory.ts'
import { searchPeople } from '../../directory/search.ts'

/** Pages of people that the search for duplicates reads. Later people are not compared. */
const pagesMax = 100
const pairsListed = 100
/** A detail that many people share, such as a sponsor's address, is compared for this many of them. */
const comparedPerKey = 10

interface Pair {
  readonly entries: readonly [kept: Entry, duplicate: Entry]
  readonly matches: DuplicateBody['matches']
}

const listKeys = ({ person: { email, name, phone } }: Entry): string[] => [
  `name ${nameKey(name)}`,
  ...(email === undefined ? [] : [`email ${email}`]),
  ...(phone === undefined ? [] : [`phone ${phoneDigits(phone).slice(-localPhoneDigits)}`]),
]

/** A couple shares an address and often a family name, so a shared detail counts only with a like first name. */
function compare({ person: one }: Entry, { person: other }: Entry): Pair['matches'] {
  // A table's placeholders are all alike, but Guest is also a family name, which its bearer may register again.
  const isRegisteredAgain = one.email === other.email && one.emailStatus !== other.emailStatus
  if ((isStandIn(one.name) || isStandIn(other.name)) && !isRegisteredAgain) return []
  const isSameName = nameKey(one.name) === nameKey(other.name)
  const [a = '', b = ''] = [one, other].map(({ name }) =>
    foldWords(name.split(',').reverse().join(' ')).split(' ')[0]?.slice(0, 3),
  )
  if (!isSameName && !a.startsWith(b) && !b.startsWith(a)) return []
  return [
    ...(one.email !== undefined && one.email === other.email ? (['email'] as const) : []),
    ...(one.phone && other.phone && isSamePhone(one.phone, other.phone) ? (['phone'] as const) : []),
    ...(isSameName ? (['name'] as const) : []),
  ]
}

export async function listDuplicates(directory: Directory): Promise<LikelyDuplicatesBody> {
  const byKey = new Map<string, Entry[]>()
  const pairs: Pair[] = []
  let after: string | undefined
  for (let pages = 0; pages === 0 || (after !== undefined && pages < pagesMax); pages++) {
    const page = await searchPeople(directory, '', after, entriesPerRead)
    for (const entry of page.entries) {
      const keys = listKeys(entry)
      for (const other of new Set(keys.flatMap((key) => byKey.get(key) ?? []))) {
        const matches = compare(entry, other)
        const isBetter =
          other.person.emailStatus === 'unverified' && entry.person.emailStatus !== 'unverified'
        if (matches.length > 0) pairs.push({ entries: isBetter ? [entry, other] : [other, entry], matches })
      }
      for (const key of keys) byKey.set(key, [entry, ...(byKey.get(key) ?? [])].slice(0, comparedPerKey))
    }
    after = page.next
  }
  const shown = pairs.sort((a, b) => b.matches.length - a.matches.length).slice(0, pairsListed)
  const bodies = await directory.describe(shown.flatMap(({ entries }) => entries))
  return {
    pairs: shown.flatMap(({ matches }, at) => {
      const [person, duplicate] = bodies.slice(2 * at)
      return person && duplicate ? { person, duplicate, matches } : []
    }),
    isComplete: after === undefined && shown.length === pairs.length,
  }
}
