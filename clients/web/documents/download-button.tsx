/** Saves a file from the server, such as an invoice, and warns if a PDF has characters that could not be drawn. */
import type { JSX } from 'preact'
import type { ReadPath } from '../../core/api/call.ts'
import { downloadFile } from '../../core/billing/documents.ts'
import type { App } from '../base/app.ts'
import { language, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { download } from '../proofs/parts.ts'

async function saveFile(app: App, path: ReadPath, query: object, saveAs?: string): Promise<void> {
  const { name, type, bytes, missingGlyphs } = await downloadFile(app.http, path, { language, ...query })
  download(saveAs ?? name, [new Blob([bytes], { type })])
  if (missingGlyphs.length > 0)
    app.say(
      t`The PDF shows boxes instead of ${missingGlyphs.join(' ')}. The server needs a font for these characters (MARTILLO_PDF_FONTS).`,
      'bad',
    )
}

interface DownloadButtonProps {
  readonly label: string
  /** Completes the label for screen readers. */
  readonly about?: string
  readonly class?: string
  /** A PDF is written in the language of the page. */
  readonly path: ReadPath
  readonly query?: object
  /** The file's name, for a response that gives none. */
  readonly saveAs?: string
}

export function DownloadButton({ path, query = {}, saveAs, ...button }: DownloadButtonProps): JSX.Element {
  const app = useApp()
  return <ActionButton {...button} onPress={() => saveFile(app, path, query, saveAs)} />
}
