/** Compiles the programs of the JavaScript guides as strict TypeScript, in a project that has installed the tarball. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { hasRegistry, packBuild, runProgram } from '../support/package.ts'
import { removeFolder, root, temporaryFolder } from '../support/processes.ts'

const pages = [
  'README.md',
  'clients/core/README.md',
  'docs/guides/quick-start.md',
  'docs/guides/marketplace.md',
  'docs/guides/notifications.md',
]

const typePackages = ['@types/express@5', '@types/node@26', '@types/react@19']

/** The values that a short program takes from the text around it. */
const givenValues = `
  declare const auction: import('martillo/client').AuctionView
  declare const backendToken: string, secret: string, token: string, url: string, userId: string
`

/** Calls that the guides describe in their text, and not in a program. */
const describedCalls = `
  import { connectHttp } from 'martillo/client'
  import { type AuctionItem, createApi, type Invoice, type Offer } from 'martillo/client/api'
  import { readWebhook } from 'martillo/webhooks'

  const api = createApi(connectHttp(url, token))
  const image = await api.uploadPicture({ file: new Uint8Array(), type: 'image/jpeg' })
  const terms = { title: 'A clock', openingBid: 100, durationMs: 1000 }
  const created = await api.createAuction({ body: { ...terms, item: { images: [image], wood: 'oak' } } })
  const item: AuctionItem = created.item
  export const picture: string | undefined = typeof item === 'object' ? item?.images?.[0]?.url : undefined
  await api.editAuction({ id: created.id, body: { item } })

  const event = readWebhook(secret, '', {})
  if (event.kind === 'sold') await api.relistAuction({ id: event.auctionId, body: { replaces: event.purchaseId } })
  if (event.kind === 'sold') await api.voidPurchase({ id: event.purchaseId, body: { reason: 'Not paid' } })
  export const invoices: readonly Invoice[] = (await api.listBuyerInvoices({ id: userId })).invoices
  export const offers: readonly Offer[] = (await api.listBuyerOffers({ id: userId })).offers
`

const compilerOptions = {
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  noEmit: true,
  skipLibCheck: true,
  target: 'esnext',
  module: 'nodenext',
  jsx: 'react-jsx',
  types: ['node'],
}

/** Names each program after its page and line, so that an error says where it is. */
function readPrograms(page: string): (readonly [file: string, code: string])[] {
  const text = readFileSync(join(root, page), 'utf8')
  return [...text.matchAll(/^```(?:js|tsx?)\n(.*?)^```/gms)].map(({ 1: code = '', index }) => {
    const line = text.slice(0, index).split('\n').length
    return [`${page.replaceAll('/', '-')}-${line}.tsx`, code]
  })
}

test.runIf(hasRegistry())(
  'the guides’ programs compile in strict TypeScript, without a cast',
  async () => {
    const folder = temporaryFolder()
    onTestFinished(() => removeFolder(folder))
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ type: 'module' }))
    const { tarball } = await packBuild()
    const options = ['--prefer-offline', '--ignore-scripts', '--omit=optional', '--no-audit', '--no-fund']
    await runProgram('npm', ['install', tarball, ...typePackages, ...options], folder)

    for (const page of pages) {
      const programs = readPrograms(page)
      expect(programs, page).not.toEqual([])
      for (const [file, code] of programs) {
        expect(code, file).not.toMatch(/\bas (any|unknown|string|[A-Z]\w+)\b|@ts-/)
        writeFileSync(join(folder, file), code)
      }
    }
    writeFileSync(join(folder, 'given.d.ts'), givenValues)
    writeFileSync(join(folder, 'described.ts'), describedCalls)
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }))

    const compiler = [join(root, 'node_modules/typescript/bin/tsc'), '-p', '.', '--pretty', 'false']
    const { status, stdout } = spawnSync(process.execPath, compiler, { cwd: folder, encoding: 'utf8' })
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' })
  },
  900_000,
)
