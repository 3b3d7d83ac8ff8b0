/** The Spanish texts of tax exemptions for later sales. */
export const spanish: Readonly<Record<string, string>> = {
  'They are exempt in later sales.': 'Tiene exención en las próximas subastas.',
  'The exemption is for this sale only.': 'La exención es solo para esta subasta.',
  'Stop exempting later sales': 'Quitar la exención en las próximas subastas',
  'Keep for later sales': 'Mantener en las próximas subastas',
  'A tax exemption for later sales': 'Una exención de impuestos para las próximas subastas',
  'Changed a tax exemption for later sales': 'Cambió una exención de impuestos para las próximas subastas',
}
