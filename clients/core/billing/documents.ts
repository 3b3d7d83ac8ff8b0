/** Downloads a file with its name and type. */
import { missingGlyphsHeader, readMissingGlyphs } from '../../../protocol/office/billing/documents.ts'
import type { ReadPath } from '../api/call.ts'
import type { HouseHttp } from '../http/http.ts'
import type { HttpResponse } from '../ports.ts'

export interface DownloadedFile {
  /** The file name that the server suggests. It has no folder. */
  readonly name: string
  readonly type: string
  readonly bytes: Uint8Array<ArrayBuffer>
  /** Characters that a PDF shows as boxes, because no configured font has them. */
  readonly missingGlyphs: readonly string[]
}

/** Downloads the response of any GET route with the client's token. Resolves only when all of it has arrived. */
export async function downloadFile(
  http: HouseHttp,
  path: ReadPath,
  query: object = {},
): Promise<DownloadedFile> {
  let headers: HttpResponse['headers'] = { get: () => null }
  const bytes = await http.bytes(path, query, (given) => {
    headers = given
  })
  const [, name = 'download'] = /filename="([^"]+)"/.exec(headers.get('content-disposition') ?? '') ?? []
  return {
    name: name.replace(/[/\\]|^\./g, '_'),
    type: headers.get('content-type') ?? 'application/octet-stream',
    bytes,
    missingGlyphs: readMissingGlyphs(headers.get(missingGlyphsHeader)),
  }
}
