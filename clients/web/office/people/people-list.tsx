/** The searchable list of people, and the parts of a row that other lists share. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { ListedPerson, PeopleBody, PersonBody } from '../../../../protocol/office/guests.ts'
import type { PaddleBody, SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { Contact } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { paddleStatusWords } from '../paddle-statuses.ts'
import './people.css'
import { apiOf } from '../../../core/api/index.ts'
import { type Live, useLive } from '../../base/ui/use-live.ts'
import { useSettled } from '../../base/ui/use-settled.ts'
import { tGuests } from '../../staff/house-words.ts'

const pageSize = 100

export interface People extends Live<PeopleBody> {
  loadMore(): void
}

/** A link may fill in a page's search, as `?q=TEXT` after its address. */
export const readWantedText = (): string => new URLSearchParams(location.hash.split('?')[1]).get('q') ?? ''

export function usePeople(search: string, sale: SaleBody | undefined): People {
  const words = useSettled(search)
  const wanted = useSignal(pageSize)
  const list = useLive(
    async (http) => {
      const query = {
        limit: pageSize,
        ...(words !== '' && { q: words }),
        ...(sale && { saleId: sale.id }),
      }
      let page = await apiOf(http).listPeople({ query })
      const people = [...page.people]
      // A page of search results may be short or empty and still have a successor.
      while (page.next !== undefined && people.length < wanted.value) {
        page = await apiOf(http).listPeople({ query: { ...query, after: page.next } })
        people.push(...page.people)
      }
      return { ...page, people }
    },
    [words, sale?.id, wanted.value],
  )
  return {
    ...list,
    loadMore() {
      wanted.value += pageSize
    },
  }
}

export function describeMail({
  addressRefused,
  bouncedAt,
  email,
  emailStatus,
  invitedAt,
  texts,
}: PersonBody): string {
  const notes = [
    emailStatus === 'unverified' && t`E-mail not confirmed`,
    bouncedAt === undefined
      ? invitedAt !== undefined && (email === undefined ? t`Invited by text` : t`Invited by e-mail`)
      : t`E-mail bounced: check the address`,
    addressRefused && t`News by e-mail has stopped`,
    texts === 'failing' && t`The latest text did not arrive`,
  ]
  return notes.filter(Boolean).join(' · ')
}

interface StatusProps {
  readonly person: Pick<ListedPerson, 'arrivedAt' | 'blocked'> | undefined
  readonly paddle: Pick<PaddleBody, 'isErased' | 'status'> | undefined
}

/** One word for where a person stands. Anything that keeps them from bidding comes before their arrival. */
export function StatusMark({ person, paddle }: StatusProps): JSX.Element | null {
  const status = person?.blocked ? 'blocked' : paddle?.status
  if (status === undefined) return null
  const mark = (tone: string, text: string): JSX.Element => (
    <span class="pill guest-status" data-tone={tone}>
      {text}
    </span>
  )
  if (paddle?.isErased) return mark('refused', t`Cannot bid`)
  if (status === 'approved' && person?.arrivedAt !== undefined) return mark('arrived', t`Arrived`)
  return mark(status, paddleStatusWords[status])
}

/** A seat in one line, for a list. */
export function describeTable({ party, table }: Pick<PersonBody, 'table' | 'party'>): string {
  return [table && `${t`Table`}: ${table}`, party].filter(Boolean).join(' · ')
}

export function describeSeat({
  notes,
  party,
  table,
}: Pick<PersonBody, 'table' | 'party' | 'notes'>): JSX.Element | false {
  const lines = [table && `${t`Table`}: ${table}`, party && `${t`Party`}: ${party}`, notes].filter(Boolean)
  return lines.length > 0 && <span class="office-lines">{lines.join('\n')}</span>
}

interface PeopleListProps {
  readonly list: People
  readonly isSearching: boolean
}

export function PeopleList({ list, isSearching }: PeopleListProps): JSX.Element {
  return (
    <Loaded from={list}>
      {({ people, next }) => (
        <>
          <Table
            rows={people}
            keyOf={({ id }) => id}
            empty={
              isSearching
                ? t`Nobody matches this search.`
                : tGuests`Nobody is here yet. Add a person, or import a guest list.`
            }
            loadMore={next === undefined ? undefined : list.loadMore}
            columns={[
              [t`Name`, ({ id, name }) => <PersonLink id={id}>{name}</PersonLink>, 'title'],
              [t`Contact`, ({ email, phone }) => (email || phone) && <Contact email={email} phone={phone} />],
              [t`Table and notes`, describeSeat],
              [t`E-mail`, describeMail, 'wide'],
              [
                t`Status`,
                (person) => person.blocked && <StatusMark person={person} paddle={undefined} />,
                'figure',
              ],
            ]}
          />
          <p class="hint" role="status">
            {people.length > 0 &&
              (next === undefined
                ? t`People found: ${people.length}`
                : t`People found: more than ${people.length}`)}
          </p>
        </>
      )}
    </Loaded>
  )
}
