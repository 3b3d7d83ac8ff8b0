/** The pages that look across sales. They share most of their code, so they are one download. */
export { ListPage } from '../browse/list-page.tsx'
export { SalesPage } from '../browse/sales-page.tsx'
export { HomePage } from './home-page.tsx'
