/** Invites a member of staff, who can get a first job in the same step. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { type SaleJob, saleJobs } from '../../../../protocol/http/permissions.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { nameLengthMax } from '../../../../protocol/limits.ts'
import { orderedNameKey } from '../../../../protocol/office/same-guest.ts'
import type { SignInLinkBody, StaffRole } from '../../../../protocol/office/sign-in.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { messageOf } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Form, TextField } from '../../base/ui/form.tsx'
import { Panel, SelectField } from '../../staff/parts.tsx'
import { blameField } from '../people/fields.tsx'
import { duties } from './jobs-dialog.tsx'
import { jobWords } from './words.ts'

export const roleWords: Readonly<Record<StaffRole, string>> = {
  volunteer: t`Volunteer or clerk`,
  seller: t`Seller`,
  operator: t`Operator`,
  bookkeeper: t`Bookkeeper`,
}

const roleHints: Readonly<Record<StaffRole, string>> = {
  volunteer: t`They can do only the jobs that you give them in a sale.`,
  seller: t`A seller creates and publishes sales for the house, and can have jobs in others. Their sales bear no platform fee, so add an independent seller as Marketplace explains.`,
  operator: t`An operator can do everything that you can.`,
  bookkeeper: t`A bookkeeper reads all money, and changes nothing.`,
}

export interface Invitation {
  readonly name: string
  readonly link: SignInLinkBody
  /** Says whether the link was also sent by e-mail. */
  readonly note?: string
}

/** Somebody who is invited again keeps what they already do in the sale. */
async function addJob(http: HouseHttp, id: SaleId, subject: string, job: SaleJob): Promise<void> {
  const { staff } = await apiOf(http).listSaleStaff({ id })
  const { isAuctioneer, jobs = [] } = staff.find((member) => member.id === subject) ?? {}
  if (!isAuctioneer && !jobs.includes(job))
    await apiOf(http).setSaleStaff({ id, subject, body: { jobs: [...jobs, job] } })
}

interface InviteProps {
  /** The sale whose jobs the page shows. */
  readonly sale: SaleBody | undefined
  readonly onInvited: (invitation: Invitation) => void
}

export function InvitePanel({ sale, onInvited }: InviteProps): JSX.Element {
  const { ask, http, say } = useApp()
  const job = useSignal<SaleJob | ''>('')
  const name = useSignal('')
  const email = useSignal('')
  const role = useSignal<string>('volunteer')
  const chosen = role.value as StaffRole
  const takesJobs = chosen === 'volunteer' || chosen === 'seller'
  async function invite(): Promise<void> {
    const address = email.value.trim()
    const member = {
      name: name.value.trim(),
      role: chosen,
      ...(address !== '' && { email: address }),
    }
    // The server knows somebody again by their address. Without one, only the operator can tell.
    const { staff } = await apiOf(http).listStaff()
    const isKnown = address !== '' && staff.some((one) => one.email === address.toLowerCase())
    const namesake = staff.find((one) => orderedNameKey(one.name) === orderedNameKey(member.name))
    if (namesake && !isKnown) {
      const question = t`${namesake.name} is already on the staff. Add another person with this name?`
      if (!(await ask(question, t`Add anyway`))) return
    }

    const link = await apiOf(http).inviteStaff({ body: member }).catch(blameField)
    // The person exists by now, so the link is shown even if the job fails.
    if (sale && takesJobs && job.value !== '')
      await addJob(http, sale.id, link.id, job.value).catch((error: unknown) => say(messageOf(error), 'bad'))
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
          options={Object.entries(roleWords)}
          hint={roleHints[chosen]}
        />
        {sale && takesJobs && (
          <SelectField
            label={t`Job in ${sale.title}`}
            name="job"
            value={job}
            options={[
              ['', t`No job`],
              ...saleJobs.map((one) => [one, `${jobWords[one]}: ${duties[one]}`] as const),
            ]}
          />
        )}
      </Form>
    </Panel>
  )
}
