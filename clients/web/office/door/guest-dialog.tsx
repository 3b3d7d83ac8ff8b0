/** One guest at the door: first their details and paddle, and then their way to sign in. */

import { type Signal, useSignal } from '@preact/signals'
import { isEqual, omit, pick } from 'es-toolkit'
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import { nameLengthMax } from '../../../../protocol/limits.ts'
import type { DoorGuestBody } from '../../../../protocol/office/door.ts'
import { foldWords, isStandIn, sharesWord } from '../../../../protocol/office/same-guest.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../../core/api/index.ts'
import { ProblemError } from '../../../core/index.ts'
import { InputError } from '../../base/errors.ts'
import { sendsTexts, takesCards } from '../../base/organisation.ts'
import { hashOf, houseUrlOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { QrCode } from '../../base/ui/qr-code.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { momentInWords } from '../../base/words.ts'
import { findCode } from '../../invoices/giving-words.ts'
import { ActPreview } from '../../staff/act-preview.tsx'
import { tGuests } from '../../staff/house-words.ts'
import { LocalLinkWarning, SignInLink } from '../../staff/parts.tsx'
import { routeToPerson } from '../../staff/person-link.tsx'
import { useSendOnce } from '../../staff/use-send-once.ts'
import { blameField, readDetails, readPaddle, useDetails } from '../people/fields.tsx'
import { describeSeat } from '../people/people-list.tsx'
import { confirmNumber, nameSharers } from '../people/questions.ts'
import { SwapPaddles } from '../people/swap-paddles.tsx'
import { useTextConsent } from '../people/text-consent.tsx'

interface GuestProps {
  readonly sale: SaleBody
  readonly guest: DoorGuestBody
}

interface DetailsProps extends GuestProps {
  /** A number that the volunteer has typed already, and that is not saved yet. */
  readonly newPaddle?: number | undefined
}

const seatFields = ['paddle', 'sharedPaddle', 'table'] as const

export function GuestDialog({
  sale,
  guest: first,
  newPaddle,
  onClose,
}: DetailsProps & { readonly onClose: () => void }): JSX.Element {
  const app = useApp()
  const current = useGuest({ sale, guest: first })
  const unsavedPaddle = useSignal(newPaddle)
  const step = useSignal<'details' | 'code' | 'swap'>(first.arrivedAt === undefined ? 'details' : 'code')
  // A new code cancels the last one, which a colleague may be showing to this guest.
  const wantsCode = useSignal(first.arrivedAt === undefined)
  const guest = current.value
  const page = routeToPerson(guest.id, sale.id)
  const goTo = (next: typeof step.value) => async (): Promise<void> => {
    step.value = next
  }
  async function undo(): Promise<void> {
    await apiOf(app.http).undoCheckIn({ id: sale.id, subject: guest.id })
    onClose()
    app.say(
      guest.insteadOf !== undefined
        ? t`The check-in is undone, and ${guest.insteadOf} has the seat again.`
        : t`The check-in is undone. Its sign-in code no longer works, and a phone that used it is signed out. Any bids stay until staff remove them.`,
      'good',
    )
  }
  async function showCode(): Promise<void> {
    wantsCode.value = true
  }
  function showSaved(saved: DoorGuestBody): void {
    current.value = saved
    unsavedPaddle.value = undefined
    wantsCode.value = true
    step.value = 'code'
  }
  return (
    <Dialog title={guest.name} onClose={onClose}>
      {step.value !== 'details' && <strong class="door-paddle">{t`Paddle ${guest.paddle ?? ''}`}</strong>}
      <p>{describeSeat(guest)}</p>
      <Substitution guest={guest} />
      {step.value === 'details' && (
        <DetailsForm sale={sale} guest={guest} newPaddle={unsavedPaddle.value} onSaved={showSaved} />
      )}
      {step.value === 'swap' && <SwapPaddles sale={sale} first={guest.paddle} onDone={onClose} />}
      {step.value === 'code' && (
        <>
          <div class="door-bar">
            <p
              class="door-arrived"
              role="status"
            >{t`Checked in ${momentInWords(guest.arrivedAt ?? 0, sale.timeZone)}`}</p>
            <button
              type="button"
              class="button button-primary"
              onClick={onClose}
            >{tGuests`Next guest`}</button>
          </div>
          {wantsCode.value ? (
            <WayIn sale={sale} guest={guest} />
          ) : (
            <>
              <ActionButton label={t`Show a new code`} onPress={showCode} />
              <p class="hint">{tGuests`It replaces any earlier sign-in code of this guest.`}</p>
            </>
          )}
          {takesCards.value && !sale.practice && (
            <p class="hint">{t`To skip the checkout, they then tap “Save a card”.`}</p>
          )}
          <UndoPreview sale={sale} guest={guest} />
          <div class="actions">
            <ActionButton label={t`Edit`} onPress={goTo('details')} />
            <ActionButton label={t`Undo check-in`} onPress={undo} />
            <ActionButton label={t`Swap two paddles`} onPress={goTo('swap')} />
          </div>
        </>
      )}
      {location.hash !== hashOf(page) && <a href={hashOf(page)}>{tGuests`Open this guest’s page`}</a>}
    </Dialog>
  )
}

/**
 * The guest's paddle and table follow colleagues' changes, because the volunteer hands them out. The rest holds still, so that a
 * second check-in is refused instead of becoming a correction.
 */
function useGuest({ sale, guest: first }: GuestProps): Signal<DoorGuestBody> {
  const guest = useSignal(first)
  const { id } = guest.value
  const { data } = useLive(
    (http) => apiOf(http).showPerson({ id, query: { saleId: sale.id } }),
    [id, sale.id],
  )
  const record = data?.record

  useLayoutEffect(() => {
    if (record?.id !== id || record.paddle === undefined) return
    const seat = pick(record, seatFields)
    if (!isEqual(seat, pick(guest.value, seatFields)))
      guest.value = { ...omit(guest.value, seatFields), ...seat }
  }, [record])
  return guest
}

/** A field that follows its saved value, unless the volunteer has typed another. */
function useFollowingField(saved: string, first = saved): Signal<string> {
  const field = useSignal(first)
  const previous = useRef(saved)
  useLayoutEffect(() => {
    if (field.value === previous.current) field.value = saved
    previous.current = saved
  }, [saved])
  return field
}

/** Shows nothing for an ordinary arrival, where an undo would leave only the guest's own address. */
function UndoPreview({ sale, guest }: GuestProps): JSX.Element | null {
  const { http } = useApp()
  const preview = useSnapshot(
    () => apiOf(http).previewAct({ id: sale.id, subject: guest.id, query: { act: 'undo_check_in' } }),
    [guest],
  ).data
  const isPlain =
    preview?.withheld === 0 &&
    preview.items.every(({ effect, kind }) => kind === 'email' && effect === 'stays')
  if (preview === undefined || isPlain) return null
  return (
    <>
      <p class="hint">{t`If you undo the check-in:`}</p>
      <ActPreview preview={preview} />
    </>
  )
}

export function Substitution({
  guest: { insteadOf, replacedBy },
}: Pick<GuestProps, 'guest'>): JSX.Element | null {
  if (insteadOf !== undefined) return <span class="hint">{t`Instead of ${insteadOf}`}</span>
  return replacedBy === undefined ? null : <span class="hint">{t`${replacedBy} has come instead`}</span>
}

const refusals: Readonly<Record<string, string>> = {
  state_changed: t`Another volunteer has just checked this bidder in. Nothing was changed.`,
  role_missing: t`This account or its shared paddle is in use, so only the bidder or an operator can change these details. If a stranger has signed in, the sale’s manager can remove their bids, and then correct the address or number here.`,
  bidder_blocked: t`This person may not bid. Ask the manager of the sale.`,
  not_admitted: t`This person may not bid. Ask the manager of the sale.`,
}

function explain(error: unknown): never {
  const refusal = refusals[findCode(error) ?? '']
  if (refusal !== undefined) throw new InputError(refusal)
  blameField(error)
}

/** The box is ticked for a name that has nothing in common with the listed one. */
function useSubstitution(guest: DoorGuestBody, details: ReturnType<typeof useDetails>) {
  const isRenamed = foldWords(guest.name) !== foldWords(details.name.value)
  const maySubstitute =
    isRenamed && !isStandIn(guest.name) && guest.paddleStatus !== undefined && !guest.insteadOf
  const isOtherName = !sharesWord(guest.name, details.name.value)
  const substitutes = useSignal(false)
  useEffect(() => {
    substitutes.value = isOtherName
  }, [isOtherName])
  const isSubstitute = maySubstitute && substitutes.value
  // A substitute starts without the absent guest's contact details, which come back if the box is cleared.
  useEffect(() => {
    const kept = (['email', 'phone'] as const).filter(
      (field) => isSubstitute && details[field].value === guest[field],
    )
    for (const field of kept) details[field].value = ''
    return () => {
      for (const field of kept) details[field].value ||= guest[field] ?? ''
    }
  }, [isSubstitute])
  return { isSubstitute, maySubstitute, substitutes }
}

function DetailsForm({
  sale,
  guest,
  newPaddle,
  onSaved,
}: DetailsProps & { readonly onSaved: (guest: DoorGuestBody) => void }): JSX.Element {
  const app = useApp()
  const { http } = app
  const sendOnce = useSendOnce()
  const again = guest.arrivedAt !== undefined
  const isUnnamed = isStandIn(guest.name)
  // A placeholder's contact details are its host's.
  const details = useDetails(isUnnamed ? { ...guest, name: '', email: '', phone: '' } : guest)
  const consent = useTextConsent(guest, details.phone.value)
  const typed = useFollowingField(String(guest.paddle ?? ''), newPaddle?.toString())
  const table = useFollowingField(guest.table ?? '')
  const approves = useSignal(findTraits(sale).isFundraiser && !sale.requiresCard)
  const { isSubstitute, maySubstitute, substitutes } = useSubstitution(guest, details)
  // In a field, the focus would bring up a phone's keyboard over the button.
  useEffect(() => {
    if (!isUnnamed && !again) document.querySelector<HTMLElement>('dialog[open] [type="submit"]')?.focus()
  }, [])
  async function seatSubstitute(): Promise<void> {
    const paddle = readPaddle(typed)
    const request = {
      ...readDetails(details, { postalAddress: details.postalAddress.value.trim() }),
      ...consent.change,
      bidderId: guest.id,
      substitute: true,
      approve: approves.value,
      table: table.value,
      ...(paddle && paddle !== guest.paddle && { paddle }),
    }
    if (again) await apiOf(http).undoCheckIn({ id: sale.id, subject: guest.id })
    onSaved(await checkIn(request))
  }
  const checkIn = (body: HttpBodyOf<'checkIn'>): Promise<DoorGuestBody> =>
    sendOnce(body, (key) => apiOf(http).checkIn({ id: sale.id, body, idempotencyKey: key }).catch(explain))
  async function save(): Promise<void> {
    if (isSubstitute) return seatSubstitute()
    const { id: bidderId } = guest
    const keepsPlaceholder =
      isUnnamed && [details.name, details.email, details.phone].every(({ value }) => value.trim() === '')
    const paddle = readPaddle(typed)
    if (!(await confirmNumber(app, guest, paddle))) return
    const request = {
      bidderId,
      again,
      approve: approves.value,
      // Sending an untouched number would undo a colleague's change to it.
      ...(paddle && paddle !== guest.paddle && { paddle }),
      ...(table.value !== (guest.table ?? '') && { table: table.value }),
      ...(!keepsPlaceholder && readDetails(details, guest)),
      ...consent.change,
    }
    if (guest.paddleStatus === undefined)
      await apiOf(http)
        .admitBidder({
          id: sale.id,
          body: { bidderId, status: 'approved', ...(paddle && { number: paddle }) },
        })
        .catch(explain)
    const saved = await checkIn(request)
    onSaved(saved)
  }
  return (
    <Form submit={again ? t`Save` : t`Check in`} onSubmit={save}>
      <TextField
        label={t`Name`}
        name="name"
        value={details.name}
        maxLength={nameLengthMax}
        hint={
          isUnnamed
            ? tGuests`Ask this guest for their own name and details. Leave all three empty to keep the list’s.`
            : undefined
        }
      />
      {maySubstitute && (
        <Checkbox
          label={t`Somebody else has come instead, and takes the seat of ${guest.name}`}
          checked={substitutes}
        />
      )}
      {isSubstitute && guest.sharedPaddle && (
        <p class="hint">{t`This paddle is shared, so the substitute gets another number.`}</p>
      )}
      <TextField label={t`E-mail`} name="email" value={details.email} inputMode="email" optional />
      <TextField label={t`Phone`} name="phone" value={details.phone} type="tel" optional />
      {consent.box}
      <TextField label={t`Paddle number`} name="paddle" value={typed} inputMode="numeric" />
      <TextField label={t`Table`} name="table" value={table} optional />
      {guest.paddleStatus === 'waiting' && <Checkbox label={t`Approve this paddle`} checked={approves} />}
    </Form>
  )
}

function findSignInAddress({ closedWays = [], email, textNumber }: DoorGuestBody): string | undefined {
  if (!sendsTexts.value || (email !== undefined && !closedWays.includes('email'))) return email
  return closedWays.includes('phone') ? undefined : textNumber
}

/** If the server gives no sign-in link, the page repeats its reason, and offers the guest's own way in. */
function WayIn({ sale, guest }: GuestProps): JSX.Element {
  const { id, name, sharedPaddle } = guest
  const address = findSignInAddress(guest)
  const { http } = useApp()
  const load = useSnapshot(() =>
    apiOf(http)
      .createBuyerSignInLink({ id, body: { saleId: sale.id } })
      .catch((error: unknown) => {
        if (error instanceof ProblemError && error.problem.code === 'role_missing') return error.problem
        throw error
      }),
  )
  const url = `${houseUrlOf(location.href)}/${hashOf({ page: 'sale', id: sale.id })}`
  return (
    <Loaded from={load}>
      {(link) =>
        'url' in link ? (
          <SignInLink link={link} name={name} />
        ) : (
          <>
            <p>
              {sharedPaddle && `${tGuests`This guest shares a paddle with ${nameSharers(guest)}.`} `}
              {t`There is no sign-in link: ${link.detail ?? link.title}.`}{' '}
              {address === undefined
                ? tGuests`Without their phone, an operator can sign them in on another one, or a clerk can bid for them. Both do that on the guest’s page.`
                : t`This code opens the sale, where they sign in with ${address}.`}
            </p>
            {address === undefined && sendsTexts.value && guest.phone !== undefined && (
              <p>{t`If you have corrected their number, they scan this code and press “Sign in by text”.`}</p>
            )}
            <QrCode text={url} label={sale.title} />
            <LocalLinkWarning url={url} />
          </>
        )
      }
    </Loaded>
  )
}
