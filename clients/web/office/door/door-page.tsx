/** Check-in: one search, a tap on the guest, and a tap on "Check in". Every volunteer's list follows the others' work. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { DoorBody, DoorGuestBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSettled } from '../../base/ui/use-settled.ts'
import { tGuests } from '../../staff/house-words.ts'
import { ListBar, ListFilter } from '../../staff/list-bar.tsx'
import { ListPanel, Name } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { AddPersonDialog } from '../people/add-person.tsx'
import { describeTable, StatusMark } from '../people/people-list.tsx'
import { GuestDialog, Substitution } from './guest-dialog.tsx'
import { describeArrivals, WaitingList } from './summary.tsx'

export function DoorPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const load = useLive((http) => http.sale(saleId), [saleId])
  return <Loaded from={load}>{(sale) => <Door sale={sale} />}</Loaded>
}

function Door({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const root = useRef<HTMLDivElement>(null)
  const search = useSignal('')
  const filter = useSignal<'all' | 'awaited'>('all')
  const shown = useSignal<DoorGuestBody | 'walk-in' | undefined>(undefined)
  const newPaddle = useSignal<number | undefined>(undefined)
  const q = useSettled(search.value)
  const load = useLive(
    (http) =>
      apiOf(http).showDoor({
        id: sale.id,
        query: { q, ...(filter.value === 'awaited' && { show: 'awaited' }) },
      }),
    [sale.id, q, filter.value],
  )
  // The last search stays for the rest of the party, and typing replaces it.
  useEffect(() => {
    const field = shown.value === undefined ? root.current?.querySelector('input') : undefined
    field?.focus()
    field?.select()
  }, [shown.value])
  function show(next?: typeof shown.value, paddle?: number): void {
    newPaddle.value = paddle
    shown.value = next
  }

  const walkIn = (
    <button
      type="button"
      class="button button-primary"
      onClick={() => show('walk-in')}
    >{t`Add a person`}</button>
  )
  return (
    <SaleFrame saleId={sale.id} sale={sale} current="door" actions={walkIn}>
      <ListPanel title={t`Check-in`}>
        <div ref={root}>
          <ListBar label={tGuests`Find a guest`} placeholder={t`Name or number`} search={search}>
            <ListFilter
              label={t`Show`}
              value={filter}
              options={[
                ['all', t`All`],
                ['awaited', t`Not arrived`],
              ]}
            />
          </ListBar>
        </div>
        <Loaded from={load}>{(door) => <Guests door={door} onChoose={(guest) => show(guest)} />}</Loaded>
      </ListPanel>
      {load.data && <WaitingList sale={sale} door={load.data} />}
      {shown.value === 'walk-in' ? (
        <AddPersonDialog
          sales={[sale]}
          sale={sale}
          onAdded={(person) => show(person)}
          onChosen={(person, paddle) => show(person, paddle)}
          onClose={() => show()}
        />
      ) : (
        shown.value && (
          <GuestDialog sale={sale} guest={shown.value} newPaddle={newPaddle.value} onClose={() => show()} />
        )
      )}
    </SaleFrame>
  )
}

interface GuestsProps {
  readonly door: DoorBody
  readonly onChoose: (guest: DoorGuestBody) => void
}

function Guests({ door, onChoose }: GuestsProps): JSX.Element {
  return (
    <>
      <p class="hint" role="status">
        {describeArrivals(door)}
      </p>
      <Table
        rows={door.guests}
        keyOf={({ id }) => id}
        empty={
          door.expected > 0
            ? t`Nobody matches this search.`
            : tGuests`Nobody is here yet. Add a person, or import a guest list.`
        }
        onOpen={onChoose}
        columns={[
          [t`Paddle`, ({ paddle }) => paddle, 'lead'],
          [t`Name`, ({ name }) => <Name name={name} />, 'title'],
          [t`Notes`, (guest) => (guest.insteadOf ?? guest.replacedBy) && <Substitution guest={guest} />],
          [t`Table`, describeTable],
          [
            t`Status`,
            (guest) => <StatusMark person={guest} paddle={{ status: guest.paddleStatus ?? 'approved' }} />,
            'figure',
          ],
        ]}
      />
      {door.hasMore && <p class="hint">{t`There are more people. Search by paddle number or full name.`}</p>}
    </>
  )
}
