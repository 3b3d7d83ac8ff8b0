/**
 * Lets a clerk enter raised paddles as fast as they are called: choose an amount once, then type each number and Enter.
 *
 * The form never waits for the server. Each entry gets a line that shows its result, and keeps its key for a retry.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { RequestId } from '../../../../protocol/ids.ts'
import type { GivingBody, PledgeMadeBody } from '../../../../protocol/office/billing/giving.ts'
import { findPlausibleAmount } from '../../../../protocol/sales/guest-terms.ts'
import { apiOf } from '../../../core/api/index.ts'
import { cancelPledge } from '../../../core/billing/giving.ts'
import { newId } from '../../../core/index.ts'
import { messageOf } from '../../base/errors.ts'
import { money, plainAmount, shortMoney } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, type Bound, Field, Form, TextField } from '../../base/ui/form.tsx'
import { readPaddleNumbers, readQuantity, readRequiredAmount } from '../../giving/typed.ts'
import { findCode } from '../../invoices/giving-words.ts'
import { useLeaveWarning } from '../../staff/edits.ts'
import { isOutcomeUnknown } from '../../staff/failures.ts'
import { Panel, SelectField } from '../../staff/parts.tsx'
import { PersonLink } from '../../staff/person-link.tsx'

type Wanted =
  | { readonly amount: number; readonly appealId?: string }
  | { readonly itemId: string; readonly quantity: number }

interface Entry {
  readonly id: string
  readonly key: RequestId
  readonly paddle: number
  readonly wanted: Wanted
  readonly summary: string
  readonly again?: true
  readonly made?: PledgeMadeBody
  readonly failure?: unknown
  readonly isUndone?: true
}

/** Entries that need attention stay, however many follow them. */
const entriesShown = 8

interface PledgeEntryProps {
  readonly saleId: string
  readonly giving: GivingBody
}

export function PledgeEntry({ saleId, giving }: PledgeEntryProps): JSX.Element {
  const { appeals, currency, items } = giving
  const amount = useSignal('')
  const target = useTarget(appeals, amount.value !== '')
  const quantity = useSignal('1')
  const confirm = useAmountCheck(giving)
  const paddleInput = useRef<HTMLInputElement>(null)
  const refocus = (): void => paddleInput.current?.focus()
  const { add, log } = useEntries(saleId, refocus)
  const appeal = appeals.find(({ id }) => id === target.value)
  const item = items.find(({ id }) => id === target.value)
  const levels = (appeal?.levels ?? []).map((level) => ({
    ...level,
    text: plainAmount(level.amount, currency),
  }))

  async function enter(): Promise<void> {
    const input = paddleInput.current as HTMLInputElement
    const wanted: Wanted = item
      ? { itemId: item.id, quantity: readQuantity('quantity', quantity.value) }
      : {
          amount: readRequiredAmount('amount', amount.value, currency),
          ...(appeal && { appealId: appeal.id }),
        }
    const summary =
      'itemId' in wanted ? `${wanted.quantity} × ${item?.title}` : money(wanted.amount, currency)
    const paddles = readPaddleNumbers('paddle', input.value)
    const question = confirm(wanted, paddles)
    if (question && !(await question)) return
    // A pledge for an appeal counts as choosing it, so that retyping the amount cannot move the run to another one.
    if (appeal) target.value = appeal.id
    for (const paddle of paddles) add({ paddle, wanted, summary })
    input.value = ''
    input.focus()
  }
  function stepLevel(event: KeyboardEvent): void {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
    if (step === undefined || levels.length === 0) return
    event.preventDefault()
    const next = levels[levels.findIndex(({ text }) => text === amount.value) + step]
    if (next !== undefined) amount.value = next.text
  }

  return (
    <Panel title={t`Enter pledges`}>
      <Form submit={t`Add pledge`} onSubmit={enter}>
        <div class="field-pair">
          <SelectField
            label={t`For`}
            name="target"
            value={target}
            options={[
              ['', t`Donation`],
              ...[...appeals, ...items].map(({ id, title }) => [id, title] as const),
            ]}
          />
          {item ? (
            <TextField label={t`Quantity`} name="quantity" value={quantity} inputMode="numeric" />
          ) : (
            <TextField label={t`Amount`} name="amount" value={amount} inputMode="decimal" />
          )}
          <Field
            label={t`Paddle number`}
            name="paddle"
            hint={
              levels.length > 0
                ? t`Press Enter after each number. ↑ and ↓ change the level.`
                : t`Press Enter after each number.`
            }
          >
            {(control) => (
              <input
                {...control}
                ref={paddleInput}
                inputMode="numeric"
                autocomplete="off"
                onKeyDown={stepLevel}
              />
            )}
          </Field>
        </div>
        <LevelButtons levels={levels} currency={currency} amount={amount} onChosen={refocus} />
      </Form>
      {log}
    </Panel>
  )
}

/**
 * The appeal or item that the pledges are for, or '' for a plain donation. It follows the latest open appeal until the clerk
 * chooses one or has an amount, so that it never changes in the middle of a run of pledges.
 */
function useTarget(appeals: GivingBody['appeals'], hasAmount: boolean): Bound<string> {
  const chosen = useSignal<string | undefined>(undefined)
  const suggested = useRef('')
  if (!hasAmount) suggested.current = appeals.findLast(({ open }) => open)?.id ?? ''
  return {
    get value(): string {
      return chosen.value ?? suggested.current
    },
    set value(id: string) {
      chosen.value = id
    },
  }
}

/** Asks once about a typed amount that may have too many zeros. Other entries get `undefined`, and do not wait. */
function useAmountCheck({
  appeals,
  currency,
}: GivingBody): (wanted: Wanted, paddles: readonly number[]) => Promise<boolean> | undefined {
  const app = useApp()
  const confirmed = useRef(0)
  const levels = appeals.flatMap((appeal) => appeal.levels.map(({ amount }) => amount))
  async function ask(amount: number, paddles: readonly number[]): Promise<boolean> {
    const person = paddles.map((paddle) => t`Paddle ${paddle}`).join(', ')
    const text = t`Is ${money(amount, currency)} right? It goes straight to the projector.`
    const isRight = await app.ask({ person, amount: money(amount, currency), text }, t`Add pledge`)
    if (isRight) confirmed.current = amount
    return isRight
  }
  return (wanted, paddles) =>
    'amount' in wanted &&
    wanted.amount > Math.max(findPlausibleAmount({ currency }), confirmed.current, ...levels)
      ? ask(wanted.amount, paddles)
      : undefined
}

interface LevelButtonsProps {
  readonly levels: readonly { readonly amount: number; readonly text: string }[]
  readonly currency: string
  readonly amount: Bound<string>
  readonly onChosen: () => void
}

function LevelButtons({ levels, currency, amount, onChosen }: LevelButtonsProps): JSX.Element | null {
  if (levels.length === 0) return null
  return (
    <div class="actions">
      {levels.map(({ amount: level, text }, at) => (
        <button
          key={at}
          type="button"
          class="button"
          aria-pressed={text === amount.value}
          onClick={() => {
            amount.value = text
            onChosen()
          }}
        >
          {shortMoney(level, currency)}
        </button>
      ))}
    </div>
  )
}

interface Entries {
  /** Sends an entry without waiting for its result. */
  add(entry: Pick<Entry, 'paddle' | 'wanted' | 'summary'>): void
  readonly log: JSX.Element
}

function useEntries(saleId: string, refocus: () => void): Entries {
  const { http } = useApp()
  const entries = useSignal<readonly Entry[]>([])
  // This list may be the only record of an unconfirmed pledge.
  useLeaveWarning(entries.value.some(({ failure }) => failure !== undefined && isOutcomeUnknown(failure)))
  function update(entry: Entry): void {
    entries.value = entries.value.map((one) => (one.id === entry.id ? entry : one))
  }
  async function send({ failure: _failure, made: _made, ...entry }: Entry): Promise<void> {
    const { again, key, paddle, wanted } = entry
    const giver = { paddle, ...(again && { again }) }
    update(entry)
    const sending =
      'itemId' in wanted
        ? apiOf(http).orderItem({ id: saleId, body: { ...wanted, ...giver }, idempotencyKey: key })
        : apiOf(http).donate({ id: saleId, body: { ...wanted, ...giver }, idempotencyKey: key })
    update({
      ...entry,
      ...(await sending.then(
        (made) => ({ made }),
        (failure: unknown) => ({ failure }),
      )),
    })
  }
  async function undo(entry: Entry, made: PledgeMadeBody): Promise<void> {
    await cancelPledge(http, saleId, made)
    update({ ...entry, isUndone: true })
    refocus()
  }
  const add: Entries['add'] = (typed) => {
    const key = newId() as RequestId
    const entry = { ...typed, id: key, key }
    entries.value = [entry, ...entries.value]
    void send(entry)
  }
  const log = (
    <ol class="pledge-log" aria-label={t`Your latest entries`} aria-live="polite">
      {entries.value
        .filter(({ made }, at) => at < entriesShown || made === undefined)
        .map((entry) => (
          <EntryLine
            key={entry.id}
            saleId={saleId}
            entry={entry}
            send={send}
            undo={undo}
            dismiss={() => {
              entries.value = entries.value.filter((one) => one !== entry)
            }}
          />
        ))}
    </ol>
  )
  return { add, log }
}

interface EntryLineProps {
  readonly saleId: string
  readonly entry: Entry
  send(entry: Entry): Promise<void>
  undo(entry: Entry, made: PledgeMadeBody): Promise<void>
  dismiss(): void
}

function explain(failure: unknown, { wanted }: Entry): string {
  if (isOutcomeUnknown(failure)) return t`Not confirmed. Trying again cannot count it twice.`
  if (findCode(failure) === 'not_admitted') return t`Not added: no approved paddle has this number.`
  if (findCode(failure) === 'state_changed' && 'itemId' in wanted)
    return t`Not added: there are not enough left.`
  return messageOf(failure)
}

function EntryLine({ saleId, entry, send, undo, dismiss }: EntryLineProps): JSX.Element {
  const { failure, isUndone, made, paddle, summary } = entry
  const who = t`Paddle ${paddle}`
  function describe(): readonly [tone: string, text: string, button?: string, press?: () => Promise<void>] {
    if (isUndone) return ['plain', t`Cancelled`]
    if (failure !== undefined)
      return isOutcomeUnknown(failure)
        ? ['bad', explain(failure, entry), t`Try again`, () => send(entry)]
        : ['bad', explain(failure, entry), t`Dismiss`, async () => dismiss()]
    if (made === undefined) return ['plain', t`Sending…`]
    const again = () => send({ ...entry, again: true, key: newId() as RequestId })
    if (made.repeated) return ['warning', t`Already entered, so it counts once.`, t`Add again`, again]
    return ['good', t`Added`, t`Undo`, () => undo(entry, made)]
  }
  const [tone, text, label, press] = describe()
  return (
    <li data-tone={tone}>
      <span>
        <strong>{who}</strong>{' '}
        {made?.name && (
          <PersonLink id={made.bidderId} saleId={saleId}>
            {made.name}
          </PersonLink>
        )}
      </span>
      <bdi>{summary}</bdi>
      <span class="pledge-result">{text}</span>
      {label && press && (
        <ActionButton
          class="button button-small"
          label={label}
          about={who}
          stake={{ subject: `${entry.key} ${label}` }}
          onPress={press}
        />
      )}
    </li>
  )
}
