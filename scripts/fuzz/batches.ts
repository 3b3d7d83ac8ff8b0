/**
 * Runs batches of CPU-bound work, such as simulator seeds, in parallel worker processes.
 *
 * Workers are reused between batches, because a new process is several times slower until its code is
 * JIT-compiled. Records are reported in batch order. The workers exit with this process.
 */
import { fork } from 'node:child_process'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')
const workerFlag = '--batch-worker'
/**
 * Runs create a lot of short-lived garbage. GC is single-threaded because the other CPUs have their own
 * workers.
 */
const workerNodeFlags = ['--min-semi-space-size=32', '--max-semi-space-size=32', '--single-threaded-gc']

export type BatchRecord = Record<string, unknown>

export interface BatchOptions {
  /**
   * Path from the project root, such as `scripts/fuzz/sim.ts`. The script must call `serveBatches` if
   * `isBatchWorker` is true.
   */
  readonly script: string
  /** The arguments of each batch. */
  readonly batches: readonly (readonly string[])[]
  /** How many processes run at the same time. */
  readonly workers: number
  readonly onRecord: (record: BatchRecord) => void
}

export const isBatchWorker = process.argv.includes(workerFlag)

/** Resolves when all batches are done. Rejects if a worker ends before that. */
export async function runBatches({ script, batches, workers, onRecord }: BatchOptions): Promise<void> {
  const done = new Map<number, readonly BatchRecord[]>()
  let begun = 0
  let reported = 0
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const child = fork(script, [workerFlag], {
        cwd: root,
        execArgv: workerNodeFlags,
      })
      const kill = (): boolean => child.kill()
      let at: number | undefined
      process.once('exit', kill)
      child.on('message', (records: readonly BatchRecord[]) => {
        if (at !== undefined) done.set(at, records)
        for (; done.has(reported); done.delete(reported++)) done.get(reported)?.forEach(onRecord)
        at = begun < batches.length ? begun++ : undefined
        if (at === undefined) child.disconnect()
        else child.send(batches[at] as readonly string[])
      })
      child.once('error', reject)
      child.once('exit', (code, signal) => {
        process.off('exit', kill)
        if (code === 0 && at === undefined) resolve()
        else reject(new Error(`${script} ${batches[at ?? -1]?.join(' ') ?? ''} ended with ${signal ?? code}`))
      })
    })
  await Promise.all(Array.from({ length: Math.min(workers, batches.length) }, work))
}

/** The worker's side: runs each batch that the parent sends. A batch that throws ends the process. */
export function serveBatches(run: (args: string[]) => Promise<readonly BatchRecord[]>): void {
  process.on('message', (args: string[]) => {
    run(args).then(
      (records) => process.send?.(records),
      (error: unknown) => {
        console.error(error)
        process.exit(2)
      },
    )
  })
  // Asks for the first batch.
  process.send?.([])
}
