/** The searchable list of people, with the actions on each. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { PeopleBody, PersonBody } from '../../../../protocol/guests.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Load, Loaded, useLoad } from '../../base/ui/load.tsx'
import { AccountLink } from '../../staff/debt-warning.tsx'
import { Contact, Name } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { paddleStatusWords } from '../paddle-changes.ts'

const typingPauseMs = 200
const pageSize = 100

export interface People extends Load<PeopleBody> {
  loadMore(): void
}

/** A link may fill in a page's search, as `?q=TEXT` after its address. */
export const readWantedText = (): string => new URLSearchParams(location.hash.split('?')[1]).get('q') ?? ''

/** The search as it was when the reader last paused in typing. */
export function useSettled(search: string): string {
  const words = useSignal('')
  useEffect(() => {
    const timer = setTimeout(() => {
      words.value = search.trim()
    }, typingPauseMs)
    return () => clearTimeout(timer)
  }, [search])
  return words.value
}

export function usePeople(search: string, sale: SaleBody | undefined): People {
  const { http } = useApp()
  const words = useSettled(search)
  const wanted = useSignal(pageSize)
  const list = useLoad(async () => {
    const query = {
      limit: pageSize,
      ...(words !== '' && { q: words }),
      ...(sale && { saleId: sale.id }),
    }
    let page = await http.people(query)
    const people = [...page.people]
    // A page of search results may be short or empty and still have a successor.
    while (page.next !== undefined && people.length < wanted.value) {
      page = await http.people({ ...query, after: page.next })
      people.push(...page.people)
    }
    return { ...page, people }
  }, [words, sale?.id, wanted.value])
  return {
    ...list,
    loadMore() {
      wanted.value += pageSize
    },
  }
}

export function describeStatus({
  bouncedAt,
  invitedAt,
  blocked,
  paddleStatus,
  emailStatus,
}: PersonBody): JSX.Element | false {
  const notes = [
    blocked ? t`Blocked` : paddleStatus !== undefined && paddleStatusWords[paddleStatus],
    emailStatus === 'unverified' && t`E-mail not confirmed`,
    bouncedAt === undefined
      ? invitedAt !== undefined && t`Invited by e-mail`
      : t`E-mail bounced: check the address`,
  ].filter(Boolean)
  return notes.length > 0 && <span class="office-lines">{notes.join('\n')}</span>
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
  readonly actions: (person: PersonBody) => JSX.Element
}

export function PeopleList({ list, isSearching, actions }: PeopleListProps): JSX.Element {
  return (
    <Loaded from={list}>
      {({ people, next }) => (
        <>
          <p class="hint" role="status">
            {people.length > 0 &&
              (next === undefined
                ? t`People found: ${people.length}`
                : t`People found: more than ${people.length}`)}
          </p>
          <Table
            rows={people}
            keyOf={({ id }) => id}
            empty={
              isSearching
                ? t`Nobody matches this search.`
                : t`Nobody is here yet. Add a person, or import a guest list.`
            }
            loadMore={next === undefined ? undefined : list.loadMore}
            columns={[
              [
                t`Name`,
                ({ id, name }) => (
                  <AccountLink personId={id}>
                    <Name name={name} />
                  </AccountLink>
                ),
              ],
              [t`Contact`, ({ email, phone }) => <Contact email={email} phone={phone} />],
              people.some(describeSeat) && [t`Table and notes`, describeSeat],
              [t`Status`, describeStatus],
              [t`Actions`, actions, 'end'],
            ]}
          />
        </>
      )}
    </Loaded>
  )
}
