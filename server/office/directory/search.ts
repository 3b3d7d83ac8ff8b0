/**
 * Searches people by name, e-mail address, phone number or paddle number.
 *
 * A request looks at a limited number of people, and returns a cursor if there are more. A seller's search passes only over
 * people whom that seller may see, so neither the cursor nor the length of a page reveals anybody else.
 */

import { matchPerson } from '../../../protocol/auctions/search.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { DuplicateBody, Guest } from '../../../protocol/office/guests.ts'
import {
  foldWords,
  isSamePhone,
  localPhoneDigits,
  nameKey,
  phoneDigits,
} from '../../../protocol/office/same-guest.ts'
import { findRehearsalOf } from '../../../protocol/sales/practice.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'
import { type Directory, type Entry, entriesPerRead, type Person, type Roster } from './directory.ts'
import { describeStaff } from './person-access.ts'

/** Reads that one request makes before it returns a short page. */
const readsPerSearch = 10
/** Likely duplicates that a warning lists. */
const duplicatesShown = 10

interface Page {
  readonly entries: readonly Entry[]
  readonly next?: string | undefined
}

export interface Query {
  readonly text: string
  readonly paddle: number | undefined
  /** `12` and `#1200` mean a paddle and nothing else, because many phone numbers contain such digits. */
  readonly isPaddleOnly: boolean
}

export function parseQuery(given: string): Query {
  const text = given.trim()
  const [, sign, digits] = /^(#\s*)?(\d{1,6})$/.exec(text) ?? []
  if (digits === undefined) return { text, paddle: undefined, isPaddleOnly: false }
  return { text, paddle: Number(digits), isPaddleOnly: sign !== undefined || digits.length <= 3 }
}

/** Like `parseQuery`, but a number that a person had before a link or a merge stands for their present one. */
export async function readQuery(cluster: Cluster, bookId: string, given: string): Promise<Query> {
  const query = parseQuery(given)
  if (query.paddle === undefined) return query
  const holder = await cluster.read(reads.paddleHolder, { bookId, number: query.paddle })
  return { ...query, paddle: holder?.paddle ?? query.paddle }
}

/** `after` is a paddle number within a sale, and otherwise an id. */
export async function searchPeople(
  directory: Directory,
  text: string,
  after: string | undefined,
  limit: number,
): Promise<Page> {
  const query = parseQuery(text)
  const readPage = directory.sale === undefined ? readAllSales : readSale
  const entries: Entry[] = []
  let next = after
  for (let read = 0; read < readsPerSearch; read += 1) {
    const page = await readPage(directory, query, next, limit - entries.length)
    entries.push(...page.entries)
    next = page.next
    if (next === undefined || entries.length >= limit) break
  }
  return { entries, next }
}

/** Ends a page after `limit` entries, and any more that share the last one's paddle. */
function cut({ entries, next }: Page, limit: number, cursorOf: (entry: Entry) => string): Page {
  const last = entries[limit - 1]
  return entries.length > limit && last !== undefined
    ? {
        entries: entries.filter((one, at) => at < limit || cursorOf(one) === cursorOf(last)),
        next: cursorOf(last),
      }
    : { entries, next }
}

async function readSale(
  directory: Directory,
  query: Query,
  after: string | undefined,
  limit: number,
): Promise<Page> {
  const paddles = await directory.readPaddles(Number(after ?? 0))
  const matches = matchPerson(query.text)
  const holders = await directory.readHolders(
    paddles.filter(({ paddle }) => !query.isPaddleOnly || paddle === query.paddle),
  )
  const entries = holders.filter(({ paddle, person }) => paddle?.paddle === query.paddle || matches(person))
  const next = paddles.length >= entriesPerRead ? String(paddles.at(-1)?.paddle) : undefined
  return cut({ entries, next }, limit, ({ paddle }) => String(paddle?.paddle))
}

interface PeoplePage {
  readonly people: readonly PersonView[]
  readonly next?: SubjectId | undefined
}

/** Merges the matches by text with the holders of a paddle number, up to the id that both have reached. */
async function readAllSales(
  directory: Directory,
  query: Query,
  after: string | undefined,
  limit: number,
): Promise<Page> {
  const from = after as SubjectId | undefined
  const pages = await Promise.all([
    ...(query.isPaddleOnly ? [] : [readByText(directory, query.text, from, limit)]),
    ...(query.paddle === undefined ? [] : [readJoined(directory, from, query.paddle)]),
  ])
  const [next] = pages.flatMap((page) => page.next ?? []).sort()
  const byId = new Map(pages.flatMap(({ people }) => people).map((person) => [person.id, person]))
  const entries = [...byId.values()]
    .filter(({ id }) => next === undefined || id <= next)
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map((person) => ({ person }))
  return cut({ entries, next }, limit, ({ person }) => person.id)
}

async function readByText(
  directory: Directory,
  query: string,
  after: SubjectId | undefined,
  limit: number,
): Promise<PeoplePage> {
  if (directory.isOperator)
    return directory.cluster.read(reads.searchPeople, { query, limit, ...(after && { after }) })
  const { next, people } = await readJoined(directory, after)
  return { people: people.filter(matchPerson(query)), next }
}

async function readJoined(
  { caller, cluster, isOperator }: Directory,
  after: SubjectId | undefined,
  paddle?: number,
): Promise<PeoplePage> {
  const wanted = {
    limit: entriesPerRead,
    ...(!isOperator && describeStaff(caller)),
    ...(paddle !== undefined && { paddle }),
    ...(after && { after }),
  }
  const pages = await Promise.all(
    cluster.groups.map((groupId) => cluster.read(reads.joinedPeople, { groupId, ...wanted })),
  )
  const ids = [...new Set(pages.flatMap((page) => page.ids))].sort().slice(0, entriesPerRead)
  return {
    people: (await cluster.read(reads.people, { ids })).filter(
      ({ id, mergedInto }) => mergedInto === undefined && findRehearsalOf(id) === undefined,
    ),
    next: ids.length === entriesPerRead ? ids.at(-1) : undefined,
  }
}

/** People whom the caller may see and who have the same address, phone number or name, the closest first. */
export async function findDuplicates(
  directory: Directory,
  roster: Roster,
  guest: Guest,
): Promise<DuplicateBody[]> {
  const { email, name, phone } = guest
  const texts = [
    foldWords(name) || name,
    ...(phone === undefined ? [] : [phoneDigits(phone).slice(-localPhoneDigits)]),
  ]
  const others: PersonView[] = []
  if (email !== undefined) others.push(...(await directory.cluster.read(reads.peopleByEmail, { email })))
  for (const text of texts) {
    let after: SubjectId | undefined
    for (let read = 0; read < readsPerSearch; read += 1) {
      const page = await readByText(directory, text.slice(0, 200), after, entriesPerRead)
      others.push(...page.people)
      after = page.next
      if (after === undefined) break
    }
  }
  const candidates: Person[] = [...roster.people, ...(await directory.keepVisible(others))]
  const key = nameKey(name)
  const found = [...new Map(candidates.map((person) => [person.id, person])).values()]
    .map((person) => {
      const matches: DuplicateBody['matches'] = [
        ...(email !== undefined && person.email === email ? (['email'] as const) : []),
        ...(phone !== undefined && person.phone !== undefined && isSamePhone(phone, person.phone)
          ? (['phone'] as const)
          : []),
        ...(nameKey(person.name) === key ? (['name'] as const) : []),
      ]
      return { person, paddle: roster.paddles.get(person.id), matches }
    })
    .filter(({ matches }) => matches.length > 0)
    .sort((a, b) => b.matches.length - a.matches.length)
    .slice(0, duplicatesShown)
  return (await directory.describe(found)).map((body, at) => ({ ...body, matches: found[at]?.matches ?? [] }))
}
