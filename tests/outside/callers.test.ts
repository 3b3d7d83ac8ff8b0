/** A new call to an outside service must join the table in services.ts. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../support/processes.ts'
import { outsideServices } from './services.ts'

const folders = [
  ...['cmd', 'deployment', 'lib', 'monitor', 'server', 'services', 'state-cluster'],
  ...['clients/fix', 'clients/reports'],
]

/** Any other package counts as a client of the network, so that a new one needs a decision. */
const offlinePackages = [
  '@bufbuild/protobuf',
  'age-encryption',
  'bidi-js',
  'commander',
  'es-toolkit',
  'fontkit',
  'hyparquet-writer',
  'image-size',
  'ipaddr.js',
  'jose',
  'libphonenumber-js/max',
  'linebreak',
  'lmdb',
  'lru-cache',
  'msgpackr',
  'nodemailer/lib/addressparser',
  'p-limit',
  'pdfkit',
  'pino',
  'prom-client',
  'rotating-file-stream',
  'sharp',
  'standardwebhooks',
  'tar-stream',
  'uqr',
  'zod',
]

const nodeNetwork = /^node:(https?|http2|net|tls|dgram|dns)/
/** These names of Node's network modules open no connection. */
const listeningNames =
  /\btype \w+|\b(createServer( as \w+)?|createSecureContext|isIP\w*|ServerResponse|STATUS_CODES)\b|[{},\s]/g
const callsWithoutImport =
  /(?<![.#\w])(fetch\(|fetch[,}]|new WebSocket\(|createRemoteJWKSet\(|createS3Client\()/

/** Files that use the network, but call no outside service. */
const notOutside: Readonly<Record<string, readonly string[]>> = {
  'only listens': ['cmd/cluster/local-queue.ts', 'server/engine/transport/node.ts'],
  "calls the cluster's own processes, whose failures the simulator and the chaos tests inject": [
    'clients/fix/house.ts',
    'deployment/backup/cluster-drill.ts',
    'deployment/members/calls.ts',
    'lib/wire/psk.ts',
    'lib/wire/tcp.ts',
  ],
  'calls this machine': [
    'cmd/cluster/front.ts',
    'cmd/cluster/links.ts',
    'deployment/certificates/own-fetch.ts',
    'state-cluster/storage/folder-lock.ts',
  ],
  "is an operator's command that calls Martillo": [
    'cmd/admin/backup-command.ts',
    'cmd/admin/doctor-files.ts',
    'cmd/admin/doctor-server.ts',
    'cmd/admin/doctor.ts',
    'cmd/admin/monitor-status.ts',
  ],
}

function usesNetwork(source: string): boolean {
  const code = source.replace(/^\s*(\/\/|\/?\*).*$/gm, '')
  const imports = [
    ...code.matchAll(/^import (?!type )(?<names>[^']*) from '(?<name>[^.][^']*)'/gm),
    ...code.matchAll(/(?<!typeof )\bimport\('(?<name>[^.][^']*)'\)/g),
  ]
  const importsClient = imports.some(({ groups: { name = '', names = '*' } = {} }) =>
    name.startsWith('node:')
      ? nodeNetwork.test(name) && names.replace(listeningNames, '') !== ''
      : !offlinePackages.includes(name),
  )
  return importsClient || callsWithoutImport.test(code)
}

test.each([
  ["import { request } from 'node:https'", true],
  ["import http from 'node:http'", true],
  ["const { Redis } = await import('ioredis')", true],
  ['const response = await fetch(url)', true],
  ["import { createServer, type Socket } from 'node:net'", false],
  ["import { z } from 'zod'", false],
])('%s uses the network: %s', (source, expected) => {
  expect(usesNetwork(source)).toBe(expected)
})

test('SERVICE6 each file that uses the network has a row in services.ts, or a reason here', () => {
  const found = folders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
        (path) => `${folder}/${path.replaceAll(sep, '/')}`,
      ),
    )
    .filter((path) => path.endsWith('.ts') && !/\.test\.ts$|contract\.ts$|\/testing\//.test(path))
    .filter((path) => usesNetwork(readFileSync(join(root, path), 'utf8')))

  const listed = [...outsideServices.flatMap(({ files }) => files), ...Object.values(notOutside).flat()]
  expect(found.toSorted()).toEqual([...new Set(listed)].toSorted())
})
