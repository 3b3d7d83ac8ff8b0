/**
 * An outside authority on a free port: it signs tokens and publishes its keys.
 *
 * Invariant: it publishes what a test says, so that a test can rotate keys, withhold them, or answer with anything.
 * Source: RFC 7515; RFC 7517; spec AUTH4, AUTH13–AUTH15.
 */
import { createSign, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'

export const issuer = 'https://id.example'

interface Key {
  readonly kid: string
  readonly privateKey: KeyObject
  readonly jwk: object
}

export class Authority {
  /** What it answers in place of its keys; `silence`: nothing, for ever. */
  instead: { readonly status: number; readonly body: string } | 'silence' | undefined
  /** How often it was asked. */
  asked = 0
  #key: Key
  #published: readonly Key[]
  readonly #server: Server

  private constructor(server: Server) {
    this.#server = server
    this.#key = newKey('k1')
    this.#published = [this.#key]
  }

  static async open(): Promise<Authority> {
    const server = createServer()
    const authority = new Authority(server)
    server.on('request', (_request, response) => {
      authority.asked += 1
      const { instead } = authority
      if (instead === 'silence') return
      response.writeHead(instead?.status ?? 200, { 'content-type': 'application/json' })
      response.end(instead?.body ?? JSON.stringify({ keys: authority.#published.map(({ jwk }) => jwk) }))
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return authority
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/keys`
  }

  /** Signs with a new key from now on, which is published at once. */
  rotate(kid: string): void {
    this.#key = newKey(kid)
    this.#published = [this.#key]
  }

  /** Publishes one more key beside the one that signs. */
  publishAnother(kid: string): void {
    this.#published = [newKey(kid), ...this.#published]
  }

  /** A token for an hour; `claims` replace the usual ones. */
  token(claims: object, header: object = { kid: this.#key.kid }): string {
    const exp = Math.floor(Date.now() / 1000) + 3600
    const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
    const usual = { iss: issuer, aud: 'martillo', exp, roles: ['bidder'] }
    const text = `${part({ alg: 'ES256', ...header })}.${part({ ...usual, ...claims })}`
    const key = { key: this.#key.privateKey, dsaEncoding: 'ieee-p1363' as const }
    return `${text}.${createSign('SHA256').update(text).sign(key, 'base64url')}`
  }

  close(): void {
    this.#server.closeAllConnections()
    this.#server.close()
  }
}

function newKey(kid: string): Key {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  return { kid, privateKey, jwk: { ...publicKey.export({ format: 'jwk' }), kid, alg: 'ES256', use: 'sig' } }
}
