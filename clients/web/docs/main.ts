/**
 * The `/docs` page, which renders openapi.json with Swagger UI.
 *
 * It contacts only its own server, and runs under the same Content-Security-Policy as the other pages.
 * Source: docs/internals/spec.md HTTP32.
 */
import 'swagger-ui-dist/swagger-ui.css'
import drawer from 'swagger-ui-dist/swagger-ui-bundle.js?url'

interface Options {
  readonly url: string
  readonly domNode: Element | null
  readonly deepLinking: boolean
  /** `null` stops Swagger UI from calling an external validator. */
  readonly validatorUrl: null
}

// Swagger UI is a classic script that defines a global function.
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
