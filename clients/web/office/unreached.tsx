/** Shows staff whom alerts and mailings do not reach, and why. Source: docs/internals/spec.md REACH3. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type {
  MailingKind,
  MailObstacle,
  UnreachedBody,
  UnreachedPerson,
} from '../../../protocol/office/reach.ts'
import { apiOf } from '../../core/api/index.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'
import { tGuests } from '../staff/house-words.ts'
import { PersonLink } from '../staff/person-link.tsx'
import { describeTexts } from './text-words.ts'
import './unreached.css'

const peopleShown = 5

const obstacleWords: Readonly<Record<MailObstacle, string>> = {
  no_mail: t`Has turned on no alerts`,
  no_address: t`Has no e-mail address`,
  unverified: t`Has not confirmed their address`,
  unsubscribed: t`Has unsubscribed`,
  bounced: t`E-mail bounced: check the address`,
  removed: t`Has erased their account`,
  practice: t`Gets no practice e-mail`,
}

const headings = {
  INVITATION: (count: number) => tGuests`Guests whom the invitation does not reach: ${count}`,
  ANNOUNCEMENT: (count: number) => tGuests`Guests whom this e-mail does not reach: ${count}`,
  INVOICE: (count: number) => t`Buyers whose invoices cannot be e-mailed: ${count}`,
  RECEIPT: (count: number) => t`Buyers whose receipts cannot be e-mailed: ${count}`,
}

export const useUnreached = (id: string, kind: MailingKind): UnreachedBody | undefined =>
  useLive((http) => apiOf(http).listUnreached({ id, query: { kind } }), [id, kind]).data

interface ListProps {
  readonly saleId: string | undefined
  readonly people: readonly UnreachedPerson[]
}

function describePerson({ hasWon, leads = [], paddle, table }: UnreachedPerson): string {
  const facts = [
    leads.length === 1 && t`Leads lot ${leads.join()}`,
    leads.length > 1 && t`Leads lots ${leads.join(', ')}`,
    hasWon && t`Has won`,
    paddle !== undefined && t`Paddle ${paddle}`,
    table && t`Table ${table}`,
  ]
  return facts.filter(Boolean).join(' · ')
}

export function UnreachedList({ people, saleId }: ListProps): JSX.Element {
  const showsAll = useSignal(false)
  const shown = showsAll.value ? people : people.slice(0, peopleShown)
  return (
    <>
      <ul class="unreached">
        {shown.map((person) => (
          <li key={person.bidderId}>
            <PersonLink id={person.bidderId} saleId={saleId}>
              {person.name ?? person.bidderId}
            </PersonLink>
            {person.phone && <a href={`tel:${person.phone.replace(/[^\d+]/g, '')}`}>{person.phone}</a>}
            <p>{describePerson(person)}</p>
            {person.obstacle && <p class="hint">{obstacleWords[person.obstacle]}</p>}
            {person.texts && person.texts !== 'on' && <p class="hint">{describeTexts(person)}</p>}
          </li>
        ))}
      </ul>
      {shown.length < people.length && (
        <button
          type="button"
          class="button"
          onClick={() => {
            showsAll.value = true
          }}
        >{t`Show ${people.length - shown.length} more`}</button>
      )}
    </>
  )
}

/** Stands beside a mailing's button, before and after it is sent. */
export function Unreached({
  except = [],
  kind,
  saleId,
}: {
  /** People whom the form's present choices will reach after all. */
  readonly except?: readonly string[]
  readonly kind: keyof typeof headings
  readonly saleId: string
}): JSX.Element | null {
  const people =
    useUnreached(saleId, kind)?.unreached.filter(({ bidderId }) => !except.includes(bidderId)) ?? []
  if (people.length === 0) return null
  return (
    <div class="stack">
      <p class="office-warning">{headings[kind](people.length)}</p>
      <UnreachedList people={people} saleId={saleId} />
    </div>
  )
}

export function UnreachedBidders({ saleId }: { readonly saleId: string }): JSX.Element | null {
  const { total = 0, unreached = [] } = useUnreached(saleId, 'OUTBID') ?? {}
  if (total === 0) return null
  const leaders = unreached.filter(({ leads }) => leads?.length).length
  return (
    <div class="stack">
      {unreached.length === 0 ? (
        <p>{t`Every bidder gets alerts.`}</p>
      ) : (
        <>
          <p>{t`Bidders who get no alerts: ${unreached.length} of ${total}. Leaders among them: ${leaders}.`}</p>
          <UnreachedList people={unreached} saleId={saleId} />
        </>
      )}
    </div>
  )
}
