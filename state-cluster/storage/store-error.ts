/**
 * Converts errors from the operating system and LMDB into a StoreError that names the folder.
 * Source: errno(3); lmdb.h, "Return Codes".
 */
import { raiseOpenFiles, readOpenFilesMax } from '../../lib/runtime/process-limits.ts'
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

const noPermission = "this user has no permission. Change the folder's owner, or choose another with --data"
const readOnly = 'its file system is read-only. Mount it for writing, or choose another folder with --data'

/** These replace the system's message, which names whichever file or socket came first. */
const reasons: Readonly<Record<string | number, string>> = {
  EACCES: noPermission,
  13: noPermission,
  EROFS: readOnly,
  30: readOnly,
}

/** Read now, because reading it takes a file descriptor. */
const filesMax = readOpenFilesMax()

export function addressSpaceError(folder: string, options?: ErrorOptions): StoreError {
  const text = `this process has too little address space or memory to map ${folder}: raise ulimit -v, or LimitAS in systemd`
  return new StoreError('machine_limit', text, options)
}

function openFilesError(folder: string, cause: unknown): StoreError {
  const limit = Number.isFinite(filesMax) ? `its limit of ${filesMax}` : 'its limit on'
  const text = `cannot open a file in ${folder}, because this process has reached ${limit} open files: ${raiseOpenFiles}`
  return new StoreError('machine_limit', text, { cause })
}

/** Whether an error says that the folder is full or cannot be written. */
export const isFolderError = (error: unknown): boolean =>
  ((error as { code?: string }).code ?? '') in codesOfErrno

export function storeError(error: unknown, folder: string): StoreError {
  if (error instanceof StoreError) return error
  const { code, message, syscall } = error as { code?: string | number; message?: string; syscall?: string }
  if (code === 12) return addressSpaceError(folder, { cause: error })
  if (code === 'EMFILE' || code === 24) return openFilesError(folder, error)
  if (code === 'EEXIST' && syscall === 'mkdir')
    return new StoreError('disk_read_only', `cannot write to ${folder}: it is not a folder`, { cause: error })

  const known = typeof code === 'number' ? codesOfNumber[code] : codesOfErrno[code ?? '']
  const storeCode = known ?? 'disk_failed'
  const reason = reasons[code ?? ''] ?? message ?? String(error)
  const text = `${textOfCode[storeCode] ?? 'the disk failed under'} ${folder}: ${reason}`
  return new StoreError(storeCode, text, { cause: error })
}
