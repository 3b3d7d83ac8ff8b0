/**
 * `npm run tool -- web:shots`: screenshots every view in both themes, languages and sizes.
 *
 * Invariant: every screenshot is also checked by axe and for overflow. Source: docs/internals/checks.md, "Web pages".
 */
import { join } from 'node:path'
import { findingsOn, furnish, screens, visit } from '../../tests/browser/views.ts'
import { check, onStage, outputFolder } from './stage.ts'

const looks = Object.entries(screens).flatMap(([screen, viewport]) =>
  (['en-US', 'es-PE'] as const).flatMap((locale) =>
    (['light', 'dark'] as const).map((colorScheme) => ({
      label: `${screen}-${locale.slice(0, 2)}-${colorScheme}`,
      locale,
      colorScheme,
      viewport,
    })),
  ),
)

await onStage({ house: ['--after-sale'] }, async (house, browser) => {
  const folder = outputFolder('views')
  const views = await furnish(house)
  for (const { label, ...look } of looks) {
    const found: string[] = []
    let count = 0
    for await (const { name, page } of visit(browser, house.url, views, look)) {
      for (const finding of await findingsOn(page)) found.push(`${name}: ${finding}`)
      // Rows and cards are drawn only near the screen, so the screen grows to the page.
      const height = await page.evaluate<number>('document.documentElement.scrollHeight')
      if (name !== 'gallery') await page.setViewportSize({ ...look.viewport, height })
      await page.evaluate(
        '(async () => { for (const _ of Array(5)) await new Promise(requestAnimationFrame) })()',
      )
      await page.screenshot({ path: join(folder, `${name}-${label}.png`) })
      await page.setViewportSize(look.viewport)
      count += 1
    }
    check(
      found.length === 0,
      [`${label}: ${count} views, ${found.length} findings`, ...found].join('\n      '),
    )
  }
  console.log(`screenshots are in ${folder}`)
})
