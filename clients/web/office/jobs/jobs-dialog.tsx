/** Chooses what one member of staff does in a sale. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { type SaleJob, saleJobs } from '../../../../protocol/http/permissions.ts'
import { isId, type SaleId, type SubjectId } from '../../../../protocol/ids.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { isSellerOrOperator } from '../../staff/catalogue.ts'
import { jobWords } from './words.ts'

export interface Member {
  /** Empty until an account name is typed. */
  readonly id: string
  readonly name?: string
  readonly jobs?: readonly SaleJob[]
  readonly isAuctioneer?: boolean
}

export const duties: Readonly<Record<SaleJob, string>> = {
  manager: t`everything, including reserves, consignors and jobs`,
  clerk: t`runs the lots from the desk, and enters pledges`,
  cashier: t`invoices, payments, discounts and refunds`,
  door: t`adds bidders, and gives out paddles`,
}

interface JobsDialogProps {
  readonly saleId: SaleId
  readonly sellerId: string
  readonly member: Member
  readonly onClose: () => void
}

export function JobsDialog({ saleId, sellerId, member, onClose }: JobsDialogProps): JSX.Element {
  const app = useApp()
  const { http } = app
  const isAuctioneer = useSignal(member.isAuctioneer === true)
  const choosesAuctioneers = isSellerOrOperator(app, sellerId)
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
    const staysAuctioneer = choosesAuctioneers && isAuctioneer.value
    const newJobs = staysAuctioneer ? [] : jobs.value
    // Setting jobs also ends the person's place among the auctioneers.
    if (!staysAuctioneer || member.jobs?.[0])
      await apiOf(http).setSaleStaff({ id: saleId, subject: id, body: { jobs: newJobs } })
    if (staysAuctioneer) {
      const { auctioneers = [], version } = await http.sale(saleId)
      await http.editSale(saleId, { auctioneers: [...new Set([...auctioneers, id as SubjectId])], version })
    }
    onClose()
  }
  return (
    <Dialog title={member.name ?? (member.id || t`Add by account name`)} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        {member.id === '' && <TextField label={t`Account name`} name="account" value={account} />}
        {choosesAuctioneers && (
          <Checkbox label={t`Auctioneer: everything except reserves and jobs`} checked={isAuctioneer} />
        )}
        {!(choosesAuctioneers && isAuctioneer.value) &&
          saleJobs.map((job) => (
            <Checkbox key={job} label={`${jobWords[job]}: ${duties[job]}`} checked={bind(job)} />
          ))}
        <p class="hint">{t`With no job ticked, the person no longer works on this sale.`}</p>
      </Form>
    </Dialog>
  )
}
