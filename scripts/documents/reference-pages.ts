/** The generated pages of the manual. */
import { writeCodesPage } from './codes-page.ts'
import { writeCommandsPage } from './commands-page.ts'
import { writeLimitsPage } from './limits-page.ts'
import { writeMessagesPage } from './messages-page.ts'
import { writeMetricsPage } from './metrics-page.ts'
import { writeRoutesPage } from './routes-page.ts'
import { writeSettingsPage } from './settings-page.ts'

/** Each page's path from the project root, and its text. */
export async function referencePages(): Promise<ReadonlyMap<string, string>> {
  return new Map([
    ['docs/reference/settings.md', await writeSettingsPage()],
    ['docs/reference/commands.md', await writeCommandsPage()],
    ['docs/reference/metrics.md', writeMetricsPage()],
    ['docs/reference/limits.md', writeLimitsPage()],
    ['docs/reference/codes.md', writeCodesPage()],
    ['docs/reference/messages.md', writeMessagesPage()],
    ['docs/reference/routes.md', writeRoutesPage()],
  ])
}
