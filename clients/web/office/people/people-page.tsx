/** The People page: find, add, import, invite and block people, and sign them in with a QR code. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PersonBody } from '../../../../protocol/guests.ts'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { PageHead, Panel, SelectField, SignInLink, useIsOperator } from '../../staff/parts.tsx'
import { confirmLocalLinks } from '../mail-sending.tsx'
import { AddPersonDialog } from './add-person.tsx'
import { type SaleChoice, saleOptions } from './fields.tsx'
import { GuestImportDialog } from './guest-import.tsx'
import { canInvite, InviteAllDialog } from './invite-all.tsx'
import { MergeDialog } from './merge-dialog.tsx'
import { PeopleList, usePeople } from './people-list.tsx'
import { BlockDialog, DetailsDialog, PaddleDialog, unblock } from './person-dialog.tsx'

/** `saleId` is the sale to filter by at first, or empty. */
export function PeoplePage({ saleId }: { readonly saleId: string }): JSX.Element {
  const app = useApp()
  const context = useLoad(() => Promise.all([loadHeldSales(app), app.http.signInMethods()]))
  return (
    <Loaded from={context}>
      {([sales, { email }]) => <People sales={sales} firstSaleId={saleId} hasMail={email === true} />}
    </Loaded>
  )
}

interface PeopleProps {
  readonly sales: readonly SaleBody[]
  readonly firstSaleId: string
  readonly hasMail: boolean
}

/** Everything that a button on the page needs to open a dialog and to report the result. */
interface Dialogs extends SaleChoice {
  open(dialog: JSX.Element): void
  onClose(): void
  onDone(message: string): void
}

function People({ sales, firstSaleId, hasMail }: PeopleProps): JSX.Element {
  const app = useApp()
  const isOperator = useIsOperator()
  const search = useSignal('')
  const saleId = useSignal(sales.some(({ id }) => id === firstSaleId) ? firstSaleId : '')
  const dialog = useSignal<JSX.Element | undefined>(undefined)
  const sale = sales.find(({ id }) => id === saleId.value)
  const list = usePeople(search.value, sale)
  const dialogs: Dialogs = {
    sales,
    sale,
    open(next) {
      dialog.value = next
    },
    onClose() {
      dialog.value = undefined
      void list.reload()
    },
    onDone(message) {
      dialogs.onClose()
      app.say(message, 'good')
    },
  }
  const canAdd = isOperator || sales.length > 0
  return (
    <>
      <PageHead title={t`People`}>{canAdd && <PageActions dialogs={dialogs} hasMail={hasMail} />}</PageHead>
      {!canAdd && <p class="hint">{t`Create a sale first. You can then add people to it.`}</p>}
      {!hasMail && (
        <p class="hint">{t`E-mail is not set up, so no invitations or notices are sent. To sign a guest in, show them their QR code.`}</p>
      )}
      <Panel title={t`Guests and bidders`}>
        <div class="field-pair">
          <TextField
            label={t`Search`}
            name="search"
            type="search"
            value={search}
            maxLength={searchLengthMax}
            hint={t`By name, e-mail, phone or paddle number.`}
          />
          <SelectField
            label={t`Show`}
            name="shown-sale"
            value={saleId}
            options={[['', t`Everyone`], ...saleOptions(sales)]}
            hint={t`Choose a sale to see its paddle numbers.`}
          />
        </div>
        <PeopleList
          list={list}
          hasPaddles={sale !== undefined}
          isSearching={search.value.trim() !== ''}
          actions={(person) => <PersonActions dialogs={dialogs} person={person} hasMail={hasMail} />}
        />
      </Panel>
      {dialog.value}
    </>
  )
}

interface ActionsProps {
  readonly dialogs: Dialogs
  readonly hasMail: boolean
}

function PageActions({ dialogs, hasMail }: ActionsProps): JSX.Element {
  const isOperator = useIsOperator()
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
      {isOperator && (
        <button
          type="button"
          class="button"
          onClick={() => dialogs.open(<MergeDialog {...dialogs} />)}
        >{t`Find duplicates`}</button>
      )}
      {hasMail && (
        <button
          type="button"
          class="button"
          onClick={() => dialogs.open(<InviteAllDialog {...dialogs} />)}
        >{t`Invite everyone`}</button>
      )}
    </>
  )
}

function PersonActions({
  dialogs,
  person,
  hasMail,
}: ActionsProps & { readonly person: PersonBody }): JSX.Element {
  const app = useApp()
  const { http } = app
  const isOperator = useIsOperator()
  const { id, name, blocked } = person
  const button = (label: string, press: () => unknown): JSX.Element => (
    <ActionButton
      class="button button-small"
      label={label}
      about={name}
      onPress={async () => await press()}
    />
  )
  async function showCode(): Promise<void> {
    const link = await apiOf(http).createBuyerSignInLink({
      id,
      body: {
        saleId: dialogs.sale?.id,
      },
    })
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
  async function toggleBlock(): Promise<void> {
    if (!blocked) return dialogs.open(<BlockDialog {...dialogs} person={person} />)
    await unblock(http, person, dialogs.sale, isOperator)
    dialogs.onDone(t`${name} is no longer blocked.`)
  }
  return (
    <div class="actions">
      {button(t`Edit`, () => dialogs.open(<DetailsDialog {...dialogs} person={person} />))}
      {!blocked &&
        dialogs.sales.length > 0 &&
        button(t`Paddle`, () => dialogs.open(<PaddleDialog {...dialogs} person={person} />))}
      {button(t`QR code`, showCode)}
      {hasMail && canInvite(person) && button(t`Invite`, invite)}
      {isOperator && button(t`Merge`, () => dialogs.open(<MergeDialog {...dialogs} person={person} />))}
      {button(blocked ? t`Unblock` : t`Block`, toggleBlock)}
    </div>
  )
}
