/** Check-in: one search, a tap on the guest, and a tap on "Check in". Every volunteer's list follows the others' work. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { DoorGuestBody } from '../../../../protocol/door.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Checkbox, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { useReloaded } from '../../base/ui/use-pushed.ts'
import { Name } from '../../staff/parts.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { paddleStatusWords } from '../paddle-changes.ts'
import { AddPersonDialog } from '../people/add-person.tsx'
import { describeSeat, useSettled } from '../people/people-list.tsx'
import { GuestDialog, Substitution } from './guest-dialog.tsx'
import { describeArrivals, WaitingList } from './summary.tsx'

export function DoorPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const { http } = useApp()
  const load = useLoad(() => http.sale(saleId))
  return (
    <Loaded from={load}>
      {(sale) => (
        <SaleFrame saleId={saleId} sale={sale} current="door">
          <Door sale={sale} />
        </SaleFrame>
      )}
    </Loaded>
  )
}

function Door({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const { http } = useApp()
  const root = useRef<HTMLElement>(null)
  const search = useSignal('')
  const hidesArrived = useSignal(false)
  const shown = useSignal<DoorGuestBody | 'walk-in' | undefined>(undefined)
  const q = useSettled(search.value)
  const read = () =>
    apiOf(http).showDoor({ id: sale.id, query: { q, ...(hidesArrived.value && { show: 'awaited' }) } })
  const load = useReloaded('office', sale.id, read, [q, hidesArrived.value])
  // The last search stays for the rest of the party, and typing replaces it.
  useEffect(() => {
    const field = shown.value === undefined ? root.current?.querySelector('input') : undefined
    field?.focus()
    field?.select()
  }, [shown.value])
  function show(next?: typeof shown.value): void {
    shown.value = next
    if (next === undefined) void load.reload()
  }
  return (
    <>
      <section
        class="panel form stack door-search"
        aria-label={t`Check-in`}
        ref={root}
        onInput={() => root.current?.scrollIntoView()}
      >
        <TextField
          label={t`Find a guest`}
          name="guest"
          type="search"
          value={search}
          maxLength={searchLengthMax}
          hint={t`A few letters of a name or party, or a paddle or table number.`}
        />
        <div class="door-bar">
          <Checkbox label={t`Hide arrivals`} checked={hidesArrived} />
          <button type="button" class="button" onClick={() => show('walk-in')}>{t`Add a person`}</button>
        </div>
        <Loaded from={load}>
          {(door) => (
            <>
              <p role="status">{describeArrivals(door)}</p>
              <ul class="door-guests">
                {door.guests.map((guest) => (
                  <GuestRow key={guest.id} guest={guest} onChoose={() => show(guest)} />
                ))}
              </ul>
              {door.guests.length === 0 && <p class="hint">{t`Nobody matches this search.`}</p>}
              {door.hasMore && (
                <p class="hint">{t`There are more people. Search by paddle number or full name.`}</p>
              )}
            </>
          )}
        </Loaded>
      </section>
      {load.data && <WaitingList sale={sale} door={load.data} reload={load.reload} />}
      {shown.value === 'walk-in' ? (
        <AddPersonDialog
          sales={[sale]}
          sale={sale}
          onAdded={show}
          onChosen={(person, paddle) => show({ ...person, ...(paddle && { paddle }) })}
          onClose={() => show()}
        />
      ) : (
        shown.value && <GuestDialog sale={sale} guest={shown.value} onClose={() => show()} />
      )}
    </>
  )
}

function GuestRow({
  guest,
  onChoose,
}: {
  readonly guest: DoorGuestBody
  readonly onChoose: () => void
}): JSX.Element {
  const { arrivedAt, name, notes: _, paddle = '', paddleStatus = 'approved', ...seat } = guest
  return (
    <li>
      <button type="button" class="button" onClick={onChoose}>
        <span>
          <Name name={name} />
          <span class="hint">{describeSeat(seat)}</span>
          <Substitution guest={guest} />
        </span>
        <span>
          {t`Paddle ${paddle}`}
          {paddleStatus !== 'approved' && <span class="hint">{paddleStatusWords[paddleStatus]}</span>}
          {arrivedAt !== undefined && <span class="door-arrived">{t`Arrived`}</span>}
        </span>
      </button>
    </li>
  )
}
