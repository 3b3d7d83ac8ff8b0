/** Takes the place of the client's upload.ts in the pages' build (vite.config.ts), so that it loads with the first upload. */
import type * as upload from '../../core/http/upload.ts'

export const sendUpload: typeof upload.sendUpload = async (...given) =>
  (await import('../../core/http/upload.ts')).sendUpload(...given)
