/**
 * `npm run tool -- docs`: builds docs/ as a site, to docs/.vitepress/dist.
 *
 * Invariant: every page is in the sidebar, and a dead link fails the build.
 */
import { readdirSync, readFileSync } from 'node:fs'
import type { UserConfig } from 'vitepress'

const folder = new URL('..', import.meta.url)
const sections = {
  guides: 'Guides',
  operating: 'Operating',
  reference: 'Reference',
  internals: 'Internals',
  'internals/spec': 'Specification',
}
const pagesIn = (section: string): string[] =>
  readdirSync(new URL(section, folder))
    .flatMap((file) => /^(.+)\.md$/.exec(file)?.[1] ?? [])
    .map((page) => `${section}/${page}`)
const titleOf = (page: string): string =>
  /^# (.+)/m.exec(readFileSync(new URL(`${page}.md`, folder), 'utf8'))?.[1] ?? page

export default {
  title: 'Martillo',
  description: 'A real-time auction server',
  themeConfig: {
    search: { provider: 'local' },
    sidebar: Object.entries(sections).map(([section, text]) => ({
      text,
      items: pagesIn(section).map((page) => ({ text: titleOf(page), link: `/${page}` })),
    })),
  },
  markdown: {
    html: false,
    attrs: { disable: true },
    // The same anchors as on a forge, where the pages are read too.
    anchor: {
      slugify: (title) =>
        title
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, '')
          .replaceAll(' ', '-'),
    },
    config(markdown) {
      // Comments hold hints for the test that runs the commands in these pages.
      markdown.core.ruler.before('normalize', 'comments', (state) => {
        state.src = state.src.replace(/^<!--[\s\S]*?-->$/gm, '')
      })
      // Files outside docs/ are not on the site: links to them become plain text.
      markdown.core.ruler.push('source-links', ({ tokens, env }) => {
        const aboveDocs = '../'.repeat(String(env.relativePath).split('/').length)
        let isOutside = false
        for (const token of tokens.flatMap(({ children }) => children ?? [])) {
          if (token.type === 'link_open') isOutside = token.attrGet('href')?.startsWith(aboveDocs) === true
          if (isOutside && token.type.startsWith('link_')) token.type = 'text'
        }
      })
    },
  },
} satisfies UserConfig
