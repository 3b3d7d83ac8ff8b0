/**
 * `npm run docs`: builds docs/ as a site, to docs/.vitepress/dist.
 *
 * Invariant: every page is in the sidebar, and a dead link fails the build.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { defineConfig } from 'vitepress'

const folder = new URL('..', import.meta.url)
const listed = {
  Start: ['index', 'tutorial'],
  Guides: ['web', 'command-line', 'embedding', 'after-sale', 'exchange', 'running', 'running-behind-a-proxy'],
  Operating: ['operating/backup'],
  Internals: ['design', 'raft', 'sim', 'performance', 'experiments', 'style'],
}
const others = readdirSync(folder)
  .flatMap((file) => /^(.+)\.md$/.exec(file)?.[1] ?? [])
  .filter((page) => !Object.values(listed).flat().includes(page))
const titleOf = (page: string): string =>
  /^# (.+)/m.exec(readFileSync(new URL(`${page}.md`, folder), 'utf8'))?.[1] ?? page

export default defineConfig({
  title: 'Martillo',
  description: 'A real-time auction server',
  themeConfig: {
    search: { provider: 'local' },
    sidebar: Object.entries({ ...listed, Reference: others }).map(([text, pages]) => ({
      text,
      items: pages.map((page) => ({ text: titleOf(page), link: `/${page}` })),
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
      // Files outside docs/ are not on the site: links to them become plain text.
      markdown.core.ruler.push('source-links', ({ tokens }) => {
        let isOutside = false
        for (const token of tokens.flatMap(({ children }) => children ?? [])) {
          if (token.type === 'link_open') isOutside = token.attrGet('href')?.startsWith('../') === true
          if (isOutside && token.type.startsWith('link_')) token.type = 'text'
        }
      })
    },
  },
})
