/**
 * Breaks text into lines of pieces that pdfkit can draw from left to right. Nothing is ever cut off.
 *
 * pdfkit can shape and reverse words of one right-to-left script, but not digits, punctuation or other scripts among them.
 * So lines are split into such pieces, which are then ordered by the Unicode bidirectional algorithm.
 */

import createBidi, { type Bidi, type EmbeddingLevels } from 'bidi-js'
import type { Font } from 'fontkit'
import { LineBreaker } from 'linebreak'
import { LRUCache } from 'lru-cache'
import type { Face, Fonts } from './fonts.ts'

export interface Style {
  /** In points. */
  readonly size: number
  readonly face: Face
  readonly colour: string
}

interface Piece {
  readonly text: string
  readonly font: Font
  readonly width: number
  readonly options: PDFKit.Mixins.TextOptions
}

export interface Line {
  /** From left to right. */
  readonly pieces: readonly Piece[]
  readonly style: Style
  readonly width: number
  readonly height: number
}

/** Consecutive characters with one font and one direction. `start` is an index into the paragraph. */
interface Run {
  text: string
  readonly start: number
  readonly font: Font
  readonly level: number
  readonly mayGrow: boolean
}

// The package's types describe an ES module, but Node loads its CommonJS build.
const bidi = (createBidi as unknown as () => Bidi)()
const lineSpacing = 1.4
const clusters = /.(?:\p{M}|\u200c|\u200d)*/gsu
const rightToLeft = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc]/
const hebrew = /\p{sc=Hebr}/u
const undrawn = /^[\p{Cc}\p{Default_Ignorable_Code_Point}]+$/u

export class Typesetter {
  readonly #document: PDFKit.PDFDocument
  readonly #fonts: Fonts
  /** Headings, addresses and amounts recur on many pages. */
  readonly #wrapped = new LRUCache<string, readonly Line[]>({ max: 2_000 })

  constructor(document: PDFKit.PDFDocument, fonts: Fonts) {
    this.#document = document
    this.#fonts = fonts
  }

  /** Each line of `text` is a paragraph, whose direction is that of its first letter. */
  wrap(text: string, style: Style, width = Number.POSITIVE_INFINITY): Line[] {
    const paragraphs = text
      .normalize('NFC')
      .replaceAll('\t', ' ')
      .split(/[\n\v\f\r\u0085\u2028\u2029]+/)
    return paragraphs
      .filter((paragraph) => paragraph.trim() !== '')
      .flatMap((paragraph) => {
        const key = `${style.size} ${style.face} ${style.colour} ${width} ${paragraph}`
        const lines = this.#wrapped.get(key) ?? this.#wrapParagraph(paragraph, style, width)
        this.#wrapped.set(key, lines)
        return lines
      })
  }

  /** `top` is the upper edge of the line. */
  draw({ pieces, style }: Line, left: number, top: number): void {
    let x = left
    this.#document.fillColor(style.colour)
    for (const { text, font, width, options } of pieces) {
      this.#select(font, style).text(text, x, top + style.size, {
        ...options,
        lineBreak: false,
        baseline: 'alphabetic',
      })
      x += width
    }
  }

  #wrapParagraph(paragraph: string, style: Style, width: number): Line[] {
    const levels = rightToLeft.test(paragraph) ? bidi.getEmbeddingLevels(paragraph) : undefined
    const set = (start: number, end: number): Line => this.#setLine(paragraph, start, end, style, levels)
    const whole = set(0, paragraph.length)
    if (whole.width <= width) return [whole]
    const lines: Line[] = []
    let start = 0
    let end = 0
    const extendTo = (next: number): void => {
      if (end > start && set(start, next).width > width) {
        lines.push(set(start, end))
        start = end
      }
      end = next
    }
    for (const { position, substring } of new LineBreaker(paragraph))
      if (set(end, position).width <= width) extendTo(position)
      else for (const [cluster] of substring.matchAll(clusters)) extendTo(end + cluster.length)
    return [...lines, set(start, end)]
  }

  #setLine(paragraph: string, start: number, end: number, style: Style, levels?: EmbeddingLevels): Line {
    const text = paragraph.slice(start, end).trimEnd()
    const runs = this.#splitRuns(text, start, style.face, levels)
    if (levels !== undefined) {
      const order = bidi.getReorderedIndices(paragraph, levels, start, start + text.length - 1)
      runs.sort((a, b) => order.indexOf(a.start) - order.indexOf(b.start))
    }
    const pieces = runs.map(({ text, font, level }) => {
      // With `features`, pdfkit shapes the piece as a whole. Otherwise it reverses each word in place.
      const options = level % 2 === 1 ? { features: [] } : {}
      return { text, font, options, width: this.#select(font, style).widthOfString(text, options) }
    })
    const width = pieces.reduce((sum, piece) => sum + piece.width, 0)
    return { pieces, style, width, height: style.size * lineSpacing }
  }

  #splitRuns(line: string, offset: number, face: Face, levels?: EmbeddingLevels): Run[] {
    const runs: Run[] = []
    for (const { 0: cluster, index } of line.matchAll(clusters)) {
      if (undrawn.test(cluster)) continue
      const start = offset + index
      const level = levels?.levels[start] ?? 0
      const isReversed = level % 2 === 1
      const { text, font } = this.#fonts.choose(
        (isReversed && bidi.getMirroredCharacter(cluster)) || cluster,
        face,
      )
      // pdfkit reverses whatever is in a right-to-left script. That suits letters, but not Arabic digits.
      const mayGrow = isReversed ? /^[\p{L} ]/u.test(text) : !rightToLeft.test(text)
      const last = runs.at(-1)
      const isAlike =
        last?.font === font &&
        last.level === level &&
        (text === ' ' || hebrew.test(text) === hebrew.test(last.text))
      if (mayGrow && isAlike && last.mayGrow) last.text += text
      else runs.push({ text, start, font, level, mayGrow })
    }
    return runs
  }

  #select(font: Font, { size }: Style): PDFKit.PDFDocument {
    // pdfkit accepts a parsed font, but its types do not say so.
    return this.#document.font(font as unknown as Buffer).fontSize(size)
  }
}
