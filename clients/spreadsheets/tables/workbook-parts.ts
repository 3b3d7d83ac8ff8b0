/// <reference path="./saxen.d.ts" />
/**
 * Streams the XML parts of a workbook's ZIP container.
 *
 * A part is inflated and parsed in small steps and never held whole, so a file that expands to gigabytes is refused early.
 */
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding-browser.js'
import { Uint8ArrayReader, ZipReader } from '@zip.js/zip.js/lib/zip-core-custom.js'
import { Inflate } from 'fflate'
import { Parser } from 'saxen'
import { TableError } from './table.ts'

/** All parts that are read, together. A catalogue of 10,000 lots in 30 columns needs about a quarter of this. */
const expandedBytesMax = 64 * 1024 * 1024
/** Deflate expands at most about 1,000 times, so one step yields at most 4 MB. */
const stepBytes = 4096
const deflate = 8
/** As many as an ordinary ZIP directory can list. */
const partsMax = 65_535

/** Names have no namespace prefix. */
export interface XmlVisitor {
  open(name: string, attribute: (name: string) => string | undefined): void
  close?(name: string): void
  text?(text: string): void
  /** Ends the visit early. The size of the rest then does not count. */
  readonly hasEnough?: (() => boolean) | undefined
}

interface Part {
  readonly isDeflated: boolean
  /** What the directory claims. */
  readonly size: number
  readonly data: Uint8Array
}

/** A part's data follows its header, which has 30 bytes and then a name and a field whose lengths it gives. */
function findData(bytes: Uint8Array, headerAt: number, length: number): Uint8Array {
  const header = new DataView(bytes.buffer, bytes.byteOffset + headerAt, 30)
  const start = headerAt + 30 + header.getUint16(26, true) + header.getUint16(28, true)
  return bytes.subarray(start, start + length)
}

const localName = (name: string): string => name.slice(name.indexOf(':') + 1)

const tooLarge = (): TableError =>
  new TableError(
    'too_large',
    `the workbook expands to more than ${expandedBytesMax / 2 ** 20} MB: copy only the table that you need into a new file`,
  )

export class WorkbookParts {
  readonly #parts = new Map<string, Part>()
  #expandedBytes = 0

  /** Finds the parts by the archive's directory, because the bytes of a photo can look like the start of a part. */
  static async open(bytes: Uint8Array): Promise<WorkbookParts> {
    const parts = new WorkbookParts()
    let count = 0
    const archive = new ZipReader(new Uint8ArrayReader(bytes), { strictness: 'tolerant' })
    for await (const entry of archive.getEntriesGenerator()) {
      if (++count > partsMax) throw tooLarge()
      parts.#parts.set(entry.filename.replaceAll('\\', '/').toLowerCase(), {
        isDeflated: entry.compressionMethod === deflate,
        size: entry.uncompressedSize,
        data: findData(bytes, entry.offset, entry.compressedSize),
      })
    }
    return parts
  }

  get paths(): readonly string[] {
    return [...this.#parts.keys()]
  }

  /** Returns false if there is no such part. */
  visit(path: string, visitor: XmlVisitor): boolean {
    const part = this.#parts.get(path.toLowerCase())
    if (part === undefined) return false
    if (visitor.hasEnough === undefined && this.#expandedBytes + part.size > expandedBytesMax)
      throw tooLarge()
    const parser = createParser(visitor)
    let decoder: InstanceType<typeof TextDecoder> | undefined
    const parse = (bytes: Uint8Array): void => {
      this.#expandedBytes += bytes.length
      if (this.#expandedBytes > expandedBytesMax) throw tooLarge()
      if (bytes.length === 0) return
      decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true })
      parser.write(decoder.decode(bytes, { stream: true }))
    }
    const inflate = new Inflate(parse)
    for (let at = 0; at < part.data.length; at += stepBytes) {
      const step = part.data.subarray(at, at + stepBytes)
      if (part.isDeflated) inflate.push(step)
      else parse(step)
      if (visitor.hasEnough?.()) return true
    }
    parser.end()
    return true
  }
}

/** The parser's own decoder cuts character references to 16 bits, which breaks emoji and rare Han characters. */
const decodeWith = (decode: (text: string) => string, text: string): string =>
  decode(
    text.replace(/&#(x[\da-f]{5,6}|\d{5,7});/gi, (whole, code: string) =>
      Number(`0${code}`) > 0xffff ? String.fromCodePoint(Number(`0${code}`)) : whole,
    ),
  )

function createParser(visitor: XmlVisitor): Parser {
  const parser = new Parser()
  parser.on('error', (error) => {
    throw error
  })
  parser.on('openTag', (name, readAttributes, decode) =>
    visitor.open(localName(name), (wanted) => {
      const attributes = readAttributes()
      const key =
        wanted in attributes ? wanted : Object.keys(attributes).find((one) => localName(one) === wanted)
      const value = key === undefined ? undefined : attributes[key]
      return value === undefined ? undefined : decodeWith(decode, value)
    }),
  )
  parser.on('closeTag', (name) => {
    if (!visitor.hasEnough?.()) visitor.close?.(localName(name))
  })
  parser.on('text', (text, decode) => visitor.text?.(decodeWith(decode, text)))
  parser.on('cdata', (text) => visitor.text?.(text))
  return parser
}
