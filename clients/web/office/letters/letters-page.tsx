/** The day after: reminds those who have not paid, and thanks buyers and donors, in the organiser's own words. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { addCapped } from '../../../../protocol/money.ts'
import type { LetterKind } from '../../../../protocol/office/billing/letter-terms.ts'
import type { LetterBody } from '../../../../protocol/office/billing/letters.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { buildPath } from '../../../core/api/call.ts'
import { apiOf } from '../../../core/api/index.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { money } from '../../base/money-text.ts'
import { isSaleroom, organisation } from '../../base/organisation.ts'
import { language, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { momentInWords } from '../../base/words.ts'
import { DownloadButton } from '../../documents/download-button.tsx'
import { Menu } from '../../staff/menu.tsx'
import { Name, Panel } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { SetOffOffer } from '../customers/set-off-offer.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { QuotaWarning } from '../mail-sending.tsx'
import { Unreached } from '../unreached.tsx'
import { LetterPreview, WordingDialog } from './wording.tsx'
import './letters.css'
import { useLive } from '../../base/ui/use-live.ts'

type Recipient = LetterBody['recipients'][number]

const wordsByKind = {
  reminder: {
    title: t`Unpaid bills`,
    send: t`Remind all unpaid`,
    nobody: t`Nobody has anything left to pay.`,
  },
  buyers: {
    title: t`Thanks to buyers`,
    send: t`Thank all buyers`,
    nobody: t`Nobody has bought anything yet.`,
  },
  donors: {
    title: t`Thanks to the donors of lots`,
    send: t`Thank all donors`,
    nobody: t`No lot names a donor. Give lots the staff-only fields “Donor” and “Donor e-mail”.`,
  },
}

const namesShown = 10

const statusWords = {
  due: t`Not sent yet`,
  no_address: t`Has no e-mail address`,
  unverified: t`Has not confirmed their address`,
  unsubscribed: t`Has unsubscribed`,
  in_credit: t`Has credit that covers it`,
  practice: t`Gets no practice e-mail`,
}

export function LettersPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const methods = useLive((http) => http.signInMethods())
  const hasDonors = useMay()('results.export') && !isSaleroom()
  const kinds: readonly LetterKind[] = hasDonors ? ['reminder', 'buyers', 'donors'] : ['reminder', 'buyers']
  return (
    <SaleFrame saleId={saleId} current="letters">
      <Loaded from={methods}>
        {({ email }) => (
          <>
            <p class="hint">
              {promiseMail(
                t`A receipt is e-mailed automatically after each payment.`,
                t`E-mail is not set up, but you can print these letters.`,
              )}{' '}
              {isPractice(saleId) && t`In a practice sale, only staff get e-mail.`}
            </p>
            {kinds.map((kind) => (
              <LetterPanel key={kind} kind={kind} saleId={saleId} hasMail={email} />
            ))}
            {email && <Unreached saleId={saleId} kind="RECEIPT" />}
          </>
        )}
      </Loaded>
    </SaleFrame>
  )
}

interface PanelProps {
  readonly kind: LetterKind
  readonly saleId: string
  readonly hasMail: boolean
}

function LetterPanel(props: PanelProps): JSX.Element {
  const { kind, saleId } = props
  const letter = useLive(
    (http) => apiOf(http).showLetter({ id: saleId, kind, query: { language } }),
    [saleId, kind],
  )
  return (
    <Panel title={wordsByKind[kind].title}>
      <Loaded from={letter}>{(data) => <Mailing {...props} letter={data} />}</Loaded>
    </Panel>
  )
}

interface MailingProps extends PanelProps {
  readonly letter: LetterBody
}

/** Words a warning that some recipients have not paid. It is empty if all have. */
function warnOfDebts(recipients: readonly Recipient[], { currency }: LetterBody): string {
  const debts = recipients.flatMap(({ owed }) => owed ?? [])
  const total = money(debts.reduce(addCapped, 0), currency)
  return debts.length === 0
    ? ''
    : t`Buyers who have not paid in full: ${debts.length}, with ${total} unpaid. The letter thanks them for the whole amount.`
}

/** The list of recipients has the rest. */
function listNames(recipients: readonly Recipient[]): string {
  const names = recipients
    .slice(0, namesShown)
    .map(({ id, name }) => name ?? id)
    .join(', ')
  return recipients.length > namesShown ? `${names} (+${recipients.length - namesShown})` : names
}

function Mailing({ hasMail, kind, letter, saleId }: MailingProps): JSX.Element {
  const app = useApp()
  const isEditing = useSignal(false)
  const { recipients } = letter
  const words = wordsByKind[kind]
  const address = { id: saleId, kind }
  const pdf = buildPath('/sales/:id/letters/:kind/pdf', address)
  const count = (wanted: Recipient['status']): number =>
    recipients.filter(({ status }) => status === wanted).length
  const due = count('due')
  const queued = count('queued')
  const unreached = recipients.length - due - queued - count('in_credit')
  const missed = recipients.filter(
    ({ hasBounced, status }) => hasBounced || ['no_address', 'unverified', 'unsubscribed'].includes(status),
  )
  const outdated = recipients.filter(({ outdatedAmount }) => outdatedAmount !== undefined).length
  const debts = warnOfDebts(
    recipients.filter(({ status }) => status !== 'queued'),
    letter,
  )
  async function send(only?: Recipient): Promise<void> {
    const question = t`Letters to send: ${only ? 1 : due}. E-mail cannot be taken back.`
    const invoicing = kind === 'reminder' ? t`Anything that is on no invoice yet is invoiced first.` : ''
    const warning = warnOfDebts(only ? [only] : recipients.filter(({ status }) => status === 'due'), letter)
    if (!(await app.ask([question, invoicing, warning].filter(Boolean).join(' '), t`Send`))) return
    const body = only ? { recipientId: only.id, again: only.status === 'queued' } : {}
    const result = await apiOf(app.http).sendLetters({ ...address, body })
    app.say(
      result.queued === 0
        ? t`This letter has just gone out, so it was not sent again.`
        : t`Letters queued for sending: ${result.queued}.`,
      'good',
    )
  }
  const setEditing = (value: boolean) => () => {
    isEditing.value = value
  }
  return (
    <div class="stack">
      <p>
        {recipients.length === 0
          ? words.nobody
          : t`To send: ${due}. Already queued: ${queued}. Out of reach of e-mail: ${unreached}.`}
      </p>
      {kind === 'reminder' && queued > 0 && (
        <p class="hint">{t`You can remind the same people again tomorrow.`}</p>
      )}
      {outdated > 0 && (
        <p class="office-warning">{t`Letters that are out of date, because the amount has changed: ${outdated}.`}</p>
      )}
      {hasMail && missed.length > 0 && (
        <p class="office-warning">{t`E-mail does not reach: ${listNames(missed)}.`}</p>
      )}
      {debts && <p class="office-warning">{debts}</p>}
      <SetOffOffer customers={recipients.filter(({ status }) => status === 'in_credit')} />
      <LetterPreview address={address} letter={letter} />
      {hasMail && due > 0 && (
        <QuotaWarning of={kind === 'reminder' ? 'billingLeft' : 'noticesLeft'} count={due} />
      )}
      <div class="actions">
        {hasMail && due > 0 && (
          <ActionButton class="button button-primary" label={words.send} onPress={() => send()} />
        )}
        <button type="button" class="button" onClick={setEditing(true)}>{t`Change the words`}</button>
        <Menu
          about={words.title}
          beside={
            <>
              {recipients.length > count('in_credit') && (
                <DownloadButton label={t`Print all letters`} path={pdf} />
              )}
              {hasMail && unreached > count('practice') && (
                <DownloadButton
                  label={t`Print for those without e-mail`}
                  path={pdf}
                  query={{ only: 'without-email' }}
                />
              )}
            </>
          }
        />
      </div>
      {recipients.length > 0 && (
        <Recipients kind={kind} saleId={saleId} letter={letter} send={hasMail ? send : undefined} />
      )}
      {isEditing.value && (
        <WordingDialog title={words.title} address={address} letter={letter} onClose={setEditing(false)} />
      )}
    </div>
  )
}

interface RecipientsProps extends Pick<PanelProps, 'kind' | 'saleId'> {
  readonly letter: LetterBody
  readonly send: ((only: Recipient) => Promise<void>) | undefined
}

function Recipients({ kind, saleId, letter: { currency, recipients }, send }: RecipientsProps): JSX.Element {
  function describe({ hasBounced, outdatedAmount, queuedAt = 0, status }: Recipient): string {
    if (hasBounced) return t`E-mail bounced: check the address`
    if (status === 'due' && outdatedAmount !== undefined)
      return t`Out of date: the last letter was for ${money(outdatedAmount, currency)}`
    return status === 'queued' || (status === 'due' && queuedAt > 0)
      ? t`Queued ${momentInWords(queuedAt, organisation.value?.timeZone)}`
      : statusWords[status]
  }
  const offer = (one: Recipient) =>
    send &&
    (one.status === 'due' || one.status === 'queued') && (
      <Menu
        about={one.name ?? one.id}
        beside={
          <ActionButton
            class="button button-small"
            label={one.status === 'due' ? t`Send` : t`Send another copy`}
            about={one.name ?? one.id}
            onPress={() => send(one)}
          />
        }
      />
    )
  return (
    <details>
      <summary>{t`Recipients: ${recipients.length}`}</summary>
      <Table
        rows={recipients}
        keyOf={({ id }) => id}
        empty=""
        columns={[
          [
            t`Name`,
            // A lot's donor is a name on that lot, and has no page.
            ({ id, name }) =>
              kind === 'donors' ? (
                <Name name={name ?? id} />
              ) : (
                <PersonLink id={id} saleId={saleId}>
                  {name ?? id}
                </PersonLink>
              ),
            'title',
          ],
          [t`E-mail`, ({ email }) => email, 'wide'],
          [t`Amount`, ({ amount }) => money(amount, currency), 'figure'],
          [t`Status`, describe],
          [t`Actions`, offer, 'acts'],
        ]}
      />
    </details>
  )
}
