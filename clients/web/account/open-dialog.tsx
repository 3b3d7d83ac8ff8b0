/** Opens a dialog outside the page, so that it stays when signing in replaces the page. */
import { type JSX, render } from 'preact'
import type { App } from '../base/app.ts'
import { AppContext } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'

export function openDialog(app: App, title: string, content: (close: () => void) => JSX.Element): void {
  const home = document.body.appendChild(document.createElement('div'))
  function close(): void {
    render(null, home)
    home.remove()
  }
  render(
    <AppContext.Provider value={app}>
      <Dialog title={title} onClose={close}>
        {content(close)}
      </Dialog>
    </AppContext.Provider>,
    home,
  )
}
