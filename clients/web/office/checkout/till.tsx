/** What each cashier took on one day, by method. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { paymentMethods } from '../../../../protocol/office/billing/invoice-terms.ts'
import type { MethodTotalBody, TillBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { Field } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { formatSigned, methodWords } from '../../invoices/words.ts'
import { CappedWarning, Name, Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { formatZone } from '../../staff/typed-values.ts'

export function TillPanel({ saleId }: { readonly saleId: string }): JSX.Element {
  const day = useSignal('')
  const load = useLive(
    (http) => apiOf(http).getTill({ id: saleId, query: { day: day.value || undefined } }),
    [day.value],
  )
  return (
    <Panel title={t`Till`}>
      <Loaded from={load}>
        {(till) => (
          <>
            <div class="checkout-filter">
              <Field label={t`Day`} name="day" hint={formatZone(till.timeZone)}>
                {(control) => (
                  <input
                    {...control}
                    type="date"
                    value={day.value || till.day}
                    onChange={(event) => {
                      day.value = event.currentTarget.value
                    }}
                  />
                )}
              </Field>
            </div>
            {(day.value || till.day) === till.day && <Takings till={till} />}
          </>
        )}
      </Loaded>
    </Panel>
  )
}

type Row = TillBody['cashiers'][number]

function Takings({ till }: { readonly till: TillBody }): JSX.Element {
  const { cashiers, currency, paidOut, refunded } = till
  const all: readonly Row[] = cashiers.length > 1 ? [{ ...till, byName: t`All cashiers` }] : []
  const showTakings = (taken: MethodTotalBody | undefined) => taken && formatSigned(taken.net, currency)
  return (
    <>
      <CappedWarning {...till} />
      <Table<Row>
        rows={[...cashiers, ...all]}
        keyOf={({ by, byName }) => by ?? byName ?? ''}
        empty={t`No payments were recorded on this day.`}
        columns={[
          [t`Cashier`, ({ by, byName }) => <Name name={byName ?? by ?? t`Automatic`} />],
          ...paymentMethods.map(
            (method) =>
              [
                methodWords[method],
                ({ methods }: Row) => showTakings(methods.find((one) => one.method === method)),
                'end',
              ] as const,
          ),
          [t`Total`, ({ net }) => <strong>{formatSigned(net, currency)}</strong>, 'end'],
        ]}
      />
      {paidOut !== undefined && (
        <p class="hint">{t`Cash payouts to consignors of ${formatSigned(paidOut, currency)} have been deducted.`}</p>
      )}
      {refunded > 0 && (
        <p class="hint">{t`Refunds of ${formatSigned(refunded, currency)} have been deducted.`}</p>
      )}
    </>
  )
}
