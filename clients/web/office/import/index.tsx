/** The catalogue import, for the sale's page. The readers and the later steps are loaded once a file is chosen. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import type { ChosenLots } from '../../../spreadsheets/catalogue/photos.ts'
import type { App } from '../../base/app.ts'
import { InputError } from '../../base/errors.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { language, t } from '../../base/text.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { download } from '../../proofs/parts.ts'
import { useLeaveWarning } from '../../staff/edits.ts'
import { Name, Panel } from '../../staff/parts.tsx'
import { FileDrop } from './file-drop.tsx'
import type { StepsProps } from './steps.tsx'
import './import.css'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'

interface CatalogueImportProps {
  readonly app: App
  readonly sale: SaleBody
}

function failToLoad(): never {
  throw new InputError(t`This part of the page could not be loaded.`)
}

const isPhoto = ({ name, type }: File): boolean =>
  type.startsWith('image/') || /\.(jpe?g|png|webp|avif|hei[cf])$/i.test(name)

const cameraName = /^(image|img|photo|dsc[a-z]?|pxl)[\d_ -]*\./i

/** A file replaces an earlier one with its name, unless a camera named it: a phone may call every photo `image.jpg`. */
function addPhotos(earlier: readonly File[], added: readonly File[]): File[] {
  const byName = new Map(earlier.map((file) => [file.name, file]))
  for (const file of added) {
    const isTaken = (name: string): boolean => (byName.get(name) ?? file).size !== file.size
    let { name } = file
    for (let copy = 2; cameraName.test(file.name) && isTaken(name); copy++)
      name = file.name.replace('.', ` (${copy}).`)
    byName.set(name, name === file.name ? file : new File([file], name, { type: file.type }))
  }
  return [...byName.values()]
}

/** A panel with its own heading. */
export function CatalogueImport({ sale }: CatalogueImportProps): JSX.Element {
  /** `turn` tells a corrected file from the earlier one with the same name. */
  const chosen = useSignal<{ readonly file?: File; readonly turn: number }>({ turn: 0 })
  const photos = useSignal<readonly File[]>([])
  const isBusy = useSignal(false)
  const chosenLots = useSignal<ChosenLots>(new Map())
  useLeaveWarning(isBusy.value || chosenLots.value.size > 0)
  const result = useSignal<readonly string[]>([])
  const status = useRef<HTMLDivElement>(null)
  const { file, turn } = chosen.value

  /** Either box takes both kinds of file, so that a whole folder's contents can be dropped at once. */
  function take(files: readonly File[], isCatalogueBox: boolean): void {
    if (isBusy.value) return
    result.value = []
    const others = files.filter((one) => !isPhoto(one))
    const table = others.find(({ name }) => /\.(xlsx|csv|tsv)$/i.test(name)) ?? (isCatalogueBox && others[0])
    if (table) chosen.value = { file: table, turn: turn + 1 }
    const added = files.filter((one) => (table ? isPhoto(one) : !/^(\.|thumbs\.db$)/i.test(one.name)))
    if (added.length > 0) photos.value = addPhotos(photos.value, added)
  }
  function removeFile(): void {
    chosen.value = { turn: turn + 1 }
  }
  function removePhotos(): void {
    photos.value = []
    chosenLots.value = new Map()
  }
  function finish(lines: readonly string[]): void {
    removeFile()
    removePhotos()
    result.value = lines
    status.current?.focus()
  }

  return (
    <Panel title={t`Import a catalogue`}>
      <fieldset class="import-step field-pair" disabled={isBusy.value}>
        <FileDrop
          label={t`Catalogue file`}
          name="import-file"
          hint={t`Your own spreadsheet, as Excel (.xlsx) or CSV, with one row for each lot. Import it again to update the lots.`}
          accept=".xlsx,.csv,.tsv,.txt,.json"
          choose={t`Choose a file`}
          onFiles={(files) => take(files, true)}
        >
          {file === undefined ? (
            <Templates currency={sale.currency} />
          ) : (
            <Chosen name={file.name} remove={t`Remove the file`} onRemove={removeFile} />
          )}
        </FileDrop>
        <FileDrop
          label={t`Pictures`}
          name="import-photos"
          hint={t`Choose them as they are, and then say which lot each one shows. A name such as 12.jpg or Spa day.jpg finds its lot by itself. You can also add them later, without the spreadsheet.`}
          accept="image/jpeg,image/png,image/webp,image/avif"
          multiple
          choose={t`Choose pictures`}
          onFiles={(files) => take(files, false)}
        >
          {photos.value.length > 0 && (
            <Chosen
              name={t`Pictures chosen: ${photos.value.length}`}
              remove={t`Remove the pictures`}
              onRemove={removePhotos}
            />
          )}
        </FileDrop>
      </fieldset>
      {(file !== undefined || photos.value.length > 0) && (
        <LaterSteps
          key={turn}
          sale={sale}
          file={file}
          isBusy={isBusy}
          photos={photos.value}
          chosenLots={chosenLots}
          onFinished={finish}
        />
      )}
      <div class="import-result" role="status" tabIndex={-1} ref={status}>
        {result.value.map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
    </Panel>
  )
}

function Templates({ currency }: { readonly currency: string }): JSX.Element {
  async function saveTemplate(format: 'xlsx' | 'csv'): Promise<void> {
    const { makeTemplate } = await import('../../../spreadsheets/catalogue/template.ts').catch(failToLoad)
    const content = await makeTemplate(format, { currency, language, hasDonors: !isSaleroom() })
    download(`${t`Catalogue`.toLowerCase()}.${format}`, [new Blob([content])])
  }
  return (
    <div class="actions">
      <ActionButton
        class="button button-small"
        label={t`Excel template`}
        onPress={() => saveTemplate('xlsx')}
      />
      <ActionButton class="button button-small" label={t`CSV template`} onPress={() => saveTemplate('csv')} />
    </div>
  )
}

function Chosen(props: {
  readonly name: string
  readonly remove: string
  readonly onRemove: () => void
}): JSX.Element {
  return (
    <div class="actions">
      <Name name={props.name} />
      <button type="button" class="button button-small button-quiet" onClick={props.onRemove}>
        {props.remove}
      </button>
    </div>
  )
}

function LaterSteps(props: StepsProps): JSX.Element {
  const module = useSnapshot(() => import('./steps.tsx').catch(failToLoad))
  return <Loaded from={module}>{({ Steps }) => <Steps {...props} />}</Loaded>
}
