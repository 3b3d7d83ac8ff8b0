/** Lists the Consignor fields that name no consignor, and lets staff add that consignor or choose a known one. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { ConsignorBody, UnmatchedBody } from '../../../../protocol/office/billing/consignors.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import { apiOf } from '../../../core/api/index.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { FieldError, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { loadTerms } from '../../staff/catalogue.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { Name, SelectField } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { saveRows } from '../catalogue/save-rows.ts'
import { ConsignorDialog } from './consignors-page.tsx'

const lotsListed = 10

const listLots = (lots: readonly string[]): string =>
  lots.slice(0, lotsListed).join(', ') + (lots.length > lotsListed ? `… (${lots.length})` : '')

interface UnmatchedProps {
  readonly saleId: SaleId
  readonly currency: string
  readonly unmatched: readonly UnmatchedBody[]
}

export function UnmatchedNames({ saleId, currency, unmatched }: UnmatchedProps): JSX.Element | null {
  const open = useOpenDialog()
  const termsCurrency = useSignal(currency)
  const mayEdit = useMay()('statements.edit')
  // The register is real, so a consignor who was added in a rehearsal would outlive it.
  const mayAdd = !isPractice(saleId)
  if (unmatched.length === 0) return null

  const add = ({ text }: UnmatchedBody) =>
    open((close) => <ConsignorDialog consignor={{ name: text }} currency={termsCurrency} onClose={close} />)
  const assign = (name: UnmatchedBody) =>
    open((close) => <AssignDialog saleId={saleId} name={name} onClose={close} />)
  const button = (label: string, name: UnmatchedBody, press: typeof add): JSX.Element => (
    <RowButton label={label} about={name.text} onPress={() => press(name)} />
  )

  return (
    <div class="office-warning">
      <strong>{t`These names match no consignor, so their lots are on no statement.`}</strong>
      {!mayAdd && <p>{t`Consignors are real records, so a practice sale cannot add one.`}</p>}
      <Table
        rows={unmatched}
        keyOf={({ text }) => text}
        empty=""
        columns={[
          [
            t`Name`,
            ({ text, isAmbiguous }) => (
              <span>
                <Name name={text} />
                {isAmbiguous && <span class="purchase-note">{t`Several consignors have this name.`}</span>}
              </span>
            ),
          ],
          [t`Lots`, ({ lots }) => listLots(lots)],
          [
            t`Actions`,
            (name) =>
              mayEdit ? (
                <div class="actions">
                  {button(t`Choose consignor`, name, assign)}
                  {mayAdd && !name.isAmbiguous && button(t`Add as new`, name, add)}
                </div>
              ) : (
                t`Ask a manager.`
              ),
            'end',
          ],
        ]}
      />
    </div>
  )
}

function AssignDialog(props: {
  readonly saleId: SaleId
  readonly name: UnmatchedBody
  readonly onClose: () => void
}): JSX.Element {
  const { saleId, name, onClose } = props
  const app = useApp()
  const list = useLive(async (http) => (await apiOf(http).listConsignors()).consignors)
  const chosenId = useSignal('')
  async function assign(consignors: readonly ConsignorBody[]): Promise<void> {
    const chosen = consignors.find(({ id }) => id === chosenId.value)
    if (chosen === undefined) throw new FieldError('consignor', t`Choose a consignor.`)
    const hasNamesake = consignors.some(
      (one) => one !== chosen && one.name.toLowerCase() === chosen.name.toLowerCase(),
    )
    const consignor = hasNamesake ? chosen.code : chosen.name
    if (consignor === undefined)
      throw new FieldError(
        'consignor',
        t`Several consignors have this name. First give this one a code under Office, Money, Consignors.`,
      )
    const numbers = new Set(name.lots)
    const rows = (await loadTerms(app.http, saleId))
      .flatMap(({ lots }) => lots)
      .filter(({ lot }) => numbers.has(lot))
      .map((seen) => ({ seen, changes: { consignor } }))
    const failures: string[] = []
    await saveRows(app, saleId, rows, '', ({ seen }, refused) => {
      if (refused?.error) failures.push(`${t`Lot ${seen.lot}`}: ${refused.error.message}`)
    })
    if (failures.length > 0) throw new InputError(failures.slice(0, 3).join(' '))
    onClose()
  }
  return (
    <Dialog title={name.text} onClose={onClose}>
      <Loaded from={list}>
        {(consignors) => (
          <Form submit={t`Save`} onSubmit={() => assign(consignors)}>
            <SelectField
              label={t`Consignor`}
              name="consignor"
              value={chosenId}
              hint={t`This changes the Consignor field of these lots: ${listLots(name.lots)}.`}
              options={[
                ['', ''],
                ...consignors.map(
                  (one) => [one.id, one.code ? `${one.name} (${one.code})` : one.name] as const,
                ),
              ]}
            />
          </Form>
        )}
      </Loaded>
    </Dialog>
  )
}
