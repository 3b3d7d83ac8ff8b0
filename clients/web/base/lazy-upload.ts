/** Takes the place of the client's upload.ts in the pages' build (vite.config.ts), so that bidders do not load it. */
import type * as upload from '../../core/http/upload.ts'

export const loadUploads = (): Promise<typeof upload> => import('../../core/http/upload.ts')

export const sendUpload: typeof upload.sendUpload = async (...given) =>
  (await loadUploads()).sendUpload(...given)
