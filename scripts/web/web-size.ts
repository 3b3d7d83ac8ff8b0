/**
 * `npm run --silent tool -- web:size`: measures what a browser downloads before a guest can bid on a lot.
 *
 * It adds up the compressed sizes of dist/web/index.html, the files that it names, the code and styles that a lot's page
 * loads for a signed-in bidder, and their static imports. Fonts are listed separately. Exit codes:
 * 0 within the limit, 1 above it or with the office's table of routes.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

const web = join(import.meta.dirname, '../../dist/web')
const firstLoadBytesMax = 100_000
const gzippedBytesMax = 108_000
/** tests/browser/room.test.ts holds what Chromium really loads to the same limit. */
const lotPageFiles = /^(lot-page|background)-.*\.(js|css)$/

/** Patterns that find a file's static dependencies. */
const named = {
  '.html': /(?:src|href)="(\.[^"]+\.(?:js|css|svg))"/g,
  '.js': /(?:from|import)\s*"(\.[^"]+\.js)"/g,
}

/** The size of the first of a file's copies that exists, which is the one that the server sends. */
const measureFile = (path: string, suffixes = ['.br', '.gz']): number =>
  statSync(suffixes.map((suffix) => path + suffix).find(existsSync) ?? path).size

function sumAssets(pattern: RegExp): number {
  return readdirSync(join(web, 'assets'))
    .filter((name) => pattern.test(name))
    .reduce((sum, name) => sum + measureFile(join(web, 'assets', name)), 0)
}

function firstLoad(): ReadonlyMap<string, number> {
  const sizes = new Map<string, number>()
  const take = (path: string): void => {
    const name = relative(web, path)
    if (sizes.has(name)) return
    sizes.set(name, measureFile(path))
    const pattern = path.endsWith('.html') ? named['.html'] : path.endsWith('.js') ? named['.js'] : undefined
    if (pattern === undefined) return
    for (const [, other] of readFileSync(path, 'utf8').matchAll(pattern))
      take(join(dirname(path), other as string))
  }
  take(join(web, 'index.html'))
  for (const name of readdirSync(join(web, 'assets')))
    if (lotPageFiles.test(name)) take(join(web, 'assets', name))
  return sizes
}

const kB = (bytes: number): string => `${(bytes / 1_000).toFixed(1).padStart(7)} kB`

const sizes = firstLoad()
for (const [name, bytes] of [...sizes].sort(([, a], [, b]) => b - a)) console.log(`${kB(bytes)}  ${name}`)
const total = [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0)
console.log(`${kB(total)}  before a bid, at most ${firstLoadBytesMax / 1_000} kB`)
const gzipped = [...sizes.keys()].reduce((sum, name) => sum + measureFile(join(web, name), ['.gz']), 0)
console.log(
  `${kB(gzipped)}  the same over plain HTTP, where browsers take gzip instead of Brotli, at most ${gzippedBytesMax / 1_000} kB`,
)
console.log(`${kB(sumAssets(/-latin-\d+-.*\.woff2$/))}  fonts for English, after it`)
// Any operation that only the office calls will do.
const withRoutes = [...sizes.keys()].find((name) =>
  readFileSync(join(web, name), 'utf8').includes('listDebtors'),
)
if (withRoutes)
  console.log(`${withRoutes} has the table of all routes: use callRoute instead of apiOf in bidders' pages`)
process.exitCode = total > firstLoadBytesMax || gzipped > gzippedBytesMax || withRoutes ? 1 : 0
