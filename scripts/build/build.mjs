/**
 * `npm run build` (also run by `npm ci`, through `prepare`): builds the server, the command line, the web
 * pages and the JavaScript client into dist/.
 *
 * The output is written to a temporary folder that then replaces dist/, so no stale files remain and a failed
 * build leaves the last good one.
 */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { generateApiDocuments } from '../documents/api-documents.ts'
import { buildClient } from './build-client.mjs'
import { formatLicences, formatSbom } from './shipped-packages.mjs'
import { uwsCopy, writeUwsCopy } from './uws-copy.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const staging = mkdtempSync(join(root, '.dist-'))
process.on('exit', () => rmSync(staging, { recursive: true, force: true }))

const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'))

/** Returns the packages that it bundled, which each Vite config writes to packages.json. */
function build(title, config, outDir, mode = 'production') {
  const started = Date.now()
  const vite = join(root, 'node_modules/vite/bin/vite.js')
  const args = ['build', '--config', config, '--outDir', outDir, '--mode', mode, '--logLevel', 'warn']
  const options = { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] }
  const { status } = spawnSync(process.execPath, [vite, ...args], options)
  if (status !== 0) {
    console.error(`build: ${title} failed`)
    process.exit(1)
  }
  console.error(`build: ${title} (${Date.now() - started} ms)`)
  const report = join(outDir, 'packages.json')
  const packages = readJson(report)
  rmSync(report)
  return packages
}

const compressible = new Set(['.html', '.js', '.css', '.json', '.webmanifest', '.svg', '.txt'])

/** Writes a gzipped copy next to each file that compresses, so that servers need not do it at startup. */
function compress(folder) {
  for (const name of readdirSync(folder, { recursive: true })) {
    if (!compressible.has(extname(name))) continue
    const bytes = readFileSync(join(folder, name))
    const zipped = gzipSync(bytes, { level: 9 })
    if (zipped.length < bytes.length) writeFileSync(join(folder, `${name}.gz`), zipped)
  }

  // Brotli is smaller but slow to write, so only the files of a first visit get that copy too.
  for (const name of readFileSync(join(folder, 'index.html'), 'utf8').match(/assets\/[\w.-]+/g))
    writeFileSync(join(folder, `${name}.br`), brotliCompressSync(readFileSync(join(folder, name))))
}

function writeApiDocuments(folder) {
  for (const [path, text] of generateApiDocuments()) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}

const fontPackage = join(root, 'node_modules/dejavu-fonts-ttf')

/** Copies the fonts that lib/pdf/fonts.ts opens. The rest of their package is 10 MB that nothing reads. */
function copyFonts(folder) {
  mkdirSync(folder)
  for (const name of ['DejaVuSans.ttf', 'DejaVuSans-Bold.ttf', 'DejaVuSerif.ttf'])
    copyFileSync(join(fontPackage, 'ttf', name), join(folder, name))
}

/** Returns the font package in the form in which Vite reports a bundled package. */
function describeFonts() {
  const { name, version } = readJson(join(fontPackage, 'package.json'))
  return { name, version, text: readFileSync(join(fontPackage, 'LICENSE'), 'utf8') }
}

/** Returns the copy of uWebSockets.js in the same form. Its licence asks for a notice of the change. */
function describeUwsCopy() {
  const { file, name, version } = uwsCopy
  const notice = `${file} is a modified copy of this package's binary: eight bytes differ, so that it loads on glibc 2.36.`
  const licence = readFileSync(join(root, 'node_modules/@uwsjs/core/LICENSE'), 'utf8')
  return { name, version, identifier: 'Apache-2.0', text: `${notice}\n\n${licence}` }
}

const web = join(staging, 'web')
const bundled = [
  ...build('server and command line', 'vite.server.config.ts', staging),
  ...build('web page', 'vite.config.ts', web),
  ...build('auction for other pages', 'vite.element.config.ts', web),
  ...build('client for other pages', 'vite.element.config.ts', web, 'client'),
  describeFonts(),
]
await buildClient(join(staging, 'client'), ['clients/node/webhooks.ts', 'cmd/test-server.ts'])
copyFonts(join(staging, 'fonts'))
if (writeUwsCopy(join(root, 'node_modules'), staging)) bundled.push(describeUwsCopy())
writeFileSync(join(staging, 'LICENSE-packages.md'), formatLicences(bundled))
writeFileSync(join(staging, 'sbom.cdx.json'), formatSbom(bundled, readJson(join(root, 'package-lock.json'))))
writeApiDocuments(web)
compress(web)
chmodSync(join(staging, 'main.js'), 0o755)
// A temporary folder is private to its owner, but other users must be able to run an installed build.
chmodSync(staging, 0o755)

const dist = join(root, 'dist')
const old = `${staging}-old`
if (existsSync(dist)) renameSync(dist, old)
renameSync(staging, dist)
rmSync(old, { recursive: true, force: true })
