/** Checks a data folder before anything opens it. */
import { accessSync, constants, statSync } from 'node:fs'
import { storeError } from './store-error.ts'

/** Throws StoreError `disk_read_only` if the folder exists and this process may not use it. */
export function checkFolderAccess(folder: string): void {
  try {
    if (statSync(folder).isDirectory()) accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK)
  } catch (error) {
    if ((error as { code?: string }).code !== 'ENOENT') throw storeError(error, folder)
  }
}
