/** Bundles the web client's sources into one function, which starts the client in the window that it is given. */
import { join } from 'node:path'
import { compileFunction } from 'node:vm'
import { memoize } from 'es-toolkit'
import { build } from 'vite'
import type { Json } from '../steps.ts'

export type StartClient = (window: Record<string, unknown>) => Promise<void>

/** Styles and charts need a layout. */
const standIns: Readonly<Record<string, string>> = {
  '\0style': '',
  '\0chart': `export default class {
    static paths = { bars() {}, stepped() {} }
    setData() {}
    destroy() {}
  }`,
}

function findStandIn(id: string): string | undefined {
  if (id.endsWith('.css')) return '\0style'
  return id === 'uplot' ? '\0chart' : undefined
}

export const bundleClient = memoize(async (folder: string): Promise<StartClient> => {
  const built: Json = await build({
    root: folder,
    configFile: false,
    logLevel: 'error',
    plugins: [{ name: 'stand-ins', enforce: 'pre', resolveId: findStandIn, load: (id) => standIns[id] }],
    define: { 'import.meta.url': 'location.href' },
    build: {
      write: false,
      minify: false,
      modulePreload: false,
      target: 'esnext',
      rolldownOptions: { input: join(folder, 'main.ts'), output: { codeSplitting: false } },
    },
  })
  const code = built.output[0].code.replaceAll('import.meta', '({})')
  const body = `'use strict'; return (async () => { ${code}\n})()`

  // The globals are parameters, so each tab has its own modules while all tabs share the compiled code.
  let run: ReturnType<typeof compileFunction> | undefined
  return (window) => {
    run ??= compileFunction(body, Object.keys(window), { filename: 'pages.js' })
    return run(...Object.values(window))
  }
})
