/** Downloads the accounts of a sale or of a month, and a sale's workbook. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AccountsFormat } from '../../../../protocol/office/billing/accounts.ts'
import { formatLocalTime } from '../../../../protocol/values/local-time.ts'
import { buildPath, type ReadPath } from '../../../core/api/call.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { language, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { DownloadButton } from '../../documents/download-button.tsx'
import { PageHead, Panel, SelectField } from '../../staff/parts.tsx'
import { formatZone } from '../../staff/typed-values.ts'
import { TaxReportPanel } from './tax-report.tsx'

const formatWords: Readonly<Record<AccountsFormat, string>> = {
  xlsx: t`Accounts as Excel`,
  csv: t`Accounts as CSV`,
  journal: t`Accounts as a journal`,
}

function FormatButtons({ path, query }: { readonly path: ReadPath; readonly query?: object }): JSX.Element {
  return (
    <div class="actions">
      {Object.entries(formatWords).map(([format, label]) => (
        <DownloadButton
          key={format}
          label={label}
          path={path}
          query={{ ...query, format, accountNames: 'readable' }}
        />
      ))}
    </div>
  )
}

export function SaleAccounts({ saleId }: { readonly saleId: string }): JSX.Element {
  return (
    <Panel title={t`Export this sale`}>
      <div class="actions">
        <DownloadButton
          label={isSaleroom() ? t`Winners and totals` : t`Winners, donors and totals`}
          path={buildPath('/sales/:id/workbook', { id: saleId })}
        />
        <span class="hint">{t`An Excel workbook with contact details.`}</span>
      </div>
      <FormatButtons path={buildPath('/sales/:id/accounts', { id: saleId })} />
      <p class="hint">{t`The accounts are double-entry. The journal is plain text, for hledger or Ledger.`}</p>
    </Panel>
  )
}

/** Only an operator or a bookkeeper may export all sales. */
export function ExportsPage(): JSX.Element {
  const zone = useLive(async (http) => (await http.signInMethods()).organisation.timeZone)
  return (
    <>
      <PageHead title={t`Exports`} />
      <Panel title={t`Export a month`}>
        <Loaded from={zone}>{(name) => <MonthFields zone={name} />}</Loaded>
      </Panel>
      {zone.data !== undefined && <TaxReportPanel zone={zone.data} />}
    </>
  )
}

const yearsListed = 11

/** Two lists, because Firefox and Safari have no field for a month. */
function MonthFields({ zone }: { readonly zone: string }): JSX.Element {
  const today = formatLocalTime(useApp().session.serverNowMs(), zone)
  const year = useSignal(today.slice(0, 4))
  const month = useSignal(today.slice(5, 7))
  const years = Array.from({ length: yearsListed }, (_, ago) => String(Number(today.slice(0, 4)) - ago))
  const months = Array.from(
    { length: 12 },
    (_, at) =>
      [
        String(at + 1).padStart(2, '0'),
        new Date(2000, at, 15).toLocaleString(language, { month: 'long' }),
      ] as const,
  )
  return (
    <>
      <div class="field-pair">
        <SelectField
          label={t`Month`}
          name="month"
          value={month}
          options={months}
          hint={t`All sales and auctions, by the date in ${formatZone(zone)}.`}
        />
        <SelectField label={t`Year`} name="year" value={year} options={years.map((one) => [one, one])} />
      </div>
      <FormatButtons
        path={buildPath('/accounts-export', {})}
        query={{ month: `${year.value}-${month.value}` }}
      />
    </>
  )
}
