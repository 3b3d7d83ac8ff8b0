/** The Staff page: an operator invites, lists and removes the people who run sales. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { nameLengthMax } from '../../../protocol/limits.ts'
import type { SignInLinkBody, StaffMemberBody, StaffRole } from '../../../protocol/sign-in.ts'
import { apiOf } from '../../core/api/index.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../base/ui/form.tsx'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { Contact, Name, PageHead, Panel, SelectField, SignInLink } from '../staff/parts.tsx'
import { Table } from '../staff/table.tsx'
import { RemovalDialog, SignOutButton } from './jobs/end-access.tsx'
import { blameField } from './people/fields.tsx'

const roleWords: Readonly<Record<StaffRole, string>> = {
  volunteer: t`Volunteer or clerk`,
  seller: t`Seller`,
  operator: t`Operator`,
  bookkeeper: t`Bookkeeper`,
}

const roleHints: Readonly<Record<StaffRole, string>> = {
  volunteer: t`They can do only the jobs that they get on a sale’s Jobs page.`,
  seller: t`A seller creates and publishes sales of their own, and can have jobs in others.`,
  operator: t`An operator can do everything that you can.`,
  bookkeeper: t`A bookkeeper reads all money, and changes nothing.`,
}

interface Invitation {
  readonly name: string
  readonly link: SignInLinkBody
  /** Says whether the link was also sent by e-mail. */
  readonly note?: string
}

export function StaffPage(): JSX.Element {
  const app = useApp()
  const list = useLoad(() => app.http.staff())
  const shown = useSignal<Invitation | undefined>(undefined)
  function show(invitation: Invitation | undefined): void {
    shown.value = invitation
    void list.reload()
  }
  const removed = useSignal<StaffMemberBody | undefined>(undefined)
  function closeRemoval(): void {
    removed.value = undefined
    void list.reload()
  }
  async function revokeLinks({ id, name }: StaffMemberBody): Promise<void> {
    const question = t`Sign out every guest who used a QR code from ${name}? This cannot be undone. Guests who have bid then need an e-mail code, or a QR code from an operator.`
    if (!(await app.ask(question, t`Revoke guest links`))) return
    await apiOf(app.http).revokeGuestLinks({ id })
    app.say(t`The links are revoked.`, 'good')
  }
  const actions = (member: StaffMemberBody): JSX.Element => (
    <div class="actions">
      <ActionButton
        class="button button-small"
        label={t`QR code`}
        about={member.name}
        onPress={async () =>
          show({ name: member.name, link: await app.http.createStaffSignInLink(member.id) })
        }
      />
      <SignOutButton {...member} />
      {(member.role === 'seller' || member.role === 'volunteer') && (
        <ActionButton
          class="button button-small"
          label={t`Revoke guest links`}
          about={member.name}
          onPress={() => revokeLinks(member)}
        />
      )}
      <ActionButton
        class="button button-small"
        label={t`Remove`}
        about={member.name}
        onPress={async () => {
          removed.value = member
        }}
      />
    </div>
  )
  return (
    <>
      <PageHead title={t`Staff`} />
      <Panel title={t`Current staff`}>
        <Loaded from={list}>
          {({ staff }) => (
            <Table
              rows={staff}
              keyOf={({ id }) => id}
              empty={t`You have not invited anyone yet.`}
              columns={[
                [t`Name`, ({ name }) => <Name name={name} />],
                [t`Contact`, ({ email }) => <Contact email={email} />],
                [t`Role`, ({ role }) => roleWords[role]],
                [t`Actions`, actions, 'end'],
              ]}
            />
          )}
        </Loaded>
      </Panel>
      <InvitePanel onInvited={show} />
      {removed.value && <RemovalDialog {...removed.value} onClose={closeRemoval} />}
      {shown.value !== undefined && (
        <Dialog title={shown.value.name} onClose={() => show(undefined)}>
          {shown.value.note !== undefined && <p>{shown.value.note}</p>}
          <SignInLink {...shown.value} />
        </Dialog>
      )}
    </>
  )
}

function InvitePanel({ onInvited }: { readonly onInvited: (invitation: Invitation) => void }): JSX.Element {
  const { http } = useApp()
  const name = useSignal('')
  const email = useSignal('')
  const hasVolunteers = useLoad(() => http.signInMethods()).data?.upgradeWaits !== true
  const role = useSignal<string>('volunteer')
  const chosen = (role.value === 'volunteer' && !hasVolunteers ? 'seller' : role.value) as StaffRole
  async function invite(): Promise<void> {
    const address = email.value.trim()
    const member = {
      name: name.value.trim(),
      role: chosen,
      ...(address !== '' && { email: address }),
    }
    const link = await http.inviteStaff(member).catch(blameField)
    const note = link.mailed
      ? t`The link was also sent to ${address}.`
      : t`No e-mail has gone out so far. Give them the link yourself.`
    onInvited({ name: member.name, link, ...(address !== '' && { note }) })
    name.value = ''
    email.value = ''
  }
  return (
    <Panel title={t`Invite a member of staff`}>
      <Form submit={t`Invite`} onSubmit={invite}>
        <div class="field-pair">
          <TextField label={t`Name`} name="name" value={name} required maxLength={nameLengthMax} />
          <TextField label={t`E-mail`} name="email" value={email} inputMode="email" optional />
        </div>
        <SelectField
          label={t`Role`}
          name="role"
          value={role}
          options={Object.entries(roleWords).filter(([one]) => hasVolunteers || one !== 'volunteer')}
          hint={roleHints[chosen]}
        />
      </Form>
    </Panel>
  )
}
