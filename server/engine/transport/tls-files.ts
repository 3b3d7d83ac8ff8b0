/**
 * Reads and validates the server's TLS certificate and key, so that an unusable pair never reaches a
 * transport.
 *
 * `listener.ts` decides when to reload them.
 * Source: docs/internals/spec.md TLS1, TLS2.
 */
import { readSmallFile } from '../../../lib/runtime/bounded-file.ts'
import { checkCertificates } from '../../../lib/runtime/certificates.ts'

export interface TlsFiles {
  /** The certificate and its intermediates, in PEM format. */
  readonly certFile: string
  /** PEM. */
  readonly keyFile: string
}

export interface TlsPair extends TlsFiles {
  readonly cert: string
  readonly key: string
}

export class TlsFilesError extends Error {
  readonly code = 'tls_unusable'
  readonly retryable = false
}

/** Rejects with `TlsFilesError`, which names the files and says why. */
export async function readTls(files: TlsFiles): Promise<TlsPair> {
  const { certFile, keyFile } = files
  try {
    const [cert, key] = [certFile, keyFile].map(readSmallFile)
    const pair = { ...files, cert: cert as string, key: key as string }
    checkCertificates(pair)
    return pair
  } catch (cause) {
    throw new TlsFilesError(
      `no certificate can be served from ${certFile} and ${keyFile}: ${(cause as Error).message}`,
      { cause },
    )
  }
}
