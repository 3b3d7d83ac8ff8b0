/** Lays out a sheet on A4 pages. Lengths are in points. The generators yield wherever the work may be interrupted. */
import { darkenForText } from '../runtime/colour.ts'
import type { Column, Party, PdfOptions, Picture, Row, Sheet, Table, Total } from './sheet.ts'
import type { Line, Style, Typesetter } from './typesetter.ts'

/** A line of text, a QR code, a picture or a filled rectangle, by its upper left corner. */
export type Mark = { readonly x: number; readonly y: number } & (
  | { readonly line: Line }
  | { readonly url: string; readonly side: number }
  | { readonly picture: Picture; readonly width: number; readonly height: number }
  | { readonly width: number; readonly height: number; readonly colour: string }
)

/** The bottom margin leaves room for the footer, also when the page is printed on US Letter. */
const page = { left: 50, right: 545, top: 52, bottom: 765, width: 495 }
export const colours = {
  ink: '#1d1b18',
  grey: '#6a645b',
  rule: '#d8d1c5',
  tint: '#f5f1ea',
  accent: '#8a5a1e',
}
const { accent, grey, ink, rule, tint } = colours

const styles = {
  title: { size: 20, face: 'serif', colour: ink },
  issuer: { size: 14, face: 'serif', colour: ink },
  body: { size: 9, face: 'regular', colour: ink },
  letter: { size: 11, face: 'regular', colour: ink },
  quiet: { size: 8.5, face: 'regular', colour: grey },
  strong: { size: 10, face: 'bold', colour: ink },
  callout: { size: 13, face: 'bold', colour: ink },
  caption: { size: 7.5, face: 'bold', colour: accent },
  heading: { size: 7, face: 'bold', colour: grey },
  cell: { size: 8.5, face: 'regular', colour: ink },
  sum: { size: 8.5, face: 'bold', colour: ink },
  small: { size: 7, face: 'regular', colour: grey },
} as const satisfies Record<string, Style>

const gap = 12
const blockGap = 16
const padding = 5
/** About 37 mm, which a phone reads from paper even if the address is long. */
const codeSide = 104
/** With very large amounts, the other columns shrink so that the text column keeps this width. */
const narrowestText = 130
/** An address with more lines is run together, so that the head of a sheet always fits on its page. */
const addressLines = 14

export const heightOf = (lines: readonly Line[]): number => lines.reduce((sum, { height }) => sum + height, 0)

/** The largest size at which the whole picture fits a box. */
export function fitPicture(picture: Picture, across: number, down: number) {
  const scale = Math.min(across / picture.width, down / picture.height)
  return { picture, width: picture.width * scale, height: picture.height * scale }
}

/** A table's columns, with their places on the page. */
interface Grid {
  readonly columns: readonly (Column & { readonly x: number; readonly width: number })[]
  /** The factor for the font size of all columns but the text column. */
  readonly scale: number
}

export class Layout {
  readonly #type: Typesetter
  readonly #sheet: Sheet
  readonly #options: PdfOptions
  readonly #pages: Mark[][] = [[]]
  #y = page.top

  constructor(typesetter: Typesetter, sheet: Sheet, options: PdfOptions) {
    this.#type = typesetter
    this.#sheet = sheet
    this.#options = options
  }

  *paginate(): Generator<void, readonly (readonly Mark[])[]> {
    yield* this.#addHead()
    const { blocks } = this.#sheet
    for (const [at, block] of blocks.entries()) {
      const reserved = at === blocks.length - 2 ? this.#measureClosingNote() : 0
      if ('columns' in block) yield* this.#addTable(block, reserved)
      else if ('totals' in block) this.#addTotals(block.totals, reserved)
      else if ('url' in block) this.#addCode(block.heading, block.text, block.url, reserved)
      else if ('paragraph' in block) this.#addText(undefined, block.paragraph, reserved, styles.letter)
      else this.#addText(block.heading, block.text, reserved)
      this.#y += blockGap
      yield
    }
    const reference = this.#type.wrap(this.#sheet.reference, styles.small, page.width - 90)
    const count = this.#pages.length
    for (const [at, marks] of this.#pages.entries()) {
      const number =
        this.#options.language === 'es' ? `Página ${at + 1} de ${count}` : `Page ${at + 1} of ${count}`
      const y = page.bottom + 16
      marks.push(
        { x: page.left, y: y - 5, width: page.width, height: 0.4, colour: rule },
        ...stack(reference, page.left, y),
        ...stack(this.#type.wrap(number, styles.small), page.right, y, true),
      )
      yield
    }
    return this.#pages
  }

  /** The height that the block before a closing note reserves below itself, so that the note never has a page of its own. */
  #measureClosingNote(): number {
    const last = this.#sheet.blocks.at(-1)
    if (last === undefined || !('text' in last) || last.heading !== undefined) return 0
    const lines = this.#type.wrap(last.text, styles.quiet, page.width)
    return lines.length === 0 ? 0 : blockGap + heightOf(lines.slice(0, 8))
  }

  *#addHead(): Generator<void> {
    const { title, issuer, recipient, facts } = this.#sheet
    const logo = this.#options.logo && fitPicture(this.#options.logo, 96, 52)
    const indent = logo === undefined ? 0 : logo.width + gap
    const heading = this.#type.wrap(title, styles.title, 232 - indent / 2)
    const room = page.width - indent - 2 * gap - Math.max(0, ...heading.map(({ width }) => width))
    const from = this.#wrapParty(issuer, styles.issuer, styles.quiet, room)
    yield
    if (logo !== undefined) this.#put([{ ...logo, x: page.left, y: this.#y + 7 }])
    this.#put(stack(from, page.left + indent, this.#y + 7), stack(heading, page.right, this.#y, true))
    this.#y += Math.max(Math.max(heightOf(from), logo?.height ?? 0) + 7, heightOf(heading)) + gap
    this.#fill(1, this.#options.colour ?? accent)
    this.#y += 16
    yield
    const to = recipient && [
      ...this.#wrapCaption(recipient.label),
      ...this.#wrapParty(recipient, styles.strong, styles.body),
    ]
    this.#put(stack(to ?? [], page.left, this.#y))
    const bottom = this.#y + heightOf(to ?? [])
    for (const [label, value] of facts) {
      const labelLines = this.#type.wrap(label, styles.quiet)
      const lines = this.#type.wrap(value, styles.body, 215 - gap - (labelLines[0]?.width ?? 0))
      this.#put(stack(labelLines, page.right - 215, this.#y + 0.5), stack(lines, page.right, this.#y, true))
      this.#y += heightOf(lines) + 2
    }
    this.#y = Math.max(this.#y, bottom) + 22
  }

  #wrapParty({ name, details }: Party, nameStyle: Style, style: Style, width = 260): Line[] {
    const lines = details.flatMap((text) => text?.split('\n') ?? [])
    const text = lines.join(lines.length > addressLines ? ', ' : '\n')
    return [...this.#type.wrap(name, nameStyle, width), ...this.#type.wrap(text, style, width)]
  }

  #wrapCaption(text = ''): Line[] {
    const colour = darkenForText(this.#options.colour ?? accent)
    const lines = this.#type.wrap(text.toUpperCase(), { ...styles.caption, colour }, page.width)
    return lines.map((line) => ({ ...line, height: line.height + 3 }))
  }

  #addText(
    heading: string | undefined,
    text: string,
    reserved: number,
    style: Style = heading === undefined ? styles.quiet : styles.body,
  ): void {
    const lines = [...this.#wrapCaption(heading), ...this.#type.wrap(text, style, page.width)]
    this.#makeRoom(heightOf(lines.slice(0, 8)) + (lines.length <= 8 ? reserved : 0))
    for (const line of lines) {
      this.#makeRoom(line.height + (line === lines.at(-1) ? reserved : 0))
      this.#put([{ line, x: page.left, y: this.#y }])
      this.#y += line.height
    }
  }

  #addCode(heading: string, text: string, url: string, reserved: number): void {
    const indent = codeSide + 2 * gap
    const lines = [...this.#wrapCaption(heading), ...this.#type.wrap(text, styles.body, page.width - indent)]
    const height = Math.max(codeSide, heightOf(lines))
    this.#makeRoom(height + reserved)
    this.#put([{ x: page.left, y: this.#y, url, side: codeSide }], stack(lines, page.left + indent, this.#y))
    this.#y += height
  }

  #addTotals(totals: readonly Total[], reserved: number): void {
    const rows = totals.map(({ label, amount, isStrong = false }) => {
      const style = isStrong ? styles.strong : styles.body
      const lines = { label: this.#type.wrap(label, style, 220), amount: this.#type.wrap(amount, style) }
      return { ...lines, isStrong, margin: isStrong ? padding : 2 }
    })
    const widest = Math.max(
      ...rows.flatMap(({ label, amount }) => label.map(({ width }) => width + (amount[0]?.width ?? 0))),
    )
    const left = page.right - Math.max(215, widest + 3 * gap) - padding
    this.#makeRoom(rows.reduce((sum, { label, margin }) => sum + heightOf(label) + 2 * margin, reserved))
    for (const { label, amount, isStrong, margin } of rows) {
      const height = heightOf(label) + 2 * margin
      this.#makeRoom(height)
      if (isStrong) this.#fill(height - 2, tint, left, 1)
      const y = this.#y + margin
      this.#put(stack(label, left + padding, y), stack(amount, page.right - padding, y, true))
      this.#y += height
    }
  }

  *#addTable(table: Table, reserved: number): Generator<void> {
    const grid = yield* this.#measureColumns(table)
    const caption = this.#wrapCaption(table.heading)
    const headings = this.#setRow(
      grid,
      { cells: table.columns.map(({ heading }) => heading) },
      styles.heading,
    )
    const add = (row: { height: number; marks: readonly Mark[] }, isTinted = false, colour = rule): void => {
      if (isTinted) this.#fill(row.height, tint)
      this.#put(row.marks.map((mark) => ({ ...mark, y: mark.y + this.#y })))
      this.#y += row.height
      this.#fill(0.5, colour)
      this.#y += 0.5
    }
    this.#makeRoom(heightOf(caption) + headings.height + 50)
    this.#put(stack(caption, page.left, this.#y))
    this.#y += heightOf(caption)
    add(headings, false, ink)
    let group: typeof headings | undefined
    for (const row of table.rows) {
      const set = this.#setRow(grid, row, row.kind === undefined ? styles.cell : styles.sum, table.rowHeight)
      const isGroup = row.kind === 'group'
      if (table.endsWithPage && this.#y + set.height > page.bottom) break
      // A group's heading stays with its first row.
      if (
        this.#makeRoom(set.height + (isGroup ? 46 : 0) + (row === table.rows.at(-1) ? reserved + 0.5 : 0))
      ) {
        add(headings, false, ink)
        if (group !== undefined && !isGroup) add(group, true)
      }
      if (isGroup) group = set
      add(set, isGroup)
      yield
    }
  }

  *#measureColumns({ columns, rows }: Table): Generator<void, Grid> {
    const widths = columns.map(({ box = 0 }) => box)
    const measure = (cells: readonly string[], style: Style): void => {
      for (const [at, { kind }] of columns.entries())
        for (const { width } of kind === 'text' ? [] : this.#type.wrap(cells[at] ?? '', style))
          widths[at] = Math.max(widths[at] ?? 0, width)
    }
    measure(
      columns.map(({ heading }) => heading),
      styles.heading,
    )
    for (const { cells, kind } of rows) yield measure(cells, kind === undefined ? styles.cell : styles.sum)
    const available = page.width - 2 * padding - gap * (columns.length - 1)
    const needed = widths.reduce((sum, width) => sum + width, 0)
    const scale = Math.min(1, (available - narrowestText) / needed)
    let right = page.left + padding - gap
    const placed = columns.map((column, at) => {
      const width = column.kind === 'text' ? available - needed * scale : (widths[at] ?? 0) * scale
      right += gap + width
      return { ...column, x: right - width, width }
    })
    return { columns: placed, scale }
  }

  /** The marks are placed as if the row began at the top edge of the page. */
  #setRow(
    { columns, scale }: Grid,
    { callout = '', cells, detail = '' }: Row,
    style: Style,
    leastHeight = 0,
  ): { height: number; marks: Mark[] } {
    let height = 0
    const marks = columns.flatMap(({ kind, x, width }, at) => {
      const text = cells[at] ?? ''
      const size = kind === 'text' ? style.size : style.size * scale
      const lines =
        kind === 'text'
          ? [
              ...this.#type.wrap(text, style, width),
              ...this.#type.wrap(detail, styles.small, width),
              ...this.#type.wrap(callout, styles.callout, width),
            ]
          : this.#type.wrap(text, { ...style, size })
      height = Math.max(height, heightOf(lines))
      return stack(lines, kind === 'amount' ? x + width : x, padding + style.size - size, kind === 'amount')
    })
    const whole = Math.max(leastHeight, height + 2 * padding)
    const drop = (whole - height) / 2 - padding
    const borders = columns
      .filter(({ box }, at) => at > 0 && (box ?? columns[at - 1]?.box) !== undefined)
      .map(({ x }) => ({ x: x - gap / 2, y: 0, width: 0.5, height: whole, colour: rule }))
    return { height: whole, marks: [...marks.map((mark) => ({ ...mark, y: mark.y + drop })), ...borders] }
  }

  /** Starts a new page unless `height` fits on this one. Returns whether it did. */
  #makeRoom(height: number): boolean {
    if (this.#y + height <= page.bottom || this.#y === page.top) return false
    this.#pages.push([])
    this.#y = page.top
    return true
  }

  #fill(height: number, colour: string, x = page.left, offset = 0): void {
    this.#put([{ x, y: this.#y + offset, width: page.right - x, height, colour }])
  }

  #put(...marks: readonly (readonly Mark[])[]): void {
    this.#pages.at(-1)?.push(...marks.flat())
  }
}

/** Places lines below each other. With `endsAtX`, they are aligned right. */
export function stack(lines: readonly Line[], x: number, top: number, endsAtX = false): Mark[] {
  let y = top
  return lines.map((line) => {
    y += line.height
    return { line, x: endsAtX ? x - line.width : x, y: y - line.height }
  })
}
