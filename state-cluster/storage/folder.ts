/**
 * Creates data folders, including their parents.
 *
 * This replaces recursive `mkdir`, which in Node 20 to 24 never returns if a file system responds with ENOENT
 * for a folder that it refuses to create, such as `/proc/x`.
 */
import { accessSync, constants, mkdirSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { storeError } from './store-error.ts'

/** New folders are private to this user. Throws the system's error, or `ENOTDIR` if a file is in the way. */
export function makeFolder(folder: string): void {
  const path = resolve(folder)
  if (tryMake(path)) return
  const parent = dirname(path)
  if (parent !== path) makeFolder(parent)
  mkdirSync(path, { mode: 0o700 })
}

/** Throws StoreError `disk_read_only` if the folder exists and this process may not use it. */
export function checkFolderAccess(folder: string): void {
  try {
    if (statSync(folder).isDirectory()) accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK)
  } catch (error) {
    if ((error as { code?: string }).code !== 'ENOENT') throw storeError(error, folder)
  }
}

/** Returns true if the folder now exists, and false if its parent is missing. */
function tryMake(path: string): boolean {
  try {
    mkdirSync(path, { mode: 0o700 })
    return true
  } catch (error) {
    const { code } = error as { code?: string }
    if (code === 'ENOENT') return false
    // An unwritable parent (EACCES, EROFS) does not matter if the folder already exists.
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return true
    if (code !== 'EEXIST') throw error
    throw Object.assign(new Error(`${path} is not a folder`), { code: 'ENOTDIR' })
  }
}
