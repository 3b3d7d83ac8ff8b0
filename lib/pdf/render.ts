/** Draws laid-out pages with pdfkit, in short steps, so that two documents can be interleaved. */
import { buffer } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import PdfDocument from 'pdfkit'
import { encode } from 'uqr'
import { Fonts } from './fonts.ts'
import { Layout, type Mark } from './layout.ts'
import { PlacardLayout } from './placards.ts'
import type { Pdf, PdfJob, PdfOptions, Picture } from './sheet.ts'
import { Typesetter } from './typesetter.ts'

/** How long to work before other events are handled. */
const stepMs = 4

/** pdfkit allocates a buffer for each operator of a page, and a piece of text has nine. This joins them into one write. */
class JoiningDocument extends PdfDocument {
  #operators: string[] = []

  override addContent(operator: string): this {
    this.#operators.push(operator)
    return this
  }

  /** Call this once a page is complete. */
  writePage(): void {
    super.addContent(this.#operators.join('\n'))
    this.#operators = []
  }
}

export async function render(sheets: PdfJob['sheets'], options: PdfOptions): Promise<Pdf> {
  const fonts = await Fonts.open(options.fonts)
  const document = new JoiningDocument({
    size: options.paperSize === 'letter' ? 'LETTER' : 'A4',
    margin: 0,
    autoFirstPage: false,
    compress: options.compress ?? true,
    // No default font: the build does not include pdfkit's standard fonts, such as Helvetica.
    font: '',
    lang: options.language,
    info: { Title: options.title, Creator: 'Martillo', CreationDate: new Date(options.createdAtMs) },
  })
  const typesetter = new Typesetter(document, fonts)
  const drawPicture = createPictureDrawer(document)
  function* draw(): Generator<void> {
    for (const sheet of sheets) {
      const layout =
        'placards' in sheet
          ? new PlacardLayout(typesetter, sheet, options)
          : new Layout(typesetter, sheet, options)
      for (const marks of yield* layout.paginate()) {
        document.addPage()
        // One layout serves both sizes, so that page breaks are the same. It is centred, and slightly smaller, on US Letter.
        if (options.paperSize === 'letter') document.translate(306, 396).scale(0.97).translate(-297.5, -421)
        for (const mark of marks)
          yield 'picture' in mark ? drawPicture(mark) : drawMark(document, typesetter, mark)
        if (options.watermark !== undefined) drawWatermark(document, typesetter, options.watermark)
        document.writePage()
      }
    }
  }
  let dueMs = 0
  for (const _step of draw())
    if (performance.now() >= dueMs) {
      await setImmediate()
      dueMs = performance.now() + stepMs
    }
  await setImmediate()
  document.end()
  return { bytes: await buffer(document), missingGlyphs: [...fonts.missing] }
}

type PictureMark = Extract<Mark, { picture: Picture }>

/** pdfkit embeds a picture only once if it is given as a string, so a logo on every page is stored once. */
function createPictureDrawer(document: PDFKit.PDFDocument): (mark: PictureMark) => void {
  const sources = new Map<Picture, string>()
  return ({ height, picture, width, x, y }) => {
    const source = sources.getOrInsertComputed(
      picture,
      () => `data:image;base64,${Buffer.from(picture.bytes).toString('base64')}`,
    )
    document.image(source, x, y, { width, height })
  }
}

/** It is faint enough for a QR code below it to be read. */
function drawWatermark(document: PDFKit.PDFDocument, typesetter: Typesetter, word: string): void {
  document.save().fillOpacity(0.14)
  for (const line of typesetter.wrap(word, { size: 80, face: 'bold', colour: '#b00020' }))
    for (const top of [190, 600]) typesetter.draw(line, (595 - line.width) / 2, top)
  document.restore()
}

function drawMark(
  document: PDFKit.PDFDocument,
  typesetter: Typesetter,
  mark: Exclude<Mark, PictureMark>,
): void {
  if ('line' in mark) typesetter.draw(mark.line, mark.x, mark.y)
  else if ('url' in mark) drawCode(document, mark)
  else document.rect(mark.x, mark.y, mark.width, mark.height).fill(mark.colour)
}

/** All squares are filled as one path, because separate ones show seams on a screen. */
function drawCode(document: PDFKit.PDFDocument, { side, url, x, y }: Extract<Mark, { url: string }>): void {
  const { data, size } = encode(url, { ecc: 'M', border: 0 })
  document
    .save()
    .translate(x, y)
    .scale(side / size)
  for (const [top, row] of data.entries())
    for (const [left, isDark] of row.entries()) if (isDark) document.rect(left, top, 1, 1)
  document.fill('#000').restore().link(x, y, side, side, url)
}
