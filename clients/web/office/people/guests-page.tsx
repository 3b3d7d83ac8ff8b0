/** A sale's guests: one row for each, which opens that person's page. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { ListedPerson, PeopleBody } from '../../../../protocol/office/guests.ts'
import type { PaddleBody, PaddlesBody, SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { describeSavedCard } from '../../invoices/words.ts'
import { DebtWarning } from '../../staff/debt-warning.tsx'
import { tGuests } from '../../staff/house-words.ts'
import { ListBar, ListFilter } from '../../staff/list-bar.tsx'
import { ListPanel } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { hasCheckIn } from '../door/has-check-in.ts'
import { GuestSettingsButton } from '../door/settings.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { LinkButton } from '../links/link-dialog.tsx'
import { decidePaddle, holderOf } from './paddle-actions.tsx'
import { describeMail, describeTable, readWantedText, StatusMark } from './people-list.tsx'
import { AddButton, DuplicatesButton, ListButtons, MailHint, useDialogs } from './person-actions.tsx'
import { SwapPaddlesButton } from './swap-paddles.tsx'

interface Guest extends PaddleBody {
  /** Absent for an integrator's account, and after an erasure. */
  readonly person: ListedPerson | undefined
}

interface Filter {
  readonly label: string
  /** It needs the ids of the sale's bidders, which not every job may read. */
  readonly needsBidders?: true
  readonly keeps: (guest: Guest, bidderIds: ReadonlySet<string>) => boolean
}

const isExpected = ({ person, status }: Guest): boolean =>
  (status === 'approved' || status === 'waiting') && !person?.isReplaced

/** By the name in the page's address. */
const filters = new Map<string, Filter>([
  ['', { label: t`All`, keeps: () => true }],
  ['waiting', { label: t`Pending`, keeps: ({ status }) => status === 'waiting' }],
  ['arrived', { label: t`Arrived`, keeps: (one) => isExpected(one) && one.person?.arrivedAt !== undefined }],
  [
    'awaited',
    {
      label: t`Not arrived`,
      keeps: (one) => isExpected(one) && one.person !== undefined && one.person.arrivedAt === undefined,
    },
  ],
  ['bidding', { label: t`Have bid`, needsBidders: true, keeps: (one, ids) => ids.has(one.bidderId) }],
  [
    'not-bidding',
    {
      label: t`Have not bid`,
      needsBidders: true,
      keeps: (one, ids) => isExpected(one) && !ids.has(one.bidderId),
    },
  ],
])

/** Waiting requests come first. */
async function loadGuests(http: HouseHttp, saleId: SaleId): Promise<Guest[]> {
  const [paddlePages, peoplePages] = await Promise.all([
    allPages<number, PaddlesBody>((query) => apiOf(http).listPaddles({ id: saleId, query })),
    allPages<string, PeopleBody>((query) => apiOf(http).listPeople({ query: { ...query, saleId } })),
  ])
  const people = new Map(peoplePages.flatMap((page) => page.people).map((person) => [person.id, person]))
  return paddlePages
    .flatMap(({ paddles }) => paddles)
    .map((paddle) => ({ ...paddle, person: people.get(paddle.bidderId) }))
    .sort((a, b) => Number(b.status === 'waiting') - Number(a.status === 'waiting'))
}

/** A paddle's number finds that paddle alone, although many telephone numbers contain it. */
function findGuests(guests: readonly Guest[], search: string): readonly Guest[] {
  const wanted = search.normalize('NFKC').trim()
  if (wanted === '') return guests
  const holders = guests.filter(({ paddle }) => String(paddle) === wanted)
  const matches = matchPerson(wanted)
  return holders.length > 0
    ? holders
    : guests.filter((guest) => matches({ ...guest, name: `${holderOf(guest)} ${guest.person?.party ?? ''}` }))
}

interface GuestsPageProps {
  readonly saleId: SaleId
  /** The name of the filter to start with. */
  readonly show: string | undefined
}

export function GuestsPage({ saleId, show }: GuestsPageProps): JSX.Element {
  const load = useLive((http) => http.sale(saleId), [saleId])
  return <Loaded from={load}>{(sale) => <Guests sale={sale} show={show} />}</Loaded>
}

interface GuestsProps extends Pick<GuestsPageProps, 'show'> {
  readonly sale: SaleBody
}

function Guests({ sale, show = '' }: GuestsProps): JSX.Element {
  const may = useMay()
  const mayAdmit = may('paddles.admit')
  const list = useLive((http) => loadGuests(http, sale.id))
  const dialogs = useDialogs({ sales: [sale], sale })

  const seesBids = !sale.draft && (may('money.read') || may('desk.read'))
  const options = [...filters]
    .filter(([name]) => hasCheckIn(sale) || !['arrived', 'awaited'].includes(name))
    .filter(([, { needsBidders }]) => seesBids || !needsBidders)
    .map(([name, { label }]) => [name, label] as const)
  const search = useSignal(readWantedText())
  const shown = useSignal(options.some(([name]) => name === show) ? show : '')
  const filter = filters.get(shown.value) as Filter
  const Rows = filter.needsBidders ? BidderRows : GuestRows

  const more = (
    <>
      {mayAdmit && <LinkButton saleId={sale.id} />}
      {mayAdmit && <SwapPaddlesButton sale={sale} />}
      <DuplicatesButton dialogs={dialogs} />
      {may('sale.edit') && <GuestSettingsButton sale={sale} />}
    </>
  )
  return (
    <SaleFrame
      saleId={sale.id}
      sale={sale}
      current="guests"
      actions={mayAdmit && <AddButton dialogs={dialogs} />}
      beside={mayAdmit && <ListButtons dialogs={dialogs} />}
      more={more}
    >
      <ListPanel title={tGuests`Guests`}>
        <ListBar label={t`Search`} placeholder={t`Name or paddle`} search={search}>
          <ListFilter label={t`Show`} value={shown} options={options} />
        </ListBar>
        <Loaded from={list}>
          {(guests) => <Rows sale={sale} guests={guests} filter={filter} search={search.value} />}
        </Loaded>
      </ListPanel>
      {mayAdmit && <MailHint {...dialogs} />}
      {dialogs.shown}
    </SaleFrame>
  )
}

interface RowsProps {
  readonly sale: SaleBody
  readonly guests: readonly Guest[]
  readonly filter: Filter
  readonly search: string
}

/** Uses the bidders that the sale's figures count, so that the list and the figure agree. */
function BidderRows(props: RowsProps): JSX.Element {
  const { id } = props.sale
  const load = useLive((http) => apiOf(http).showSaleFigures({ id, query: { with: 'bidderIds' } }), [id])
  return <Loaded from={load}>{({ bidderIds = [] }) => <GuestRows {...props} bidderIds={bidderIds} />}</Loaded>
}

function GuestRows(props: RowsProps & { readonly bidderIds?: readonly string[] }): JSX.Element {
  const { sale, guests, filter, search } = props
  const app = useApp()
  const bidderIds = new Set(props.bidderIds)
  const emptyText = useMay()('paddles.admit')
    ? tGuests`Nobody is here yet. Add a person, or import a guest list.`
    : t`Bidders appear here when they ask for a paddle.`
  const found = findGuests(guests, search).filter((guest) => filter.keeps(guest, bidderIds))

  const showName = (guest: Guest): JSX.Element => (
    <PersonLink id={guest.bidderId} saleId={sale.id}>
      {holderOf(guest)}
    </PersonLink>
  )
  const offerApproval = (guest: Guest): JSX.Element | false =>
    guest.status === 'waiting' &&
    !guest.person?.blocked && (
      <RowButton
        label={t`Approve`}
        about={holderOf(guest)}
        onPress={() => decidePaddle(app, sale, guest, 'approved')}
      />
    )
  const showContact = ({ email, person, phone }: Guest): JSX.Element | undefined =>
    email || phone ? (
      <>
        <span class="office-contact">{email ?? phone}</span>
        {person && describeMail(person) && <p class="hint guest-mail">{describeMail(person)}</p>}
        {person?.matchingConsignor && (
          <p class="office-warning">{t`Same e-mail address as the consignor ${person.matchingConsignor}`}</p>
        )}
      </>
    ) : undefined

  return (
    <>
      <Table
        rows={found}
        keyOf={({ bidderId }) => bidderId}
        empty={guests.length > 0 ? t`Nobody matches this search.` : emptyText}
        columns={[
          [t`Paddle`, ({ paddle }) => paddle, 'lead'],
          [t`Name`, showName, 'title'],
          [t`Table`, ({ person }) => person && describeTable(person)],
          [t`Contact`, showContact],
          [
            t`Debts`,
            ({ bidderId, otherDebts }) =>
              otherDebts && <DebtWarning personId={bidderId} debts={otherDebts} />,
            'wide',
          ],
          [t`Saved card`, ({ card }) => card && describeSavedCard(card), 'wide'],
          [
            t`Bidding limit`,
            ({ limit }) => limit !== undefined && money(limit, sale.currency),
            'wide',
            'end',
          ],
          [t`Status`, (guest) => <StatusMark person={guest.person} paddle={guest} />, 'figure'],
          [t`Actions`, offerApproval, 'acts'],
        ]}
      />
      <p class="hint" role="status">
        {found.length > 0 && t`People found: ${found.length}`}
      </p>
    </>
  )
}
