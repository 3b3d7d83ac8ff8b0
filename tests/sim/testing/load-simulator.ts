/** Lets Node load the simulator. Vitest turns every use of an import into a call, which a run makes millions of. */
import { createRequire } from 'node:module'
import type * as Simulator from './play.ts'

export const loadSimulator = (): typeof Simulator => createRequire(import.meta.url)('./play.ts')
