/** The controls that move lots to another sale or return them to their owners, and the lists of withdrawn and moved lots. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { UnsoldLotsBody } from '../../../../protocol/office/copies.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, FieldError, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { useCreateOnce } from '../../staff/edits.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { Menu } from '../../staff/menu.tsx'
import { Panel, SelectField } from '../../staff/parts.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { loadProgress } from '../overview/sale-list.tsx'
import { findStage } from '../overview/stage.ts'
import { reportSkipped, useLotChanges } from './lot-changes.tsx'
import { LotLink } from './lot-link.tsx'

interface LotsProps {
  readonly sale: SaleBody
  readonly lots: readonly string[]
  /** The buttons are for the whole list, not for one of its rows. */
  readonly isAll?: boolean
}

const nameRow = ({ isAll, lots: [lot = ''] }: LotsProps) => (isAll ? {} : { about: t`lot ${lot}` })

function MarkButton(
  props: LotsProps & {
    readonly action: 'return' | 'restore'
    readonly label: string
    readonly question?: string
  },
): JSX.Element {
  const app = useApp()
  const { action, label, lots, question, sale } = props
  async function mark(): Promise<void> {
    if (question !== undefined && !(await app.ask(question, t`Bring back`))) return
    const marked = apiOf(app.http)[`${action}Lots`]({ id: sale.id, body: { lots: [...lots] } })
    reportSkipped(app, await marked)
  }
  return <ActionButton class="button button-small" label={label} {...nameRow(props)} onPress={mark} />
}

export function DisposeButtons(props: LotsProps): JSX.Element {
  const { isAll, lots, sale } = props
  const open = useOpenDialog()
  const showDialog = (close: () => void): JSX.Element => (
    <Dialog title={t`Move to another sale`} onClose={close}>
      <MoveForm {...props} onDone={close} />
    </Dialog>
  )
  return (
    <>
      {!sale.practice && (
        <RowButton
          label={isAll ? t`Move all ${lots.length} to another sale` : t`Move`}
          {...nameRow(props)}
          onPress={() => open(showDialog)}
        />
      )}
      <MarkButton
        {...props}
        action="return"
        label={isAll ? t`Return all ${lots.length} to their owners` : t`Return to owner`}
      />
    </>
  )
}

type Target = SaleBody & { readonly hasEnded: boolean }

/** The sales that can take lots from this one. The ones that have ended come last. */
async function loadTargets(http: HouseHttp, sale: SaleBody, nowMs: number): Promise<Target[]> {
  const sales = (await loadHeldSales(http)).filter(
    (one) =>
      one.id !== sale.id &&
      one.currency === sale.currency &&
      !one.practice &&
      !one.hidden &&
      one.permissions?.includes('lots.edit'),
  )
  const progress = await loadProgress(http, sales)
  return sales
    .map((one) => {
      const counts = progress.get(one.id)?.lotCounts
      return { ...one, hasEnded: counts !== undefined && findStage(one, counts, nowMs) === 'settle' }
    })
    .sort((one, other) => Number(one.hasEnded) - Number(other.hasEnded))
}

function MoveForm({ sale, lots, onDone }: LotsProps & { readonly onDone: () => void }): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const to = useSignal('')
  const changes = useLotChanges()
  const targets = useLive((http) => loadTargets(http, sale, app.session.serverNowMs()), [sale.id])
  const target = targets.data?.find(({ id }) => id === to.value)
  async function move(): Promise<void> {
    if (target === undefined) throw new FieldError('to', t`Choose the sale that gets the lots.`)
    const request = { to: target.id, lots: [...lots], ...changes.read() }
    const result = await sendOnce(request, (key) =>
      apiOf(app.http).moveLots({ id: sale.id, body: request, idempotencyKey: key }),
    )
    if (result.changed > 0) app.say(t`Lots moved: ${result.changed}.`, 'good')
    reportSkipped(app, result)
    onDone()
  }
  return (
    <Loaded from={targets}>
      {(sales) =>
        sales.length === 0 ? (
          <p>{t`There is no other sale in this currency. Use “Copy this sale” to start one with the unsold lots.`}</p>
        ) : (
          <Form submit={t`Move the lots`} onSubmit={move}>
            <p>{t`The lots keep their pictures and private fields, and this sale can no longer sell them. Any open offer of one is withdrawn. A published sale shows them immediately.`}</p>
            <SelectField
              label={t`Move to`}
              name="to"
              value={to}
              options={[
                ['', ''],
                ...sales.map(
                  ({ hasEnded, id, title }) => [id, hasEnded ? t`${title} (ended)` : title] as const,
                ),
              ]}
            />
            {target?.hasEnded && (
              <p
                class="office-warning"
                role="status"
              >{t`That sale has ended. With these lots it runs again, and cannot be settled until they have ended too.`}</p>
            )}
            {changes.fields}
          </Form>
        )
      }
    </Loaded>
  )
}

export function WithdrawnLotsPanel({
  withdrawn,
  ...props
}: Pick<LotsProps, 'sale'> & { readonly withdrawn: UnsoldLotsBody['lots'] }): JSX.Element {
  const title = t`Withdrawn lots`
  const forAll = withdrawn.length > 1 && (
    <Menu about={title} beside={<DisposeButtons {...props} lots={withdrawn.map(({ lot }) => lot)} isAll />} />
  )

  return (
    <Panel title={title} actions={forAll}>
      <Table
        rows={withdrawn}
        keyOf={({ lot }) => lot}
        empty=""
        columns={[
          [t`Lot`, (one) => <LotLink saleId={props.sale.id} {...one} />, 'title'],
          [
            t`Actions`,
            ({ lot }) => <Menu about={t`lot ${lot}`} beside={<DisposeButtons {...props} lots={[lot]} />} />,
            'acts',
          ],
        ]}
      />
    </Panel>
  )
}

export function GoneLotsPanel({
  gone,
  zone,
  ...props
}: Pick<LotsProps, 'sale'> & {
  readonly gone: UnsoldLotsBody['lots']
  readonly zone: string
}): JSX.Element {
  const sales = useLive((http) => loadHeldSales(http)).data
  const button = (lots: typeof gone, isAll: boolean): JSX.Element => (
    <MarkButton
      {...props}
      {...(lots.some(({ movedTo }) => movedTo) && {
        question: t`A moved lot is taken out of the other sale, and changes made to it there are lost.`,
      })}
      lots={lots.map(({ lot }) => lot)}
      isAll={isAll}
      action="restore"
      label={isAll ? t`Bring all back` : t`Bring back`}
    />
  )
  return (
    <Panel title={t`Moved and returned lots`}>
      <Table
        rows={gone}
        keyOf={({ lot }) => lot}
        empty=""
        columns={[
          [t`Lot`, (one) => <LotLink saleId={props.sale.id} {...one} />, 'title'],
          [
            t`Went to`,
            ({ movedTo: id }) =>
              id === undefined ? (
                t`Its owner`
              ) : (
                <a href={hashOf({ page: 'manage', id })}>
                  {sales?.find((one) => one.id === id)?.title ?? t`Another sale`}
                </a>
              ),
          ],
          [t`Date`, ({ at = 0 }) => momentInWords(at, zone), 'wide'],
          [t`Actions`, (one) => button([one], false), 'acts'],
        ]}
      />
      {gone.length > 1 && <div class="actions">{button(gone, true)}</div>}
    </Panel>
  )
}
