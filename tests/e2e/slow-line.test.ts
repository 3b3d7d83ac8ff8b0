/**
 * Downloads over a line that is slower than the server. The line is the loopback device of a network namespace, whose sockets
 * have small buffers, so that they fill up many times in each download.
 */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { folderForTest } from '../support/backups.ts'
import { carriers } from '../support/carriers.ts'
import { builtMain, collect, hasTool, succeeded } from '../support/processes.ts'

const namespaces = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc']
const slowLine = `
  set -e
  PATH=$PATH:/usr/sbin:/sbin
  ip link set lo mtu 1500 up
  tc qdisc add dev lo root tbf rate 50mbit burst 32k latency 50ms
  echo 4096 16384 16384 > /proc/sys/net/ipv4/tcp_wmem`
const probe = [...namespaces, 'sh', '-c', `${slowLine}\ncurl --version`]
const canRun = hasTool('unshare with network namespaces, ip, tc and curl', 'unshare', probe)

const downloads = ['1', '2', '3']
const script = `${slowLine}
  "$NODE" "$MAIN" start --data data > start.log &
  until curl --silent --fail --noproxy '*' 127.0.0.1:8080/readyz; do kill -0 $!; sleep 0.2; done
  post() { curl --silent --show-error --fail --noproxy '*' -X POST -H "authorization: Bearer $(cat data/operator.token)" "$@"; }
  post -H 'content-type: image/png' --data-binary @noise.png 127.0.0.1:8080/pictures
  for file in ${downloads.join(' ')}; do post --output $file 127.0.0.1:8080/backups; done`

test.runIf(canRun).each(carriers)('EDGE23 every backup arrives whole (%s)', async (carrier) => {
  const folder = folderForTest()
  const picture = join(folder, 'noise.png')
  await sharp(randomBytes(600 * 600 * 3), { raw: { width: 600, height: 600, channels: 3 } }).toFile(picture)
  const env = { ...process.env, NODE: process.execPath, MAIN: builtMain(), MARTILLO_SERVER_CARRIER: carrier }
  succeeded(await collect(spawn('unshare', [...namespaces, 'sh', '-c', script], { cwd: folder, env })).exit)
  // gzip checks its own checksum.
  for (const file of downloads)
    expect(gunzipSync(readFileSync(join(folder, file))).length).toBeGreaterThan(1_000_000)
})
