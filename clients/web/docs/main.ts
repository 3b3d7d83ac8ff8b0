/**
 * The page `/docs`: shows openapi.json to people.
 *
 * Swagger UI draws it. Invariant: it asks no host but its own house, and runs under the policy of all pages.
 * Source: docs/reference/spec.md HTTP32.
 */
import 'swagger-ui-dist/swagger-ui.css'
import drawer from 'swagger-ui-dist/swagger-ui-bundle.js?url'

interface Options {
  readonly url: string
  readonly domNode: Element | null
  readonly deepLinking: boolean
  /** Null: no outside service is asked whether the document is valid. */
  readonly validatorUrl: null
}

// Its build is a classic script, which leaves a function behind.
const script = document.createElement('script')
script.src = drawer
script.addEventListener('load', () => {
  const { SwaggerUIBundle: draw } = window as unknown as { SwaggerUIBundle(options: Options): void }
  draw({
    url: new URL('../openapi.json', document.baseURI).href,
    domNode: document.getElementById('interface'),
    deepLinking: true,
    validatorUrl: null,
  })
})
document.head.append(script)
