/** Chooses what one member of staff does in a sale. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import { type SaleJob, saleJobs } from '../../../../protocol/http/permissions.ts'
import { isId, type SaleId, type SubjectId } from '../../../../protocol/ids.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Checkbox, FieldError, Form } from '../../base/ui/form.tsx'
import { isSellerOrOperator } from '../../staff/catalogue.ts'
import { isEmpty, useEdits } from '../../staff/edits.ts'
import { useIsOperator } from '../../staff/parts.tsx'
import { findStaff, PersonField, warnOfNoMatch } from '../../staff/person-field.tsx'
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
  cataloguer: t`adds and edits lots until they have a result, without reserves or money`,
}

interface JobsDialogProps {
  readonly saleId: SaleId
  readonly sellerId: string
  readonly member: Member
  readonly onClose: () => void
}

const tickJobs = (jobs: readonly SaleJob[] = []): Record<SaleJob, boolean> =>
  Object.fromEntries(saleJobs.map((job) => [job, jobs.includes(job)])) as Record<SaleJob, boolean>

export function JobsDialog({ saleId, sellerId, member, onClose }: JobsDialogProps): JSX.Element {
  const app = useApp()
  const { http } = app
  const choosesAuctioneers = isSellerOrOperator(app, sellerId)
  const isOperator = useIsOperator()
  const account = useSignal(member.id)
  const edits = useEdits({ ...tickJobs(member.jobs), isAuctioneer: member.isAuctioneer === true })
  const isAuctioneer = edits.bind('isAuctioneer')

  async function findColleagues(reader: HouseHttp, typed: string) {
    if (isOperator) return findStaff(reader, typed)
    return (await apiOf(reader).listSaleStaff({ id: saleId })).available.filter(matchPerson(typed))
  }

  /** Resolves with `undefined` if the text matches nobody, and the user has stopped there. */
  async function findTypedId(): Promise<string | undefined> {
    const subject = account.value.trim()
    if (member.id !== '') return subject

    const { matched } = await apiOf(http).setSaleStaff({
      id: saleId,
      subject,
      body: { jobs: [], dryRun: true },
    })
    if (matched !== undefined) return matched.id
    return (await app.ask(warnOfNoMatch(subject), t`Add anyway`)) ? subject : undefined
  }

  async function save(): Promise<void> {
    const id = await findTypedId()
    if (id === undefined) return
    if (!isId(id)) throw new FieldError('account', t`Enter an account name, without spaces.`)

    // The request replaces all of the person's jobs, so the edits are laid over the latest ones.
    const { staff } = await apiOf(http).listSaleStaff({ id: saleId })
    const latest = staff.find((one) => one.id === id)
    const ticks = { ...tickJobs(latest?.jobs), ...edits.changes }
    const wantsAuctioneer = isEmpty(edits.changes) ? latest?.isAuctioneer : isAuctioneer.value
    const staysAuctioneer = choosesAuctioneers && wantsAuctioneer === true
    const newJobs = staysAuctioneer ? [] : saleJobs.filter((job) => ticks[job])

    // Setting jobs also ends the person's place among the auctioneers.
    if (!staysAuctioneer || latest?.jobs[0])
      await apiOf(http).setSaleStaff({ id: saleId, subject: id, body: { jobs: newJobs } })
    if (staysAuctioneer) {
      const { auctioneers = [], version } = await http.sale(saleId)
      await apiOf(http).editSale({
        id: saleId,
        body: { auctioneers: [...new Set([...auctioneers, id as SubjectId])], version },
      })
    }
    onClose()
  }
  return (
    <Dialog title={member.name ?? (member.id || t`Add by account name`)} onClose={onClose}>
      <Form submit={t`Save`} onSubmit={save}>
        {member.id === '' && <PersonField value={account} find={findColleagues} />}
        {choosesAuctioneers && (
          <Checkbox label={t`Auctioneer: everything except reserves and jobs`} checked={isAuctioneer} />
        )}
        {!(choosesAuctioneers && isAuctioneer.value) &&
          saleJobs.map((job) => (
            <Checkbox key={job} label={`${jobWords[job]}: ${duties[job]}`} checked={edits.bind(job)} />
          ))}
        <p class="hint">{t`With no job ticked, the person no longer works on this sale.`}</p>
      </Form>
    </Dialog>
  )
}
