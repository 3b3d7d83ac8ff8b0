/**
 * Converts errors from the operating system and LMDB into a StoreError that names the folder.
 * Source: errno(3); lmdb.h, "Return Codes".
 */
import { StoreError, type StoreErrorCode } from './store.ts'

const codesOfErrno: Readonly<Record<string, StoreErrorCode>> = {
  ENOSPC: 'disk_full',
  EDQUOT: 'disk_full',
  EROFS: 'disk_read_only',
  EACCES: 'disk_read_only',
  EPERM: 'disk_read_only',
  ENOTDIR: 'disk_read_only',
  ENOENT: 'disk_read_only',
}

/** lmdb-js reports an errno as a number (Linux and macOS agree on these), its own codes as −30,7xx. */
const codesOfNumber: Readonly<Record<number, StoreErrorCode>> = {
  1: 'disk_read_only',
  13: 'disk_read_only',
  27: 'disk_full',
  28: 'disk_full',
  30: 'disk_read_only',
  69: 'disk_full',
  122: 'disk_full',
  [-30792]: 'disk_full',
  [-30796]: 'corrupt',
  [-30793]: 'data_damaged',
  [-30797]: 'corrupt',
}

const textOfCode: Readonly<Partial<Record<StoreErrorCode, string>>> = {
  disk_full: 'there is no space left for',
  disk_read_only: 'cannot write to',
  corrupt: 'the data file is damaged in',
  data_damaged: 'the data file is damaged in',
}

export function storeError(error: unknown, folder: string): StoreError {
  if (error instanceof StoreError) return error
  const { code, message } = error as { code?: string | number; message?: string }
  const known = typeof code === 'number' ? codesOfNumber[code] : codesOfErrno[code ?? '']
  const storeCode = known ?? 'disk_failed'
  const text = `${textOfCode[storeCode] ?? 'the disk failed under'} ${folder}: ${message ?? String(error)}`
  return new StoreError(storeCode, text, { cause: error })
}
