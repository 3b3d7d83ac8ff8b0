/** The Staff page: who works here, and who does what in a sale. Only an operator invites and removes people. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { StaffMemberBody } from '../../../../protocol/office/sign-in.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Menu } from '../../staff/menu.tsx'
import { Contact, Name, PageHead, Panel, SelectField, SignInLink, useIsOperator } from '../../staff/parts.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { saleOptions } from '../people/fields.tsx'
import { RemovalDialog, SignOutButton } from './end-access.tsx'
import { type Invitation, InvitePanel, roleWords } from './invite-staff.tsx'
import { JobsDialog, type Member } from './jobs-dialog.tsx'
import { describeJobs } from './words.ts'

/** Shows the jobs in the latest sale at first. */
export function StaffPage(): JSX.Element {
  const isOperator = useIsOperator()
  const load = useLive(async (http) =>
    (await loadHeldSales(http)).filter(({ permissions }) => permissions?.includes('sale.staff')),
  )
  const chosenId = useSignal('')
  return (
    <>
      <PageHead title={t`Staff`} />
      <Loaded from={load}>
        {(sales) => {
          const sale =
            sales.find(({ id }) => id === chosenId.value) ??
            sales.find(({ practice }) => !practice) ??
            sales[0]
          const choice = {
            get value(): string {
              return sale?.id ?? ''
            },
            set value(id: string) {
              chosenId.value = id
            },
          }
          // Once the user works here, a colleague's newer sale must not take this one's place.
          function keepChoice(): void {
            chosenId.value ||= choice.value
          }
          return (
            <div class="stack" onKeyDownCapture={keepChoice} onClickCapture={keepChoice}>
              {sale && (
                <SelectField
                  label={t`Show the jobs in`}
                  name="sale"
                  value={choice}
                  options={saleOptions(sales)}
                />
              )}
              {sale || isOperator ? (
                <Staff key={sale?.id} sale={sale} />
              ) : (
                <p class="hint">{t`There are no sales yet.`}</p>
              )}
            </div>
          )
        }}
      </Loaded>
    </>
  )
}

/** The same page, reached from one sale. */
export function SaleStaffPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const load = useLive((http) => http.sale(saleId), [saleId])
  return (
    <Loaded from={load}>
      {(sale) => (
        <SaleFrame saleId={saleId} sale={sale} current="jobs">
          <Staff sale={sale} />
        </SaleFrame>
      )}
    </Loaded>
  )
}

interface Row extends Member {
  /** Present for invited staff, if an operator reads the page. */
  readonly invited?: StaffMemberBody
  readonly takesJobs?: boolean
}

async function loadRows(http: HouseHttp, sale: SaleBody | undefined, isOperator: boolean): Promise<Row[]> {
  const [all, inSale] = await Promise.all([
    isOperator ? apiOf(http).listStaff() : undefined,
    sale && apiOf(http).listSaleStaff({ id: sale.id }),
  ])
  const rows = new Map<string, Row>()
  for (const member of inSale ? [...inSale.staff, ...inSale.available] : [])
    rows.set(member.id, { ...member, takesJobs: true })
  for (const invited of all?.staff ?? [])
    rows.set(invited.id, { ...rows.get(invited.id), id: invited.id, name: invited.name, invited })
  // A sale still names the people who were removed from the staff.
  return [...rows.values()].filter(({ invited, name }) => !isOperator || invited || name === undefined)
}

function Staff({ sale }: { readonly sale: SaleBody | undefined }): JSX.Element {
  const isOperator = useIsOperator()
  const list = useLive((http) => loadRows(http, sale, isOperator))
  const dialog = useSignal<JSX.Element | undefined>(undefined)
  function open(next: JSX.Element | undefined): void {
    dialog.value = next
  }
  const close = (): void => open(undefined)
  const showLink = (invitation: Invitation): void =>
    open(
      <Dialog title={invitation.name} onClose={close}>
        {invitation.note !== undefined && <p>{invitation.note}</p>}
        <SignInLink {...invitation} />
      </Dialog>,
    )
  const chooseJobs = (member: Member): void =>
    open(sale && <JobsDialog saleId={sale.id} sellerId={sale.sellerId} member={member} onClose={close} />)
  const actions = (row: Row): JSX.Element => (
    <Menu
      about={row.name ?? row.id}
      beside={
        row.takesJobs && (
          <RowButton label={t`Choose jobs`} about={row.name ?? row.id} onPress={() => chooseJobs(row)} />
        )
      }
    >
      {row.invited ? (
        <OperatorActions member={row.invited} showLink={showLink} open={open} />
      ) : (
        sale &&
        row.name !== undefined &&
        row.jobs?.[0] && <SignOutButton id={row.id} name={row.name} saleId={sale.id} />
      )}
    </Menu>
  )
  return (
    <>
      <Panel title={t`Current staff`}>
        <p class="hint">
          {isOperator
            ? t`Each person sees only the pages of their jobs. Operators need no job.`
            : t`Each person sees only the pages of their jobs. An operator invites new people.`}
        </p>
        <Loaded from={list}>
          {(rows) => (
            <Table
              rows={rows}
              keyOf={({ id }) => id}
              empty={t`You have not invited anyone yet.`}
              columns={[
                [t`Name`, ({ id, name = id }) => <Name name={name} />, 'title'],
                [t`E-mail`, ({ invited }) => invited?.email && <Contact email={invited.email} />, 'wide'],
                isOperator && [t`Role`, ({ invited }) => invited && roleWords[invited.role]],
                sale !== undefined && [
                  t`Jobs`,
                  ({ isAuctioneer, jobs = [], takesJobs }) =>
                    takesJobs && (isAuctioneer ? t`Auctioneer` : describeJobs(jobs)),
                ],
                [t`Actions`, actions, 'acts'],
              ]}
            />
          )}
        </Loaded>
        {sale && (
          <div class="actions">
            <ActionButton label={t`Add by account name`} onPress={async () => chooseJobs({ id: '' })} />
          </div>
        )}
      </Panel>
      {isOperator && <InvitePanel sale={sale} onInvited={showLink} />}
      {dialog.value}
    </>
  )
}

interface OperatorActionsProps {
  readonly member: StaffMemberBody
  showLink(invitation: Invitation): void
  open(dialog: JSX.Element | undefined): void
}

function OperatorActions({ member, showLink, open }: OperatorActionsProps): JSX.Element {
  const app = useApp()
  const { id, name, role } = member
  async function revokeLinks(): Promise<void> {
    const question = tGuests`Sign out every guest who used a QR code from ${name}? This cannot be undone. Guests who have bid then need an e-mail code, or a QR code from an operator.`
    if (!(await app.ask(question, tGuests`Revoke guest links`))) return
    await apiOf(app.http).revokeGuestLinks({ id })
    app.say(t`The links are revoked.`, 'good')
  }
  return (
    <>
      <RowButton
        label={t`QR code`}
        about={name}
        onPress={async () => showLink({ name, link: await apiOf(app.http).createStaffSignInLink({ id }) })}
      />
      <SignOutButton {...member} />
      {(role === 'seller' || role === 'volunteer') && (
        <RowButton label={tGuests`Revoke guest links`} about={name} onPress={revokeLinks} />
      )}
      <RowButton
        label={t`Remove`}
        about={name}
        onPress={() => open(<RemovalDialog {...member} onClose={() => open(undefined)} />)}
      />
    </>
  )
}
