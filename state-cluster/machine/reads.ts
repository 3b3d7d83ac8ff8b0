/**
 * The registry of all reads, by name and by code.
 *
 * Add a read to the reads.ts of its domain, which engine/index.ts or office/index.ts lists.
 *
 * Source: docs/internals/spec.md LINK1; CONTRIBUTING.md.
 */

import type { Read } from './core/read.ts'
import { reads as withoutOffice } from './engine-reads.ts'
import { officeReads } from './office/index.ts'

export const reads = { ...withoutOffice, ...officeReads }

const byCode = new Map<number, Read<unknown, unknown>>(
  (Object.values(reads) as unknown as readonly Read<unknown, unknown>[]).map((read) => [read.code, read]),
)

if (byCode.size < Object.keys(reads).length) throw new Error('two reads have one code')

/** `undefined`: this build has no such read. */
export function readOfCode(code: number): Read<unknown, unknown> | undefined {
  return byCode.get(code)
}
