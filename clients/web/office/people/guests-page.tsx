/** A sale's guests: one row for each, with the paddle, the contact details, the seat and the card. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PeopleBody } from '../../../../protocol/guests.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import type { PaddlesBody, SaleBody } from '../../../../protocol/sale-answers.ts'
import { matchPerson } from '../../../../protocol/search.ts'
import { allPages } from '../../base/all-pages.ts'
import type { App } from '../../base/app.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { describeSavedCard } from '../../invoices/words.ts'
import { AccountLink, DebtWarning } from '../../staff/debt-warning.tsx'
import { Contact, Name, Panel } from '../../staff/parts.tsx'
import { Permitted, useMay } from '../../staff/permissions.tsx'
import { Kept } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { useIsFeatureOn } from '../../staff/upgrade-notice.tsx'
import { useAreCardsOn } from '../cards/state.ts'
import { GuestSettings } from '../door/settings.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { LinkButton } from '../links/link-dialog.tsx'
import { paddleStatusWords } from '../paddle-changes.ts'
import { type Guest, GuestActions, holderOf } from './paddle-actions.tsx'
import { describeSeat, describeStatus, readWantedText } from './people-list.tsx'
import { AddButtons, type Dialogs, DuplicatesButton, MailHint, useDialogs } from './person-actions.tsx'
import { SwapPaddlesButton } from './swap-paddles.tsx'

/** Waiting requests come first. */
async function loadGuests({ http }: App, saleId: SaleId, hasPeople: boolean): Promise<Guest[]> {
  const [paddlePages, peoplePages] = await Promise.all([
    allPages<number, PaddlesBody>((query) => http.paddles(saleId, query)),
    hasPeople ? allPages<string, PeopleBody>((query) => http.people({ ...query, saleId })) : [],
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

export function GuestsPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const { http } = useApp()
  const load = useLoad(() => http.sale(saleId))
  return <Loaded from={load}>{(sale) => <Guests sale={sale} reloadSale={load.reload} />}</Loaded>
}

function Guests({ sale, reloadSale }: { readonly sale: SaleBody; reloadSale(): Promise<void> }): JSX.Element {
  const app = useApp()
  const hasPeople = useIsFeatureOn('people')
  const hasGuestTerms = useIsFeatureOn('one_account')
  const search = useSignal(readWantedText())
  const list = useLoad(() => loadGuests(app, sale.id, hasPeople), [hasPeople])
  const dialogs = useDialogs({ sales: [sale], sale }, list.reload)
  return (
    <SaleFrame
      saleId={sale.id}
      sale={sale}
      current="guests"
      actions={hasPeople && <AddButtons dialogs={dialogs} />}
    >
      <MailHint {...dialogs} />
      <Panel title={t`Guests`}>
        <TextField
          label={t`Search`}
          name="search"
          type="search"
          value={search}
          maxLength={searchLengthMax}
          hint={t`By name, e-mail, phone or paddle number.`}
        />
        <div class="actions">
          <LinkButton saleId={sale.id} onClosed={list.reload} />
          <SwapPaddlesButton sale={sale} onChanged={list.reload} />
          {hasGuestTerms && <DuplicatesButton dialogs={dialogs} />}
          <ActionButton label={t`Refresh`} onPress={list.reload} />
        </div>
        <Kept from={list}>
          {(guests) => <GuestTable sale={sale} guests={guests} search={search.value} dialogs={dialogs} />}
        </Kept>
      </Panel>
      <Permitted to="sale.edit">
        {hasGuestTerms && <GuestSettings sale={sale} onSaved={reloadSale} />}
      </Permitted>
      {dialogs.shown}
    </SaleFrame>
  )
}

interface GuestTableProps {
  readonly sale: SaleBody
  readonly guests: readonly Guest[]
  readonly search: string
  readonly dialogs: Dialogs
}

/** A column appears once some guest has something in it. */
function GuestTable({ sale, guests, search, dialogs }: GuestTableProps): JSX.Element {
  const may = useMay()
  const hasCards = useAreCardsOn()
  const { currency } = sale
  const found = findGuests(guests, search)
  const seatOf = ({ person }: Guest) => person && describeSeat(person)
  return (
    <>
      <p class="hint" role="status">
        {found.length > 0 && t`People found: ${found.length}`}
      </p>
      <Table
        rows={found}
        keyOf={({ bidderId }) => bidderId}
        empty={
          guests.length > 0
            ? t`Nobody matches this search.`
            : t`Nobody is here yet. Add a person, or import a guest list.`
        }
        columns={[
          [t`Paddle`, ({ paddle }) => paddle],
          [t`Name`, (guest) => <GuestName guest={guest} />],
          guests.some(seatOf) && [t`Table and notes`, seatOf],
          [
            t`Status`,
            ({ isErased, person, status }) =>
              isErased ? t`Cannot bid` : person ? describeStatus(person) : paddleStatusWords[status],
          ],
          guests.some(({ otherDebts }) => otherDebts) && [
            t`Debts`,
            ({ bidderId, otherDebts }) => <DebtWarning personId={bidderId} debts={otherDebts} />,
          ],
          hasCards && [t`Saved card`, ({ card }) => (card ? describeSavedCard(card) : t`No card`)],
          guests.some(({ limit }) => limit !== undefined) && [
            t`Bidding limit`,
            ({ limit }) => limit !== undefined && money(limit, currency),
            'end',
          ],
          (may('money.read') || may('desk.read')) &&
            !sale.draft && [
              t`Committed at current prices`,
              ({ exposure, linkedTo }) => !linkedTo && money(exposure, currency),
              'end',
            ],
          [t`Actions`, (guest) => <GuestActions sale={sale} guest={guest} dialogs={dialogs} />, 'end'],
        ]}
      />
    </>
  )
}

function GuestName({ guest }: { readonly guest: Guest }): JSX.Element {
  const name = <Name name={holderOf(guest)} />
  return (
    <div>
      <div>{guest.person ? <AccountLink personId={guest.bidderId}>{name}</AccountLink> : name}</div>
      <Contact email={guest.email} phone={guest.phone} />
    </div>
  )
}
