/**
 * The entry point for PDF documents.
 *
 * Loading pdfkit and parsing fonts block for 50 to 200 ms, so the build draws in a worker thread. The thread starts with
 * the first document, and ends when it is idle.
 */
import { Worker } from 'node:worker_threads'
import pLimit from 'p-limit'
import type { Pdf, PdfJob, PdfOptions, PdfResult } from './sheet.ts'

export type { Block, Column, Look, Pdf, Picture, Placard, Placards, Row, Sheet, Total } from './sheet.ts'

const idleMs = 60_000

/** Up to two documents are rendered concurrently, so that a receipt need not wait for a long list. */
const limit = pLimit(2)

class PdfThread {
  hasEnded = false
  readonly #worker = new Worker(new URL('./pdf-worker.js', import.meta.url), { execArgv: [] })
  readonly #waiting = new Map<number, (result: PdfResult) => void>()
  #nextId = 0
  #idle: NodeJS.Timeout | undefined

  constructor() {
    this.#worker.on('message', (result: PdfResult) => this.#waiting.get(result.id)?.(result))
    this.#worker.on('error', (error) => this.#end(error))
    this.#worker.on('exit', (code) => this.#end(new Error(`the PDF thread exited with code ${code}`)))
  }

  async render(sheets: PdfJob['sheets'], options: PdfOptions): Promise<Pdf> {
    const id = this.#nextId++
    clearTimeout(this.#idle)
    this.#worker.ref()
    try {
      const result = await new Promise<PdfResult>((resolve) => {
        this.#waiting.set(id, resolve)
        this.#worker.postMessage({ id, sheets, options } satisfies PdfJob)
      })
      if ('error' in result) throw result.error
      return { ...result.pdf, bytes: Buffer.from(result.pdf.bytes) }
    } finally {
      this.#waiting.delete(id)
      if (this.#waiting.size === 0) {
        this.#worker.unref()
        this.#idle = setTimeout(() => this.#end(undefined), idleMs).unref()
      }
    }
  }

  #end(error: unknown): void {
    this.hasEnded = true
    for (const [id, settle] of this.#waiting) settle({ id, error })
    void this.#worker.terminate()
  }
}

let thread: PdfThread | undefined

/** Rejects if a font file cannot be read. */
export function renderPdf(sheets: PdfJob['sheets'], options: PdfOptions): Promise<Pdf> {
  return limit(async () => {
    // A thread cannot load TypeScript, so the sources draw in this one. They copy the sheets, as a message would.
    if (import.meta.url.endsWith('.ts'))
      return (await import('./render.ts')).render(structuredClone(sheets), options)
    if (thread === undefined || thread.hasEnded) thread = new PdfThread()
    return thread.render(sheets, options)
  })
}

/** The number of documents that have not been started yet. */
export const countWaitingPdfs = (): number => limit.pendingCount
