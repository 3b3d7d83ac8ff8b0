/** The buttons that add people and act on one person. The People page and a sale's Guests page share them. */

import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import type { PersonBody } from '../../../../protocol/guests.ts'
import type { PaddleBody } from '../../../../protocol/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { useLoad } from '../../base/ui/load.tsx'
import { confirmDespiteDebts } from '../../staff/debt-warning.tsx'
import { SignInLink, useIsOperator } from '../../staff/parts.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { confirmLocalLinks } from '../mail-sending.tsx'
import { AddPersonDialog } from './add-person.tsx'
import type { SaleChoice } from './fields.tsx'
import { GuestImportDialog } from './guest-import.tsx'
import { canInvite, InviteAllDialog } from './invite-all.tsx'
import { MergeDialog } from './merge-dialog.tsx'
import { BlockDialog, DetailsDialog, PaddleDialog, unblock } from './person-dialog.tsx'

/** Everything that a button on the page needs to open a dialog and to report the result. */
export interface Dialogs extends SaleChoice {
  /** `undefined` until it is known. */
  readonly hasMail: boolean | undefined
  /** The open dialog, which the page renders. */
  readonly shown: JSX.Element | undefined
  open(dialog: JSX.Element): void
  onClose(): void
  onDone(message: string): void
}

export function useDialogs(choice: SaleChoice, reload: () => Promise<void>): Dialogs {
  const app = useApp()
  const shown = useSignal<JSX.Element | undefined>(undefined)
  const methods = useLoad(() => app.http.signInMethods()).data
  function onClose(): void {
    shown.value = undefined
    void reload()
  }
  return {
    ...choice,
    hasMail: methods && methods.email === true,
    shown: shown.value,
    open(next) {
      shown.value = next
    },
    onClose,
    onDone(message) {
      onClose()
      app.say(message, 'good')
    },
  }
}

export function MailHint({ hasMail }: Pick<Dialogs, 'hasMail'>): JSX.Element | false {
  return (
    hasMail === false && (
      <p class="hint">{t`E-mail is not set up, so no invitations or notices are sent. To sign a guest in, show them their QR code.`}</p>
    )
  )
}

export function AddButtons({ dialogs }: { readonly dialogs: Dialogs }): JSX.Element {
  const addPerson = (
    <AddPersonDialog
      {...dialogs}
      onAdded={({ name, paddle }) =>
        dialogs.onDone(paddle === undefined ? t`${name} was added.` : t`${name} has paddle ${paddle}.`)
      }
      onChosen={(person, number, saleId) =>
        dialogs.open(
          dialogs.sales.length > 0 ? (
            <PaddleDialog
              {...dialogs}
              person={person}
              number={number}
              sale={dialogs.sales.find(({ id }) => id === saleId)}
            />
          ) : (
            <DetailsDialog {...dialogs} person={person} />
          ),
        )
      }
    />
  )
  return (
    <>
      <button
        type="button"
        class="button button-primary"
        onClick={() => dialogs.open(addPerson)}
      >{t`Add a person`}</button>
      <button
        type="button"
        class="button"
        onClick={() => dialogs.open(<GuestImportDialog {...dialogs} />)}
      >{t`Import a guest list`}</button>
      {dialogs.hasMail && (
        <button
          type="button"
          class="button"
          onClick={() => dialogs.open(<InviteAllDialog {...dialogs} />)}
        >{t`Invite everyone`}</button>
      )}
    </>
  )
}

export function DuplicatesButton({ dialogs }: { readonly dialogs: Dialogs }): JSX.Element | false {
  return (
    useIsOperator() && (
      <button
        type="button"
        class="button"
        onClick={() => dialogs.open(<MergeDialog {...dialogs} />)}
      >{t`Find duplicates`}</button>
    )
  )
}

interface PersonActionsProps {
  readonly dialogs: Dialogs
  readonly person: PersonBody
  /** Unblocking approves the paddle, so it warns of these first. */
  readonly debts?: PaddleBody['otherDebts']
  /** Buttons that come first. */
  readonly children?: ComponentChildren
  /** Buttons that "More" shows too. */
  readonly more?: ComponentChildren
}

export function PersonActions({ dialogs, person, debts, children, more }: PersonActionsProps): JSX.Element {
  const app = useApp()
  const { http } = app
  const isOperator = useIsOperator()
  const isOpen = useSignal(false)
  const { id, name, blocked } = person
  const button = (label: string, press: () => unknown): JSX.Element => (
    <RowButton label={label} about={name} onPress={press} />
  )
  async function showCode(): Promise<void> {
    const link = await apiOf(http).createBuyerSignInLink({ id, body: { saleId: dialogs.sale?.id } })
    dialogs.open(
      <Dialog title={name} onClose={dialogs.onClose}>
        <SignInLink link={link} name={name} />
      </Dialog>,
    )
  }
  async function invite(): Promise<void> {
    if (!(await confirmLocalLinks(app))) return
    await http.inviteBuyer(id, dialogs.sale === undefined ? {} : { saleId: dialogs.sale.id })
    dialogs.onDone(t`The invitation to ${name} is queued for sending.`)
  }
  async function lift(): Promise<void> {
    if (!(await confirmDespiteDebts(app, debts, t`Approve anyway`))) return
    await unblock(http, person, dialogs.sale, isOperator)
    dialogs.onDone(t`${name} is no longer blocked.`)
  }
  return (
    <div class="person-actions">
      <div class="actions">
        {children}
        {blocked && button(t`Unblock`, lift)}
        {button(t`Edit`, () => dialogs.open(<DetailsDialog {...dialogs} person={person} />))}
        {button(t`QR code`, showCode)}
        <button
          type="button"
          class="button button-small button-quiet"
          aria-label={`${t`More`} ${name}`}
          aria-expanded={isOpen.value}
          onClick={() => {
            isOpen.value = !isOpen.value
          }}
        >{t`More`}</button>
      </div>
      {isOpen.value && (
        <div class="actions">
          {!blocked &&
            dialogs.sales.length > 0 &&
            button(t`Paddle`, () => dialogs.open(<PaddleDialog {...dialogs} person={person} />))}
          {dialogs.hasMail && canInvite(person) && button(t`Invite`, invite)}
          {more}
          {isOperator && button(t`Merge`, () => dialogs.open(<MergeDialog {...dialogs} person={person} />))}
          {!blocked && button(t`Block`, () => dialogs.open(<BlockDialog {...dialogs} person={person} />))}
        </div>
      )}
    </div>
  )
}
