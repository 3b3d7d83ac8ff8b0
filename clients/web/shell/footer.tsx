/** The footer, with the organisation's contact details, the ways to all lots and sales, and the choice of language and colour theme. */

import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { organisation } from '../base/organisation.ts'
import { localStore } from '../base/storage.ts'
import { changeLanguage, type Language, language, t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'

const themeKey = 'martillo.theme'
const themes = ['auto', 'light', 'dark'] as const
type Theme = (typeof themes)[number]

const themeLabels: Readonly<Record<Theme, string>> = {
  auto: t`Theme: system`,
  light: t`Theme: light`,
  dark: t`Theme: dark`,
}
/** Each language is named in that language, so that its speakers can find it. */
const languageNames: Readonly<Record<Language, string>> = { en: 'English', es: 'Español' }
const themeIcons = { auto: 'half', light: 'sun', dark: 'moon' } as const

/** Applies the stored colour theme. */
function applyTheme(): Theme {
  const stored = localStore.getItem(themeKey)
  const theme = themes.find((known) => known === stored) ?? 'auto'
  if (theme === 'auto') document.documentElement.removeAttribute('data-theme')
  else document.documentElement.setAttribute('data-theme', theme)
  return theme
}

/** `hasLinks` is false in the office, which has its own ways. */
export function Footer({ hasLinks }: { readonly hasLinks?: boolean }): JSX.Element {
  const [theme, setTheme] = useState(applyTheme)
  function nextTheme(): void {
    localStore.setItem(themeKey, themes[(themes.indexOf(theme) + 1) % themes.length] as Theme)
    setTheme(applyTheme())
    document.dispatchEvent(new Event('themechange'))
  }
  const other = language === 'en' ? 'es' : 'en'
  return (
    <div class="footer-inner">
      <p>
        <bdi>{organisation.value?.name}</bdi>
        <bdi class="footer-contact">{organisation.value?.contact}</bdi>
      </p>
      <div>
        {hasLinks && (
          <>
            <a class="button button-quiet theme-toggle footer-link" href="#/lots">{t`All lots`}</a>
            <a
              class="button button-quiet theme-toggle footer-link"
              href="#/sales"
            >{t`All sales and results`}</a>
          </>
        )}
        <button
          type="button"
          class="button button-quiet theme-toggle"
          lang={other}
          onClick={() => changeLanguage(other)}
        >
          {languageNames[other]}
        </button>
        <button type="button" class="button button-quiet theme-toggle" onClick={nextTheme}>
          <Icon name={themeIcons[theme]} />
          {themeLabels[theme]}
        </button>
      </div>
    </div>
  )
}
