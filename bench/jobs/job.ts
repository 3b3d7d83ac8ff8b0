/** What a job of the benchmark `jobs` declares, and what it is given. */
import type { Random } from '../../lib/runtime/random.ts'
import type { JobHouse } from './job-house.ts'

export interface JobContext {
  /** In the job's `unit`. */
  readonly size: number
  /** The source of all inputs. */
  readonly random: Random
  /** An empty folder, which is removed afterwards. */
  readonly folder: string
  /** Starts a new server, which is stopped afterwards. */
  startHouse(env?: NodeJS.ProcessEnv): Promise<JobHouse>
}

export interface JobCost {
  /** The time that the job's `measure` names. */
  readonly ms: number
  /** The same time for its floor, on the same inputs. */
  readonly floorMs: number
  readonly serverCpuMs: number
  /** The most memory that the user's program had. Absent if the job runs none. */
  readonly peakBytes?: number
}

export interface Job {
  readonly name: string
  readonly unit: string
  readonly usualSize: number
  /** Which time counts. */
  readonly measure: string
  /** The plainest way to do the same work. */
  readonly floor: string
  /** The target at ten times the usual size, as a multiple of the floor. */
  readonly toFloorMax: number
  /** The target for memory at ten times the usual size, as a multiple of that at the usual size. */
  readonly memoryGrowthMax?: number
  /** Prepares the inputs, which is not timed, and runs the job and its floor. Rejects if a result is wrong. */
  run(context: JobContext): Promise<JobCost>
}

/** Throws unless a job's result has the expected number of `what`. */
export function checkCount(what: string, found: number, expected: number): void {
  if (found !== expected) throw new Error(`expected ${expected} ${what}, but found ${found}`)
}
