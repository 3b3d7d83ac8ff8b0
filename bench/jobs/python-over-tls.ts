/** A Python program reads a lot again and again, over TLS (clients/python/README.md). Needs openssl, and what .ci/setup.sh installs for Python. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { rootCertificates } from 'node:tls'
import type { Job } from './job.ts'

/** Both clients begin before their first connection, so each pays once for reading the root certificates. */
const program = `
import asyncio, http.client, json, os, sys, time, urllib.parse
from martillo import Api

url, token = os.environ["MARTILLO_URL"], os.environ["MARTILLO_TOKEN"]
count, title = int(sys.argv[1]), sys.argv[2]

async def read_with_api():
    api = Api(url, token)
    lot = await api.create_auction({"title": title, "openingBid": 100, "durationMs": 3_600_000})
    for _ in range(count):
        assert (await api.show_auction(lot["id"]))["title"] == title
    return lot["id"]

def read_plainly(lot_id):
    connection = http.client.HTTPSConnection(urllib.parse.urlsplit(url).netloc)
    for _ in range(count):
        connection.request("GET", f"/auctions/{lot_id}", headers={"Authorization": f"Bearer {token}"})
        assert json.load(connection.getresponse())["title"] == title

began = time.process_time()
lot_id = asyncio.run(read_with_api())
between = time.process_time()
read_plainly(lot_id)
print(json.dumps({"ms": 1000 * (between - began), "floorMs": 1000 * (time.process_time() - between)}))
`

export const pythonOverTls: Job = {
  name: 'python-over-tls',
  unit: 'reads',
  usualSize: 300,
  measure: "the program's CPU, without its start",
  floor: 'one kept connection of http.client',
  toFloorMax: 3,
  async run({ folder, random, size, startHouse }) {
    const key = join(folder, 'key.pem')
    const certificate = join(folder, 'certificate.pem')
    const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key]
    const names = ['-subj', '/CN=127.0.0.1', '-addext', 'subjectAltName=IP:127.0.0.1']
    execFileSync('openssl', ['req', '-x509', ...newKey, ...names, '-out', certificate], { stdio: 'pipe' })
    // A real machine trusts the public roots too, and reading them is part of the cost.
    const roots = join(folder, 'roots.pem')
    writeFileSync(roots, [...rootCertificates, await readFile(certificate, 'utf8')].join('\n'))

    const house = await startHouse({ MARTILLO_SERVER_TLS_CERT: certificate, MARTILLO_SERVER_TLS_KEY: key })
    const args = [String(size), `Vase ${random.bits()}`]
    const { peakBytes, serverCpuMs, stdout } = await house.runPython(program, args, { SSL_CERT_FILE: roots })
    const { floorMs, ms } = JSON.parse(stdout) as { readonly ms: number; readonly floorMs: number }
    return { ms, floorMs, serverCpuMs, peakBytes }
  },
}
