/** Lays out posters, table cards and labels on A4 pages. Lengths are in points. Everything also fits on US Letter. */
import { colours, fitPicture, heightOf, type Mark, stack } from './layout.ts'
import type { Look, Placard, Placards } from './sheet.ts'
import type { Line, Style, Typesetter } from './typesetter.ts'

const pageWidth = 595
const margin = 50
const width = pageWidth - 2 * margin
const { accent, grey, ink, rule } = colours
const halfPage = 421
/** The width of a card's right column, which holds the photo and the code. */
const aside = 150
const textWidth = width - aside - 20
const labelsPerPage = 14
/** The common sheets of adhesive labels. `inset` is the space above a label's text. */
const labelSheets = {
  // 99.1 by 38.1 mm.
  a4: { left: 13, top: 43, pitch: 288, height: 108, inset: 6 },
  // 4 by 1⅓ inches, once render.ts has scaled and centred the page.
  letter: { left: -6.4, top: 74.6, pitch: 310.8, height: 99, inset: 3 },
}
const textSizes = [14, 12.5, 11, 10, 9, 8.5]

export class PlacardLayout {
  readonly #type: Typesetter
  readonly #placards: Placards
  readonly #look: Look

  constructor(typesetter: Typesetter, placards: Placards, look: Look) {
    this.#look = look
    this.#type = typesetter
    this.#placards = placards
  }

  *paginate(): Generator<void, readonly (readonly Mark[])[]> {
    const { placards, size } = this.#placards
    if (size === 'label') return yield* this.#paginateLabels()
    const pages: Mark[][] = []
    let halfEmpty: Mark[] | undefined
    for (const placard of placards) {
      const card = size === 'card' ? this.#setCard(placard, halfPage) : undefined
      if (card === undefined) pages.push(this.#setPoster(placard))
      else if (!card.isWhole) pages.push(this.#setCard(placard, 2 * halfPage).marks)
      else if (halfEmpty === undefined) {
        halfEmpty = [...card.marks, ...markCut(halfPage)]
        pages.push(halfEmpty)
      } else {
        halfEmpty.push(...card.marks.map((mark) => ({ ...mark, y: mark.y + halfPage })))
        halfEmpty = undefined
      }
      yield
    }
    return pages
  }

  *#paginateLabels(): Generator<void, Mark[][]> {
    const labels = labelSheets[this.#look.paperSize ?? 'a4']
    const pages: Mark[][] = []
    for (const [at, { caption, issuer, text, title, url }] of this.#placards.placards.entries()) {
      const place = at % labelsPerPage
      if (place === 0) pages.push([])
      const x = labels.left + (place % 2) * labels.pitch + 14
      const y = labels.top + Math.floor(place / 2) * labels.height + labels.inset
      const lines = [
        ...this.#fit(caption, { size: 24, face: 'bold', colour: ink }, 175, 34),
        ...this.#fit(title, { size: 10, face: 'regular', colour: ink }, 175, 36),
        ...this.#fit(text, { size: 8, face: 'regular', colour: ink }, 175, 12),
        ...this.#fit(issuer, { size: 7, face: 'regular', colour: grey }, 175, 11),
      ]
      pages.at(-1)?.push(...stack(lines, x, y), { x: x + 185, y: y + 12, url, side: 70 })
      yield
    }
    return pages
  }

  #setPoster({ caption, facts, issuer, prompt, text, title, url }: Placard): Mark[] {
    const marks: Mark[] = [{ x: margin, y: 44, width, height: 8, colour: this.#colour }]
    const centre = (lines: readonly Line[], top: number): number => {
      for (const [at, line] of lines.entries())
        marks.push({ line, x: (pageWidth - line.width) / 2, y: top + heightOf(lines.slice(0, at)) })
      return top + heightOf(lines)
    }
    const heading = [
      ...this.#fit(issuer, { size: 17, face: 'bold', colour: grey }, width, 48),
      ...this.#fit(title, { size: 44, face: 'serif', colour: ink }, width, 126),
      ...this.#fit(caption, { size: 17, face: 'regular', colour: grey }, width, 26),
    ]
    const logo = this.#look.logo && fitPicture(this.#look.logo, 220, 64)
    if (logo !== undefined) marks.push({ ...logo, x: (pageWidth - logo.width) / 2, y: 68 })
    const drop = logo === undefined ? 0 : logo.height + 10
    centre(heading, 60 + drop + (205 - heightOf(heading)) / 2)
    const side = 290 - drop
    marks.push({ x: (pageWidth - side) / 2, y: 290 + drop, url, side })
    let y = centre(this.#fit(prompt, { size: 28, face: 'bold', colour: ink }, width, 40), 612)
    y = centre(this.#fit(text, { size: 13, face: 'regular', colour: ink }, width, 40), y + 4)
    const lines = facts.map(([label, value]) => `${label}: ${value}`).join('\n')
    centre(this.#fit(lines, { size: 14, face: 'bold', colour: ink }, width, 40), y + 10)
    centre(this.#fit(url, { size: 9, face: 'regular', colour: grey }, width, 24), 748)
    return marks
  }

  /** Lays out a card at the top of a page. `isWhole` is false if its text had to be cut. */
  #setCard(card: Placard, height: number): { marks: Mark[]; isWhole: boolean } {
    const { caption, credit = '', facts, issuer, title } = card
    const isTall = height > halfPage
    const foot = height - 108
    const heading = [
      ...this.#fit(caption, { size: 18, face: 'bold', colour: ink }, textWidth, 26),
      ...this.#fit(title, { size: 22, face: 'serif', colour: ink }, textWidth, isTall ? 130 : 62),
      ...this.#fit(credit, { size: 10, face: 'bold', colour: grey }, textWidth, 28),
    ]
    const textTop = 48 + heightOf(heading) + 6
    const { body, conditions, isWhole } = this.#setText(card, foot - 12 - textTop, isTall ? 14 : 11)
    const column = width / Math.max(3, facts.length)
    const logo = this.#look.logo && fitPicture(this.#look.logo, 90, 26)
    const indent = logo === undefined ? 0 : logo.width + 8
    const sender = this.#fit(issuer, { size: 9, face: 'regular', colour: grey }, width - indent, 26)
    const marks = [
      { x: margin, y: 36, width, height: 5, colour: this.#colour },
      ...stack(heading, margin, 48),
      ...stack(body, margin, textTop),
      ...stack(conditions, margin, textTop + heightOf(body) + 6),
      ...this.#setAside(card, isTall),
      { x: margin, y: foot, width, height: 0.5, colour: rule },
      ...facts.flatMap(([label, value], at) =>
        stack(
          [
            ...this.#fit(label.toUpperCase(), { size: 8, face: 'bold', colour: grey }, column - 12, 12),
            ...this.#fit(value, { size: 18, face: 'bold', colour: ink }, column - 12, 26),
          ],
          margin + at * column,
          foot + 7,
        ),
      ),
      ...(logo === undefined ? [] : [{ ...logo, x: margin, y: foot + 61 - logo.height / 2 }]),
      ...stack(sender, margin + indent, foot + 61 - heightOf(sender) / 2),
    ]
    return { marks, isWhole }
  }

  #setText({ conditions: terms = '', text }: Placard, room: number, sizeMax: number) {
    const styleAt = (size: number, face: Style['face']): Style => ({ size, face, colour: ink })
    for (const size of textSizes.filter((one) => one <= sizeMax)) {
      const body = this.#type.wrap(text, styleAt(size, 'regular'), textWidth)
      const conditions = this.#type.wrap(terms, styleAt(size - 1, 'bold'), textWidth)
      if (heightOf([...body, ...conditions]) <= room) return { body, conditions, isWhole: true }
    }
    const size = Math.min(...textSizes)
    const conditions = this.#shorten(terms, styleAt(size - 1, 'bold'), room * 0.8)
    const body = this.#shorten(text, styleAt(size, 'regular'), room - heightOf(conditions))
    return { body, conditions, isWhole: false }
  }

  #setAside({ photo, prompt, url }: Placard, isTall: boolean): Mark[] {
    const middle = margin + width - aside / 2
    const shown = photo && fitPicture(photo, aside, isTall ? 240 : 124)
    const [y, side] = shown === undefined ? [72, aside] : isTall ? [shown.height + 78, aside] : [190, 92]
    return [
      ...(shown === undefined ? [] : [{ ...shown, x: middle - shown.width / 2, y: 54 }]),
      { x: middle - side / 2, y, url, side },
      ...this.#fit(prompt, { size: 11, face: 'bold', colour: ink }, aside, 16).map((line) => ({
        line,
        x: middle - line.width / 2,
        y: y + side + 10,
      })),
    ]
  }

  get #colour(): string {
    return this.#look.colour ?? accent
  }

  /** Makes the type smaller until the whole text fits the box. */
  #fit(text: string, style: Style, across: number, down: number): Line[] {
    for (let { size } = style; ; size *= 0.9) {
      const lines = this.#type.wrap(text, { ...style, size }, across)
      if (heightOf(lines) <= down || size < 3) return lines
    }
  }

  /** Keeps the type size, and puts an ellipsis in place of the lines that do not fit. */
  #shorten(text: string, style: Style, down: number): Line[] {
    const lines = this.#type.wrap(text, style, textWidth)
    if (heightOf(lines) <= down) return lines
    const ellipsis = this.#type.wrap('…', style)
    return [...lines.slice(0, Math.max(0, Math.floor(down / heightOf(ellipsis)) - 1)), ...ellipsis]
  }
}

/** A dashed line along which the page is cut. */
const markCut = (y: number): Mark[] =>
  Array.from({ length: 56 }, (_, at) => ({ x: 20 + 10 * at, y, width: 5, height: 0.5, colour: rule }))
