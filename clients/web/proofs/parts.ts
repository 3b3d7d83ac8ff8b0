/** Shared by the proof pages: browser cryptography, trusted keys and files. Source: docs/internals/spec.md AUDIT3. */

import { readPolicy } from '../../../protocol/ledger/checkpoint.ts'
import { invalid, type Primitives, ProofError } from '../../../protocol/ledger/primitives.ts'
import { sha256Bytes } from '../../../protocol/values/sha256.ts'
import { sentenceFor } from '../base/app.ts'
import { houseUrlOf } from '../base/route.ts'
import { localStore } from '../base/storage.ts'
import { t } from '../base/text.ts'

export const browserCrypto: Primitives = {
  sha256: sha256Bytes,
  async verify(publicKey, message, signature) {
    const key = await crypto.subtle
      ?.importKey('raw', publicKey.slice(), 'Ed25519', false, ['verify'])
      .catch(() => undefined)
    if (key === undefined) invalid(t`checking signatures requires HTTPS and an up-to-date browser`)
    return await crypto.subtle.verify('Ed25519', key, signature.slice(), message.slice())
  },
}

const storageKey = `martillo.keys ${houseUrlOf(location.href)}`

function areKeys(text: string): boolean {
  try {
    readPolicy(sha256Bytes, text)
    return true
  } catch (error) {
    if (error instanceof ProofError) return false
    throw error
  }
}

/** The keys that the reader entered on the verification page. Other text is neither saved nor used. */
export const trustedKeys = {
  read(): string | undefined {
    const saved = localStore.getItem(storageKey) ?? ''
    return areKeys(saved) ? saved : undefined
  },
  /** An empty text forgets the keys. */
  write(typed: string): void {
    const keys = typed.trim()
    if (keys === '' || areKeys(keys)) localStore.setItem(storageKey, keys)
  },
}

export const faultSentence = (error: unknown): string =>
  error instanceof ProofError ? t`Verification failed: ${error.message}.` : sentenceFor(error)

export function download(name: string, parts: Iterable<string | Blob>): void {
  const href = URL.createObjectURL(new Blob([...parts]))
  Object.assign(document.createElement('a'), { href, download: name }).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}
