/** The way to and from outside bidding platforms: a catalogue to upload there, and the import of their results. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { readSaleLots } from '../../../spreadsheets/catalogue/sale-lots.ts'
import type { PlatformCatalogue } from '../../../spreadsheets/platforms/live-auctioneers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { download } from '../../proofs/parts.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { Findings } from '../findings.tsx'

function describeWarnings({ estimate, images, number, title }: PlatformCatalogue['warnings']): string[] {
  const causes = [
    [t`The platform needs a low and a high estimate for these lots`, estimate],
    [t`These lot numbers are too long for the platform`, number],
    [t`The titles of these lots were shortened, and stand whole in the description`, title],
    [t`Only the first 20 pictures of these lots are listed`, images],
  ] as const
  return causes.flatMap(([cause, lots]) => (lots.length === 0 ? [] : `${cause}: ${lots.join(', ')}`))
}

export function PlatformExport({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const { http } = useApp()
  const warnings = useSignal<readonly string[]>([])
  async function save(): Promise<void> {
    const { writeLiveAuctioneers } = await import('../../../spreadsheets/platforms/live-auctioneers.ts')
    const file = writeLiveAuctioneers(await readSaleLots(http, sale.id), sale.currency, location.origin)
    warnings.value = describeWarnings(file.warnings)
    download(`${sale.title} LiveAuctioneers.csv`, [new Blob([file.csv])])
  }
  return (
    <Panel title={t`Outside platforms`}>
      <div class="actions">
        <ActionButton label={t`Export for LiveAuctioneers`} onPress={save} />
      </div>
      <Findings title={t`Please check`} lines={warnings.value} />
    </Panel>
  )
}

export function PlatformImport({ sale }: { readonly sale: SaleBody }): JSX.Element {
  const openDialog = useOpenDialog()
  async function open(): Promise<void> {
    const { ResultsImportDialog } = await import('./results-import.tsx')
    await openDialog((close) => <ResultsImportDialog sale={sale} onClose={close} />)
  }
  return (
    <Permitted to="results.import">
      <ActionButton label={t`Import a platform’s results`} onPress={open} />
    </Permitted>
  )
}
