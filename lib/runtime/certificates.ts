/**
 * Whether the PEM texts of certificates and their key can be used together.
 *
 * Node takes an empty text for none: without an authority it trusts the public ones, without a certificate it shows
 * nothing, and says so to nobody. A file that is being written is empty or cut off for a moment.
 * Invariant: what passes has every certificate whole, and the key of the first. Source: docs/reference/spec.md TLS2, PEER24.
 */
import { X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'

export interface PemTexts {
  /** The certificate, and those between it and the authority. */
  readonly cert: string
  /** Its private key. */
  readonly key: string
  /** The authorities that the other side's certificate is checked by. Absent: it is not asked for one. */
  readonly ca?: string
}

/** Throws an error that says why these can serve no connection. */
export function checkCertificates({ cert, key, ca }: PemTexts): void {
  checkWhole('certificate', cert)
  if (ca !== undefined) checkWhole('certificate of an authority', ca)
  if (key.trim() === '') throw new TypeError('there is no key')
  // It refuses a key that belongs to another certificate.
  createSecureContext({ cert, key, ca })
}

const block = /^-----BEGIN ([A-Z0-9 ]+)-----$[\s\S]*?^-----END \1-----\s*?$/gm

function checkWhole(what: string, pem: string): void {
  const certificates = [...pem.matchAll(block)].filter(([, label = '']) => label.endsWith('CERTIFICATE'))
  if (certificates.length === 0) throw new TypeError(`there is no ${what}`)
  if (/^-----B/m.test(pem.replace(block, ''))) throw new TypeError(`a ${what} is cut off`)
  for (const [text] of certificates) new X509Certificate(text)
}
