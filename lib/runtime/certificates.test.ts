import { describe, expect, test } from 'vitest'
import { TestAuthority } from '../wire/testing/tls.ts'
import { checkCertificates } from './certificates.ts'

const authority = new TestAuthority('house')
const { cert, key, ca } = authority.issue({ commonName: 'first' })
const chain = `${cert}# the one between\r\n${authority.cert.replaceAll('\n', '\r\n')}`
const half = (text: string): string => text.slice(0, text.length / 2)

describe('certificates of files', () => {
  test('TLS2 a certificate, a chain and a key that belong together can be used', () => {
    checkCertificates({ cert, key })
    checkCertificates({ cert, key, ca })
    checkCertificates({ cert: chain, key: `${key}${cert}`, ca: chain })
    checkCertificates({ cert: `${key}${cert}`, key: `${key}${cert}`, ca: `\uFEFF\n${ca}${ca}` })
  })

  test.each([
    ['an empty certificate', { cert: '', key, ca }],
    ['an empty key', { cert, key: '\n', ca }],
    ['an empty authority', { cert, key, ca: '' }],
    ['an authority of blanks', { cert, key, ca: ' \n' }],
    ['half a certificate', { cert: half(cert), key, ca }],
    ['half a key', { cert, key: half(key), ca }],
    ['half an authority', { cert, key, ca: half(ca) }],
    ['a chain that breaks off', { cert: chain.slice(0, -100), key, ca }],
    ['an authority whose second certificate breaks off', { cert, key, ca: `${ca}${half(ca)}` }],
    ['a certificate that is none', { cert: cert.replace(/\n.{20}/, `\n${'A'.repeat(20)}`), key, ca }],
    ['the key of another', { cert, key: authority.issue({}).key, ca }],
  ])('PEER24 TLS2 %s cannot', (_, texts) => {
    expect(() => checkCertificates(texts)).toThrow()
  })
})
