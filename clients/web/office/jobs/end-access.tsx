/** The two ways to end the access of a member of staff: signing them out, and removing them. */

import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { StaffSetUpBody } from '../../../../protocol/office/sign-in.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { tGuests } from '../../staff/house-words.ts'
import { askToCheckWebhooks } from '../house/webhooks-to-check.ts'

interface Member {
  readonly id: string
  readonly name: string
}

export function SignOutButton({ id, name, saleId }: Member & { readonly saleId?: string }): JSX.Element {
  const app = useApp()
  async function signOut(): Promise<void> {
    const question = tGuests`Sign ${name} out on all devices? They keep their jobs, and can sign in again by e-mail or with a new QR code. Guests whom they checked in stay signed in.`
    if (!(await app.ask(question, t`Sign out`))) return
    await apiOf(app.http).signOutStaff({ id, body: saleId === undefined ? {} : { saleId: saleId as SaleId } })
    app.say(t`${name} is signed out.`, 'good')
  }
  return (
    <ActionButton class="button button-small" label={t`Sign out devices`} about={name} onPress={signOut} />
  )
}

function describeSetUp({
  guestLinks,
  guestsWithAddress,
  sales,
  siteWebhooks,
  staff,
  tokens,
}: StaffSetUpBody): string[] {
  const names = (people: readonly Member[]): string => people.map(({ name }) => name).join(', ')
  const lines = [
    guestLinks > 0 && tGuests`Guests who used their QR codes are signed out too: ${guestLinks} at most.`,
    staff.length > 0 && t`Staff who used a link from them must sign in again: ${names(staff)}.`,
    tokens.length > 0 && t`The tokens that they issued stop working: ${tokens.join(', ')}.`,
    guestsWithAddress.length > 0 &&
      tGuests`These guests were given their e-mail address, which is deleted: ${names(guestsWithAddress)}.`,
    siteWebhooks !== undefined && askToCheckWebhooks(siteWebhooks),
    sales.length > 0 && t`The sales that they worked on stay: ${sales.map(({ title }) => title).join(', ')}.`,
  ]
  return lines.filter((line) => line !== false)
}

export function RemovalDialog({ id, name, onClose }: Member & { readonly onClose: () => void }): JSX.Element {
  const { http } = useApp()
  const setUp = useSnapshot(() => apiOf(http).showStaffSetUp({ id }))
  return (
    <Dialog title={t`Remove ${name} from the staff?`} onClose={onClose}>
      <Loaded from={setUp}>
        {(found) => (
          <Form submit={t`Remove`} onSubmit={() => apiOf(http).removeStaff({ id }).then(onClose)}>
            <p>{t`They are signed out everywhere. This cannot be undone. For a lost phone, sign their devices out instead.`}</p>
            {describeSetUp(found).map((line) => (
              <p key={line}>{line}</p>
            ))}
          </Form>
        )}
      </Loaded>
    </Dialog>
  )
}
