/**
 * Two ways to write to standard output or standard error without waiting for the reader.
 *
 * Neither uses Node's thread pool, where a blocked write would take a thread that syncs the log, and would keep the
 * process from exiting.
 */
import { writeSync } from 'node:fs'
import { isatty } from 'node:tty'
import { Worker } from 'node:worker_threads'
import type { OutputSink } from './output-buffer.ts'

export type StandardStream = NodeJS.WriteStream & { readonly fd: number }

/** libuv's handle of a terminal, pipe or socket. Node has no public way to change whether a descriptor blocks. */
interface StreamHandle {
  readonly fd?: number
  setBlocking?(isBlocking: boolean): unknown
}

/** Writes from the calling thread, to a descriptor that does not block. Windows has no such descriptors. */
export function openDescriptorSink(stream: StandardStream): OutputSink {
  const { fd } = stream
  const handle = (stream as { _handle?: StreamHandle })._handle
  // libuv opens a terminal anew, unless it belongs to another user. Then the shell shares our mode, and needs it back.
  const sharesTerminal = isatty(fd) && handle?.fd === fd
  if (!sharesTerminal) handle?.setBlocking?.(false)

  return {
    isBusy: false,
    write(bytes: Uint8Array): number {
      // Any process that shares the descriptor can make it block again. Starting a child process does.
      handle?.setBlocking?.(false)
      try {
        return writeSync(fd, bytes)
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0
        throw error
      } finally {
        if (sharesTerminal) handle?.setBlocking?.(true)
      }
    },
  }
}

/** A console needs Node's own stream, which converts text and colours for it. */
const writerSource = `
  const { writeFileSync } = require('node:fs')
  const { isatty, WriteStream } = require('node:tty')
  const { parentPort, workerData: { fd, unwritten } } = require('node:worker_threads')

  const terminal = isatty(fd) ? new WriteStream(fd) : undefined
  parentPort.on('message', (bytes) => {
    if (terminal === undefined) writeFileSync(fd, bytes)
    else terminal.write(bytes)
    Atomics.sub(unwritten, 0, bytes.length)
  })
`

/** The thread takes no more while this much is unwritten, as a pipe would. */
const unwrittenBytesMax = 65_536

/** Writes from a thread of its own, which may block. A failure is final. */
export function openThreadSink(fd: number): OutputSink {
  const unwritten = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const writer = new Worker(writerSource, { eval: true, execArgv: [], workerData: { fd, unwritten } })
  let failure: Error | undefined
  writer.on('error', (error: Error) => {
    failure = error
  })
  writer.unref()

  return {
    get isBusy(): boolean {
      return failure === undefined && Atomics.load(unwritten, 0) > 0
    },
    write(bytes: Uint8Array): number {
      if (failure !== undefined) throw failure
      if (Atomics.load(unwritten, 0) >= unwrittenBytesMax) return 0

      Atomics.add(unwritten, 0, bytes.length)
      // A copy, because a message would carry the whole slab that a small `Buffer` is part of.
      writer.postMessage(new Uint8Array(bytes))
      return bytes.length
    },
  }
}
