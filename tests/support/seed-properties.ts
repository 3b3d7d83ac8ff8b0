/** Vitest runs this before each unit test file. */
import * as fc from 'fast-check'
import { testSeed } from './seed.ts'

fc.configureGlobal({ seed: testSeed })
