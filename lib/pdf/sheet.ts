/** The content of a business document, such as an invoice. `renderPdf` in index.ts turns it into a PDF. */

/** A PNG or JPEG file, with its size in pixels. */
export interface Picture {
  readonly bytes: Uint8Array
  readonly width: number
  readonly height: number
}

/** The organisation's look. It applies to every page of a file. */
export interface Look {
  /** As `#rrggbb`. */
  readonly colour?: string | undefined
  readonly logo?: Picture | undefined
  /** Default: A4. */
  readonly paperSize?: 'a4' | 'letter' | undefined
}

export interface Column {
  readonly heading: string
  /** `text` wraps and takes the remaining width; a table has exactly one. `amount` is aligned right. */
  readonly kind: 'text' | 'label' | 'amount'
  /** Makes the column a box to write in, of at least this width in points. */
  readonly box?: number
}

export interface Row {
  readonly cells: readonly string[]
  /** Small print below the `text` cell. */
  readonly detail?: string
  /** Large print below that, to be read at arm's length. */
  readonly callout?: string
  /** A `group` row heads the rows after it, and is repeated if they continue on the next page. */
  readonly kind?: 'group' | 'sum'
}

export interface Table {
  readonly heading?: string
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  /** The least height of a row in points, for a table that is filled in by hand. */
  readonly rowHeight?: number
  /** The rows are blank lines, so those that do not fit on the page are left out. */
  readonly endsWithPage?: boolean
}

export interface Total {
  readonly label: string
  readonly amount: string
  readonly isStrong?: boolean
}

export type Block =
  | Table
  | { readonly totals: readonly Total[] }
  | { readonly heading?: string; readonly text: string }
  /** A paragraph of a letter, in larger type. */
  | { readonly paragraph: string }
  /** A QR code of `url`, with text beside it. On a screen the code is also a link. */
  | { readonly heading: string; readonly text: string; readonly url: string }

export interface Party {
  readonly name: string
  /** Each may have several lines. Absent and empty ones are left out. */
  readonly details: readonly (string | undefined)[]
}

/** A sheet starts on a new page and takes as many pages as it needs. */
export interface Sheet {
  readonly title: string
  /** Identifies the sheet at the foot of each page. */
  readonly reference: string
  readonly issuer: Party
  readonly recipient?: Party & { readonly label: string }
  readonly facts: readonly (readonly [label: string, value: string])[]
  readonly blocks: readonly Block[]
}

/** A sign with a QR code of `url`. Long text gets smaller type. A card is cut short only if a whole page cannot hold it. */
export interface Placard {
  readonly issuer: string
  readonly caption: string
  readonly title: string
  readonly text: string
  readonly facts: Sheet['facts']
  readonly url: string
  /** A few words beside the code. */
  readonly prompt: string
  /** The remaining fields are for cards. */
  readonly photo?: Picture | undefined
  /** A line below the title, such as the donor. */
  readonly credit?: string | undefined
  /** Restrictions. They follow `text`, and get their room first. */
  readonly conditions?: string | undefined
}

export interface Placards {
  /** A poster takes a page, and a card half a page unless its text needs more. A page holds 14 labels. */
  readonly size: 'poster' | 'card' | 'label'
  readonly placards: readonly Placard[]
}

export interface PdfOptions extends Look {
  /** A word that is drawn across every page. */
  readonly watermark?: string | undefined
  readonly title: string
  readonly language: 'en' | 'es'
  readonly createdAtMs: number
  /** Paths of extra font files. */
  readonly fonts: readonly string[]
  /** Turn it off if the bytes must be the same on every machine. Default: true. */
  readonly compress?: boolean
}

export interface Pdf {
  readonly bytes: Buffer
  /** The characters that were drawn as boxes, each once. */
  readonly missingGlyphs: readonly string[]
}

/** The messages to and from the thread that draws. */
export interface PdfJob {
  readonly id: number
  readonly sheets: readonly (Sheet | Placards)[]
  readonly options: PdfOptions
}
export type PdfResult = { readonly id: number } & ({ readonly pdf: Pdf } | { readonly error: unknown })
