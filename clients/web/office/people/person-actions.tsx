/** The dialogs about people, and the buttons that the People page and a sale's Guests page share. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { sendsTexts } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'
import { useIsOperator } from '../../staff/parts.tsx'
import { AddPersonDialog } from './add-person.tsx'
import type { SaleChoice } from './fields.tsx'
import { GuestImportDialog } from './guest-import.tsx'
import { InviteAllDialog } from './invite-all.tsx'
import { MergeDialog } from './merge-dialog.tsx'
import { DetailsDialog, PaddleDialog } from './person-dialog.tsx'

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

export function useDialogs(choice: SaleChoice): Dialogs {
  const app = useApp()
  const shown = useSignal<JSX.Element | undefined>(undefined)
  const methods = useLive((http) => http.signInMethods()).data
  function onClose(): void {
    shown.value = undefined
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
    hasMail === false &&
    !sendsTexts.value && (
      <p class="hint">{tGuests`E-mail is not set up, so no invitations or notices are sent. To sign a guest in, show them their QR code.`}</p>
    )
  )
}

export function AddButton({ dialogs }: { readonly dialogs: Dialogs }): JSX.Element {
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
    <button
      type="button"
      class="button button-primary"
      onClick={() => dialogs.open(addPerson)}
    >{t`Add a person`}</button>
  )
}

export function ListButtons({ dialogs }: { readonly dialogs: Dialogs }): JSX.Element {
  return (
    <>
      <button
        type="button"
        class="button"
        onClick={() => dialogs.open(<GuestImportDialog {...dialogs} />)}
      >{tGuests`Import a guest list`}</button>
      {(dialogs.hasMail || sendsTexts.value) && (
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
