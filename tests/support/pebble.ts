/** Pebble, Let's Encrypt's test authority, with its own DNS server. Both listen on loopback, and know only the names that a test adds. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { TestAuthority } from '../../lib/wire/testing/tls.ts'
import { freePort, hasTool, removeFolder, temporaryFolder, until } from './processes.ts'

export const testDomain = 'bids.gala.test'
export const refusedDomain = 'refused.gala.test'

export const hasPebble = (): boolean => hasTool('pebble', 'pebble', ['-h'])

export interface Pebble {
  /** The settings that keep `martillo start --domain` on loopback, with this authority. */
  readonly env: NodeJS.ProcessEnv
  /** Points a name to this address alone. Default: `testDomain` to 127.0.0.1. */
  addDnsRecord(name?: string, address?: string): Promise<void>
  /** Returns the serial number of the certificate on a port. Rejects unless this authority issued it for the name. */
  readSerial(port: number, name?: string, host?: string): Promise<string>
  close(): void
}

export async function startPebble(certificateValidityPeriod = 86_400): Promise<Pebble> {
  const folder = temporaryFolder()
  const write = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content)
    return join(folder, name)
  }
  const pickAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`
  const api = await pickAddress()
  const admin = await pickAddress()
  const dns = await pickAddress()
  const dnsAdmin = await pickAddress()
  const { ca, cert, key } = new TestAuthority('pebble').issue({ addresses: ['127.0.0.1'] })
  const pebble = {
    listenAddress: api,
    managementListenAddress: admin,
    certificate: write('cert.pem', cert),
    privateKey: write('key.pem', key),
    httpPort: await freePort(),
    certificateValidityPeriod,
    domainBlocklist: [refusedDomain],
  }
  const env = {
    PATH: process.env['PATH'],
    PEBBLE_VA_NOSLEEP: '1',
    PEBBLE_WFE_NONCEREJECT: '0',
    PEBBLE_AUTHZREUSE: '0',
  }
  const unused = ['http01', 'https01', 'tlsalpn01', 'defaultIPv4', 'defaultIPv6'].map((name) => `-${name}=`)
  const children = [
    spawn('pebble-challtestsrv', ['-dns01', dns, '-management', dnsAdmin, ...unused], {
      env,
      stdio: 'ignore',
    }),
    spawn('pebble', ['-config', write('config.json', JSON.stringify({ pebble })), '-dnsserver', dns], {
      env,
      stdio: 'ignore',
    }),
  ]
  function close(): void {
    for (const child of children) child.kill('SIGKILL')
    removeFolder(folder)
  }
  process.once('exit', close)
  const read = async (path: string): Promise<string> =>
    text((await once(get(`https://${path}`, { ca }), 'response'))[0])
  await until('Pebble listens', () =>
    Promise.all([read(`${api}/dir`), read(`${admin}/roots/0`), fetch(`http://${dnsAdmin}`)]).then(
      () => true,
      () => false,
    ),
  )
  const root = await read(`${admin}/roots/0`)
  return {
    env: {
      MARTILLO_ACME_DIRECTORY: `https://${api}/dir`,
      MARTILLO_ACME_RETRY_MS: '200',
      MARTILLO_HOST: '127.0.0.1',
      MARTILLO_HTTP_PORT: String(pebble.httpPort),
      NODE_EXTRA_CA_CERTS: write('ca.pem', String(ca)),
      no_proxy: '*',
    },
    async addDnsRecord(host = testDomain, address = '127.0.0.1') {
      const request = { method: 'POST', body: JSON.stringify({ host, addresses: [address] }) }
      for (const path of ['clear-a', 'add-a']) await fetch(`http://${dnsAdmin}/${path}`, request)
    },
    async readSerial(port, servername = testDomain, host = '127.0.0.1') {
      const socket = connect({ host, port, servername, ca: root })
      await once(socket, 'secureConnect')
      const { serialNumber } = socket.getPeerCertificate()
      socket.destroy()
      return serialNumber
    },
    close,
  }
}
