/** The server among the variables that a hosting platform sets. */
import { spawn } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { listServiceLinks } from '../../deployment/process/service-links.ts'
import { builtMain, collect, listening, removeFolder, temporaryFolder } from '../support/processes.ts'

const links = {
  MARTILLO_SERVICE_HOST: '127.0.0.1',
  MARTILLO_SERVICE_PORT: '80',
  MARTILLO_SERVICE_PORT_HTTP: '80',
  MARTILLO_PORT: 'tcp://127.0.0.1:80',
  MARTILLO_PORT_80_TCP: 'tcp://127.0.0.1:80',
  MARTILLO_PORT_80_TCP_PROTO: 'tcp',
  MARTILLO_PORT_80_TCP_PORT: '80',
  MARTILLO_PORT_80_TCP_ADDR: '127.0.0.1',
  MARTILLO_STATE_1_SERVICE_HOST: '::1',
  MARTILLO_HTTP_PORT: 'udp://[::1]:80',
}

test('CONFIG4 neither a setting nor its misspelling counts as a variable of a Service', () => {
  expect(listServiceLinks(links)).toEqual(Object.keys(links))
  expect(
    listServiceLinks({ MARTILLO_PORT: '80', MARTILLO_SERVER_PORT: '80', REDIS_SERVICE_PORT: '1' }),
  ).toEqual([])
})

test('CONFIG4 a server starts beside a Service named martillo, and names the settings for PORT', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  const args = [builtMain(), 'start', '--json', '--port', '0', '--data', folder]
  const server = spawn(process.execPath, args, { env: { ...process.env, ...links, PORT: '10000' } })
  const { exit } = collect(server)
  await listening(server, exit.then(JSON.stringify)).finally(() => server.kill())
  expect((await exit).stderr).toContain('set MARTILLO_PORT=10000 and MARTILLO_HOST=0.0.0.0')
})
