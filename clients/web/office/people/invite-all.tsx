/** Sends an invitation to everyone in a list who can get e-mail or texts, and is not blocked. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import type { ListedPerson, PeopleBody, PersonBody } from '../../../../protocol/office/guests.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { type HouseHttp, ProblemError } from '../../../core/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { messageOf } from '../../base/errors.ts'
import { sendsTexts } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Name } from '../../staff/parts.tsx'
import { QuotaWarning } from '../mail-sending.tsx'
import { Unreached, UnreachedList } from '../unreached.tsx'
import { InvitationWords } from './invitation-words.tsx'
import { getsTexts } from './text-consent.tsx'

const isTextable = ({ textFailure, textObstacle }: ListedPerson): boolean =>
  sendsTexts.value && textObstacle === undefined && textFailure !== 'number'

const isBarred = ({ blocked, paddleStatus }: ListedPerson): boolean => blocked || paddleStatus === 'refused'

export const canInvite = (person: ListedPerson, hasMail: boolean): boolean =>
  !isBarred(person) && ((hasMail && person.email !== undefined) || (isTextable(person) && getsTexts(person)))

/** Whether a text could invite the person, once staff say that they have agreed. */
export const lacksConsent = (person: ListedPerson): boolean =>
  isTextable(person) && !isBarred(person) && person.phone !== undefined && person.texts === undefined

export async function loadPeople(
  http: HouseHttp,
  saleId: SaleBody['id'] | undefined,
): Promise<ListedPerson[]> {
  const pages = await allPages<string, PeopleBody>((query) =>
    apiOf(http).listPeople({ query: { ...query, ...(saleId && { saleId }) } }),
  )
  return pages.flatMap(({ people }) => people)
}

/**
 * The guests who may not know of the sale yet. A verified address is that of a returning guest, or of one who has just
 * registered. So it counts, like a phone number, only until the first invitations have gone out.
 */
export function listUninvited(people: readonly ListedPerson[], hasMail: boolean): ListedPerson[] {
  const hasBegun = people.some(({ invitedAt }) => invitedAt !== undefined)
  return people
    .filter((one) => canInvite(one, hasMail) || lacksConsent(one))
    .filter((one) => one.paddleStatus === 'approved' && !one.isReplaced)
    .filter(({ arrivedAt, invitedAt }) => arrivedAt === undefined && invitedAt === undefined)
    .filter(({ emailStatus }) => emailStatus === 'vouched' || (emailStatus !== 'unverified' && !hasBegun))
}

function UntextableNumbers({ people }: { readonly people: readonly ListedPerson[] }): JSX.Element | false {
  const untextable = people.filter(({ textObstacle }) => textObstacle !== undefined)
  return (
    untextable.length > 0 && (
      <details>
        <summary>{t`Numbers that get no text: ${untextable.length}`}</summary>
        <ul>
          {untextable.map(({ id, name, phone = '', textNumber = phone, textObstacle }) => (
            <li key={id}>
              <Name name={name} />:{' '}
              {textObstacle === 'country'
                ? t`${textNumber} is in a country that you do not text.`
                : t`${textNumber} is not a mobile number.`}
            </li>
          ))}
        </ul>
      </details>
    )
  )
}

interface InviteAllProps {
  readonly sale: SaleBody | undefined
  readonly hasMail?: boolean | undefined
  readonly onlyUninvited?: boolean
  readonly onClose: () => void
}

export function InviteAllDialog({
  hasMail = true,
  sale,
  onlyUninvited,
  onClose,
}: InviteAllProps): JSX.Element {
  const { http, live } = useApp()
  const inSale = sale === undefined ? {} : { saleId: sale.id }
  const everyone = useSnapshot(async () => {
    const people = await loadPeople(http, sale?.id)
    return onlyUninvited ? listUninvited(people, hasMail) : people
  })
  const haveAgreed = useSignal(false)
  const unasked = sale?.practice ? [] : (everyone.data ?? []).filter(lacksConsent)
  const addsConsent = (guest: PersonBody): boolean => haveAgreed.value && lacksConsent(guest)
  const guests = (everyone.data ?? []).filter((guest) => canInvite(guest, hasMail) || addsConsent(guest))
  const withoutAddress = (everyone.data ?? [])
    .filter((one) => one.email === undefined && !guests.includes(one))
    .map(({ id, name }) => ({ bidderId: id, name, obstacle: 'no_address' }) as const)
  /** After a lost connection, the button continues from here and invites nobody twice. */
  const handled = useSignal(0)
  const refusals = useSignal<readonly (readonly [PersonBody, string])[]>([])
  const isOpen = useSignal(true)
  useEffect(
    () => () => {
      isOpen.value = false
    },
    [],
  )

  async function inviteAll(): Promise<void> {
    for (const guest of guests.slice(handled.value)) {
      if (!isOpen.value) return
      const body = addsConsent(guest) ? { ...inSale, texts: true as const } : inSale
      await apiOf(live.quickHttp)
        .inviteBuyer({ id: guest.id, body })
        .catch((error: unknown) => {
          if (!(error instanceof ProblemError) || error.problem.status >= 429) throw error
          refusals.value = [...refusals.value, [guest, messageOf(error)]]
        })
      handled.value += 1
    }
  }
  const aboutToBeTexted = guests
    .slice(handled.value)
    .filter(addsConsent)
    .map(({ id }) => id)
  const isDone = guests.length > 0 && handled.value === guests.length
  const title = sale === undefined ? t`Invite everyone` : t`Invite everyone to ${sale.title}`
  return (
    <Dialog title={onlyUninvited ? t`Send the invitations` : title} onClose={onClose}>
      <Loaded from={everyone}>
        {(people) => (
          <p>
            {onlyUninvited
              ? tGuests`Guests who have had no invitation: ${guests.length}.`
              : t`People to invite: ${guests.length}. Left out because they cannot be reached or are blocked: ${people.length - guests.length}.`}
          </p>
        )}
      </Loaded>
      {unasked.length > 0 && handled.value === 0 && (
        <Checkbox
          label={tGuests`Also text the guests with a phone number (${unasked.length}). They have agreed to texts.`}
          checked={haveAgreed}
        />
      )}
      {!sale?.practice && <UntextableNumbers people={everyone.data ?? []} />}
      {sale?.practice && <p>{t`In a practice sale, only staff get e-mail.`}</p>}
      {sale !== undefined && handled.value === 0 && <InvitationWords sale={sale} />}
      {guests.length > 0 && !isDone && (
        <Form submit={t`Send invitations`} onSubmit={inviteAll}>
          <QuotaWarning of="noticesLeft" count={guests.length} />
          {handled.value > 0 && (
            <progress aria-label={t`Send invitations`} max={guests.length} value={handled.value} />
          )}
          <p class="hint">{t`Keep this window open until it has finished.`}</p>
        </Form>
      )}
      <p role="status">
        {isDone && t`Invitations queued for sending: ${guests.length - refusals.value.length}.`}
      </p>
      {refusals.value.map(([{ id, name }, message]) => (
        <p class="fault" key={id}>
          <Name name={name} />: {message}
        </p>
      ))}
      {sale ? (
        <Unreached saleId={sale.id} kind="INVITATION" except={aboutToBeTexted} />
      ) : (
        <UnreachedList saleId={undefined} people={withoutAddress} />
      )}
    </Dialog>
  )
}
