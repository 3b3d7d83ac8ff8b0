/** The pages that a guest arrives at. They share most of their code, so they are one download (see vite.config.ts). */
export { ListPage } from './browse/list-page.tsx'
export { LotPage } from './lot/lot-page.tsx'
export { SalePage } from './sale/sale-page.tsx'
