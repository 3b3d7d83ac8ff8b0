/**
 * Makes sure that a server's output can neither block nor end its process.
 *
 * The buffer lies beneath `process.stdout` and `process.stderr`, so the logger, `console`, Node's warnings, worker
 * threads and libraries all pass through it. Source: docs/operating/logs.md; docs/internals/spec.md LOG10.
 */
import { closeSync, fstatSync } from 'node:fs'
import { isatty } from 'node:tty'
import { inspect } from 'node:util'
import { sleep, systemClock } from '../clock.ts'
import { OutputBuffer } from './output-buffer.ts'
import { openDescriptorSink, openThreadSink, type StandardStream } from './sinks.ts'

type StreamName = 'stdout' | 'stderr'
type LossListener = (stream: StreamName, error: Error) => void

/** About 20,000 log lines. Less would lose lines whenever a busy reader falls a few seconds behind. */
const lengthMax = 4 * 2 ** 20
/** How long a server that has stopped waits for its reader. More would hold up a restart. */
const stopWaitMs = 5_000
/** How long any exit waits for the reader. A crashed server holds its ports and its folder meanwhile. */
const exitWaitMs = 500
const pollMs = 5

const buffers: OutputBuffer[] = []
const lossListeners = new Set<LossListener>()

export const isOutputBuffered = (): boolean => buffers.length > 0

/** From now on, output that the reader does not take is buffered, and then dropped. Call it once, before any output. */
export function bufferOutput(role: string): void {
  const errors = openBuffer('stderr', role)
  // With one reader, one buffer keeps the two streams in order.
  const results = hasOneReader() ? errors : openBuffer('stdout', role)
  divert(process.stderr, errors)
  divert(process.stdout, results)

  const terminals = [0, 1, 2].filter(isatty)
  process.on('exit', flushBeforeExit)
  process.on('exit', () => closeLostTerminals(terminals))
}

/** Node restores a terminal's modes when it exits, and crashes if that terminal has closed. It skips a closed descriptor. */
function closeLostTerminals(terminals: readonly number[]): void {
  for (const fd of terminals) if (!isatty(fd)) closeSync(fd)
}

/** Resolves when the reader has taken all output, or has had its time. */
export async function flushOutput(): Promise<void> {
  const deadlineMs = systemClock.monotonicMs() + stopWaitMs
  while (!flushBuffers() && systemClock.monotonicMs() < deadlineMs) await sleep(systemClock, pollMs)
}

/** Handles `uncaughtException`. Node's own report would go around the buffer. */
export function exitWithError(error: unknown): never {
  process.stderr.write(`${inspect(error)}\n`)
  process.exit(1)
}

/** Calls `listener` whenever output is lost, until the returned function is called. */
export function watchOutputLoss(listener: LossListener): () => void {
  lossListeners.add(listener)
  return () => lossListeners.delete(listener)
}

function openBuffer(name: StreamName, role: string): OutputBuffer {
  const stream = process[name]
  const needsThread = process.platform === 'win32' && (isatty(stream.fd) || !isFile(stream.fd))
  const buffer = new OutputBuffer({
    sink: needsThread ? openThreadSink(stream.fd) : openDescriptorSink(stream),
    clock: systemClock,
    lengthMax,
    describeLoss(lines) {
      const time = new Date(systemClock.nowMs()).toISOString()
      return JSON.stringify({ level: 'warn', time, role, lines, event: 'output_lines_lost' })
    },
    onLost(error) {
      for (const listener of lossListeners) queueMicrotask(() => listener(name, error))
    },
  })
  buffers.push(buffer)
  return buffer
}

/** Replaces the stream's lowest layer, so that even a saved reference to its `write` leads to the buffer. */
function divert(stream: StandardStream, buffer: OutputBuffer): void {
  Object.assign(stream, { _writev: undefined })
  stream._write = (chunk: string | Buffer, _encoding, done) => {
    buffer.write(chunk.toString())
    done()
  }
}

function hasOneReader(): boolean {
  if (process.platform === 'win32') return isatty(1) && isatty(2)

  const stdout = fstatSync(1, { bigint: true })
  const stderr = fstatSync(2, { bigint: true })
  return stdout.ino !== 0n && stdout.ino === stderr.ino && stdout.dev === stderr.dev
}

/** On Windows, `fstat` can fail for an inherited handle that accepts writes. */
export function isFile(fd: number): boolean {
  try {
    return fstatSync(fd).isFile()
  } catch {
    return false
  }
}

function flushBuffers(): boolean {
  return buffers.map((buffer) => buffer.flush()).every(Boolean)
}

/** The event loop has ended, so this waits on the thread itself. */
function flushBeforeExit(): void {
  const neverSet = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const deadlineMs = systemClock.monotonicMs() + exitWaitMs
  while (!flushBuffers() && systemClock.monotonicMs() < deadlineMs) Atomics.wait(neverSet, 0, 0, pollMs)
}
