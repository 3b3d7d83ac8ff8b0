/** Swaps the paddles of two guests who were handed each other's. Source: docs/internals/spec.md GUEST9. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SwapBody, SwapEntry } from '../../../../protocol/office/billing/links.ts'
import type { PreviewBody } from '../../../../protocol/office/billing/previews.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { InputError } from '../../base/errors.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { findCode } from '../../invoices/giving-words.ts'
import { ActPreview, nameInPreview } from '../../staff/act-preview.tsx'
import { tGuests } from '../../staff/house-words.ts'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { readPaddle } from './fields.tsx'

interface SwapProps {
  readonly sale: SaleBody
  readonly onDone: () => unknown
}

interface Preview extends SwapBody {
  readonly paddle: number
  readonly withPaddle: number
  readonly names: readonly [string, string]
}

const refusals: Readonly<Record<string, string>> = {
  not_the_seller: t`Staff have entered bids or pledges under these numbers. Ask a manager of the sale to swap them.`,
  over_limit: t`One of the bidders would go over their limit. Raise it first.`,
  state_changed: t`Something has changed since this list was made, or a bid can no longer move. Go back and look again.`,
}

function explain(error: unknown): never {
  const refusal = refusals[findCode(error) ?? '']
  throw refusal === undefined ? error : new InputError(refusal)
}

export function SwapPaddlesButton({ sale }: Pick<SwapProps, 'sale'>): JSX.Element {
  const isOpen = useSignal(false)
  const show = (open: boolean) => async (): Promise<void> => {
    isOpen.value = open
  }
  return (
    <>
      <ActionButton label={t`Swap two paddles`} onPress={show(true)} />
      {isOpen.value && (
        <Dialog title={t`Swap two paddles`} onClose={show(false)}>
          <SwapPaddles sale={sale} onDone={show(false)} />
        </Dialog>
      )}
    </>
  )
}

/** Asks for two numbers, of which `first` is filled in, and then shows what can move. */
export function SwapPaddles({
  first,
  onDone,
  sale,
}: SwapProps & { readonly first?: number | undefined }): JSX.Element {
  const { http } = useApp()
  const typed = { paddle: useSignal(String(first ?? '')), withPaddle: useSignal('') }
  const preview = useSignal<Preview | undefined>(undefined)
  async function findGuest(field: keyof typeof typed): Promise<readonly [number, string]> {
    const number = readPaddle(typed[field], field)
    const page =
      number === undefined
        ? undefined
        : await apiOf(http).listPaddles({ id: sale.id, query: { after: number - 1, limit: 1 } })
    const holder = page?.paddles.find(({ paddle }) => paddle === number)
    if (holder === undefined) throw new FieldError(field, t`Enter the number of a paddle in this sale.`)
    return [holder.paddle, holder.name ?? holder.bidderId]
  }
  async function look(): Promise<void> {
    const [paddle, name] = await findGuest('paddle')
    const [withPaddle, withName] = await findGuest('withPaddle')
    if (paddle === withPaddle) throw new FieldError('withPaddle', t`Enter two different numbers.`)
    const body = { paddle, withPaddle, dryRun: true }
    const found = await apiOf(http).swapPaddles({ id: sale.id, body }).catch(explain)
    preview.value = { ...found, paddle, withPaddle, names: [name, withName] }
  }
  async function goBack(): Promise<void> {
    preview.value = undefined
  }
  if (preview.value !== undefined)
    return <SwapChoice sale={sale} preview={preview.value} onBack={goBack} onDone={onDone} />
  return (
    <Form submit={t`Continue`} onSubmit={look}>
      <p>{tGuests`For two guests who were handed each other’s paddles. Each keeps the paddle in their hand.`}</p>
      <div class="field-pair">
        <TextField label={t`One paddle`} name="paddle" value={typed.paddle} inputMode="numeric" />
        <TextField
          label={t`The other paddle`}
          name="withPaddle"
          value={typed.withPaddle}
          inputMode="numeric"
        />
      </div>
    </Form>
  )
}

function SwapChoice({
  onBack,
  onDone,
  preview: { entries, names, paddle, withPaddle },
  sale,
}: SwapProps & { readonly preview: Preview; readonly onBack: () => Promise<void> }): JSX.Element {
  const app = useApp()
  const sendOnce = useSendOnce()
  const move = useSignal<readonly string[]>(
    entries.filter(({ isSinceArrival, obstacle }) => isSinceArrival && !obstacle).map(({ id }) => id),
  )
  const effect = useSnapshot(
    () =>
      apiOf(app.http).swapPaddles({
        id: sale.id,
        body: { paddle, withPaddle, move: [...move.value], dryRun: true },
      }),
    [move.value],
  )
  async function swap(): Promise<void> {
    const body = { paddle, withPaddle, move: [...move.value] }
    await sendOnce(body, (idempotencyKey) =>
      apiOf(app.http).swapPaddles({ id: sale.id, body, idempotencyKey }).catch(explain),
    )
    app.say(t`${names[0]} now has paddle ${withPaddle}, and ${names[1]} has paddle ${paddle}.`, 'good')
    await onDone()
  }
  const listEntries = (number: number, from: string, to: string): JSX.Element | false => {
    const own = entries.filter((entry) => entry.paddle === number)
    return (
      own.length > 0 && (
        <fieldset class="stack">
          <legend>{t`Entered for paddle ${number}. Move from ${from} to ${to}:`}</legend>
          {own.map((entry) => (
            <EntryChoice key={entry.id} entry={entry} currency={sale.currency} move={move} />
          ))}
        </fieldset>
      )
    )
  }
  return (
    <Form
      submit={t`Swap the paddles`}
      onSubmit={swap}
      buttons={<ActionButton label={t`Go back`} onPress={onBack} />}
    >
      <p role="status">
        <strong>{t`${names[0]} gets paddle ${withPaddle}, and ${names[1]} gets paddle ${paddle}.`}</strong>
      </p>
      {listEntries(paddle, names[0], names[1])}
      {listEntries(withPaddle, names[1], names[0])}
      <Loaded from={effect}>
        {({ preview }) => preview && <SwapEffect preview={preview} currency={sale.currency} />}
      </Loaded>
      <p class="hint">{t`What each did on their own phone stays theirs, and so do written bids and saved cards. To undo this, swap the paddles again.`}</p>
    </Form>
  )
}

/** The entries that move are ticked above, so they are repeated only if there is more to say about them. */
function SwapEffect({
  currency,
  preview,
}: {
  readonly preview: PreviewBody
  readonly currency: string
}): JSX.Element {
  const items = preview.items.filter(
    ({ effect, isCollected, newAmount }) => effect === 'stays' || isCollected || newAmount !== undefined,
  )
  return (
    <>
      <ActPreview preview={{ ...preview, items }} />
      {preview.people.map(
        ({ bidderId, charged = 0, paid = 0 }) =>
          charged + paid > 0 && (
            <p
              key={bidderId}
            >{t`Afterwards, ${nameInPreview(preview, bidderId)} is charged ${money(charged, currency)} and has paid ${money(paid, currency)}.`}</p>
          ),
      )}
      {items.some(({ kind }) => kind === 'payment') && (
        <p class="hint">{tGuests`If the other guest made a payment, move it to them at Checkout afterwards. Otherwise, refund there what was paid too much.`}</p>
      )}
    </>
  )
}

const obstacles = {
  paid: t`It stays, because its invoice has a payment or a collected lot.`,
  running: t`It cannot move while the lot is on stage or paused. Swap after the hammer instead.`,
}

function describeEntry({ amount, kind, lot = '', title }: SwapEntry, currency: string): string {
  const what = {
    pledge: title,
    purchase: t`Won lot ${lot}: ${title}`,
    bid: t`Leading bid on lot ${lot}: ${title}`,
  }
  return `${what[kind]} · ${money(amount, currency)}`
}

function EntryChoice({
  currency,
  entry,
  move,
}: {
  readonly entry: SwapEntry
  readonly currency: string
  readonly move: Signal<readonly string[]>
}): JSX.Element {
  const checked = {
    get value(): boolean {
      return move.value.includes(entry.id)
    },
    set value(moves: boolean) {
      move.value = moves ? [...move.value, entry.id] : move.value.filter((id) => id !== entry.id)
    },
  }
  return (
    <Checkbox
      label={describeEntry(entry, currency)}
      checked={checked}
      whyDisabled={entry.obstacle && obstacles[entry.obstacle]}
    />
  )
}
