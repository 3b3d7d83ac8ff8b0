/** The fonts of one PDF. Chooses a font for each character, and collects the characters that no font has. */
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { create, type Font } from 'fontkit'

export type Face = 'regular' | 'bold' | 'serif'

interface Glyphs {
  readonly text: string
  readonly font: Font
}

/** scripts/build/build.mjs copies these fonts to dist/fonts. The sources read them from their package. */
const builtIn = { regular: 'DejaVuSans', bold: 'DejaVuSans-Bold', serif: 'DejaVuSerif' } as const
const builtInFolder = new URL(
  import.meta.url.endsWith('.ts') ? '../../node_modules/dejavu-fonts-ttf/ttf/' : './fonts/',
  import.meta.url,
)

/** The built-in font covers other scripts only in part, and a word must not change its font midway. */
const otherScript = /^(?![\p{sc=Latn}\p{sc=Grek}\p{sc=Cyrl}])\p{L}/u
const invisible = /\p{Default_Ignorable_Code_Point}/u

/** Font files by path. `tables` replaces fontkit's private cache of decoded font tables, so that all documents share it. */
const files = new Map<string, { readonly bytes: Buffer; readonly tables: object }>()

/** Each document gets its own font object, because a font caches the glyphs of earlier texts, which would change later documents. */
async function openFont(path: string): Promise<Font> {
  try {
    const file = files.get(path) ?? { bytes: await readFile(path), tables: {} }
    const opened = create(file.bytes)
    const font = ('fonts' in opened ? opened.fonts[0] : opened) as Font
    Object.assign(font, { _tables: file.tables })
    // Tables are parsed on first use, so this is what detects a damaged file.
    font.hasGlyphForCodePoint(0x20)
    files.set(path, file)
    return font
  } catch (cause) {
    throw new Error(`cannot read the font ${path}`, { cause })
  }
}

export class Fonts {
  readonly missing = new Set<string>()
  readonly #faces: Readonly<Record<Face, Font>>
  readonly #extras: readonly Font[]
  readonly #chosen = new Map<string, Glyphs>()

  private constructor(faces: Readonly<Record<Face, Font>>, extras: readonly Font[]) {
    this.#faces = faces
    this.#extras = extras
  }

  /** Rejects if a file cannot be read as a font. A collection (.ttc) contributes its first font. */
  static async open(extraPaths: readonly string[]): Promise<Fonts> {
    const open = (face: Face): Promise<Font> =>
      openFont(fileURLToPath(new URL(`${builtIn[face]}.ttf`, builtInFolder)))
    const faces = { regular: await open('regular'), bold: await open('bold'), serif: await open('serif') }
    return new Fonts(faces, await Promise.all(extraPaths.map(openFont)))
  }

  /** `cluster` is a character with its combining marks. If no font has it, the result is a box. */
  choose(cluster: string, face: Face): Glyphs {
    const key = face + cluster
    const known = this.#chosen.get(key)
    if (known !== undefined) return known
    const { regular } = this.#faces
    const own = [this.#faces[face], regular]
    const candidates = otherScript.test(cluster) ? [...this.#extras, ...own] : [...own, ...this.#extras]
    const lackedBy = (font: Font): string[] =>
      [...cluster].filter(
        (one) => !invisible.test(one) && !font.hasGlyphForCodePoint(one.codePointAt(0) ?? 0),
      )
    const font = candidates.find((one) => lackedBy(one).length === 0)
    if (font === undefined) for (const character of lackedBy(regular)) this.missing.add(character)
    // pdfkit gives a font's own "missing" glyph a wrong width, which would push text into the next column.
    const glyphs = font === undefined ? { text: '□', font: regular } : { text: cluster, font }
    this.#chosen.set(key, glyphs)
    return glyphs
  }
}
