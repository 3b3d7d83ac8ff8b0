/** A sale's page with its cards of lots, which the home page uses too. They are one download (see vite.config.ts). */
export { SalePage } from './sale/sale-page.tsx'
