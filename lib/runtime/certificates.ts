/**
 * Checks that PEM certificates are complete and match their private key.
 *
 * Node silently treats an empty text as absent: without a CA it trusts the public ones, and without a
 * certificate it presents none. A file that is being rewritten can be empty or truncated for a moment.
 *
 * Source: docs/internals/spec.md TLS2, PEER24.
 */
import { X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'

export interface PemTexts {
  /** The certificate, followed by any intermediate certificates. */
  readonly cert: string
  /** Its private key. */
  readonly key: string
  /** The CAs that verify the other side's certificate. If absent, no certificate is requested. */
  readonly ca?: string
}

/** Throws an error that explains why these texts cannot be used. */
export function checkCertificates({ cert, key, ca }: PemTexts): void {
  checkWhole('certificate', cert)
  if (ca !== undefined) checkWhole('certificate of an authority', ca)
  if (key.trim() === '') throw new TypeError('there is no key')
  // This throws if the key belongs to another certificate.
  createSecureContext({ cert, key, ca })
}

const block = /^-----BEGIN ([A-Z0-9 ]+)-----$[\s\S]*?^-----END \1-----\s*?$/gm

function checkWhole(what: string, pem: string): void {
  const certificates = [...pem.matchAll(block)].filter(([, label = '']) => label.endsWith('CERTIFICATE'))
  if (certificates.length === 0) throw new TypeError(`there is no ${what}`)
  if (/^-----B/m.test(pem.replace(block, ''))) throw new TypeError(`a ${what} is cut off`)
  for (const [text] of certificates) new X509Certificate(text)
}
