/** The Jobs page: who does what in one sale. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { isId } from '../../../../protocol/ids.ts'
import { type SaleJob, saleJobs } from '../../../../protocol/permissions.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { Name, Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { SaleFrame } from '../checkout/sale-frame.tsx'
import { SignOutButton } from './end-access.tsx'
import { describeJobs, jobWords } from './words.ts'

interface Member {
  /** Empty until an account name is typed. */
  readonly id: string
  readonly name?: string
  readonly jobs?: readonly SaleJob[]
  readonly isAuctioneer?: boolean
}

const duties: Readonly<Record<SaleJob, string>> = {
  manager: t`everything, including reserves, consignors and jobs`,
  clerk: t`runs the lots from the desk, and enters pledges`,
  cashier: t`invoices, payments, discounts and refunds`,
  door: t`adds guests, and gives out paddles`,
}

export function JobsPage({ saleId }: { readonly saleId: string }): JSX.Element {
  const { http } = useApp()
  const list = useLoad(() => apiOf(http).listSaleStaff({ id: saleId }))
  const edited = useSignal<Member | undefined>(undefined)
  const edit = (member: Member) => async (): Promise<void> => {
    edited.value = member
  }
  function close(): void {
    edited.value = undefined
    void list.reload()
  }
  return (
    <SaleFrame saleId={saleId} current="jobs">
      <Panel title={t`Jobs`}>
        <p class="hint">{t`Each person sees only the pages of their jobs. Operators need no job. An operator invites new people under Staff.`}</p>
        <Loaded from={list}>
          {({ available, staff }) => (
            <Table<Member>
              rows={[...staff, ...available]}
              keyOf={({ id }) => id}
              empty={t`You have not invited anyone yet.`}
              columns={[
                [t`Name`, ({ id, name = id }) => <Name name={name} />],
                [
                  t`Jobs`,
                  ({ isAuctioneer, jobs = [] }) =>
                    isAuctioneer ? t`Everything except reserves and jobs` : describeJobs(jobs),
                ],
                [
                  t`Actions`,
                  (member) => (
                    <div class="actions">
                      <ActionButton
                        class="button button-small"
                        label={t`Choose jobs`}
                        about={member.name ?? member.id}
                        onPress={edit(member)}
                      />
                      {member.name !== undefined && member.jobs?.[0] && (
                        <SignOutButton id={member.id} name={member.name} saleId={saleId} />
                      )}
                    </div>
                  ),
                  'end',
                ],
              ]}
            />
          )}
        </Loaded>
        <div class="actions">
          <ActionButton label={t`Add by account name`} onPress={edit({ id: '' })} />
        </div>
      </Panel>
      {edited.value && <JobsDialog saleId={saleId} member={edited.value} onClose={close} />}
    </SaleFrame>
  )
}

interface JobsDialogProps {
  readonly saleId: string
  readonly member: Member
  readonly onClose: () => void
}

function JobsDialog({ saleId, member, onClose }: JobsDialogProps): JSX.Element {
  const { http } = useApp()
  const account = useSignal(member.id)
  const jobs = useSignal(member.jobs ?? [])
  const bind = (job: SaleJob) => ({
    get value() {
      return jobs.value.includes(job)
    },
    set value(isChosen: boolean) {
      jobs.value = saleJobs.filter((one) => (one === job ? isChosen : jobs.value.includes(one)))
    },
  })
  async function save(): Promise<void> {
    const id = account.value.trim()
    if (!isId(id)) throw new FieldError('account', t`Enter an account name, without spaces.`)
    await apiOf(http).setSaleStaff({ id: saleId, subject: id, body: { jobs: jobs.value } })
    onClose()
  }
  return (
    <Dialog title={member.name ?? (member.id || t`Add by account name`)} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        {member.id === '' && <TextField label={t`Account name`} name="account" value={account} />}
        {saleJobs.map((job) => (
          <Checkbox key={job} label={`${jobWords[job]}: ${duties[job]}`} checked={bind(job)} />
        ))}
        <p class="hint">{t`With no job ticked, the person no longer works on this sale.`}</p>
      </Form>
    </Dialog>
  )
}
