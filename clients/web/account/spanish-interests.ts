/** The Spanish texts of a buyer's interests and their matches. */
export const spanish: Readonly<Record<string, string>> = {
  'New for your interests': 'Novedades según tus intereses',
  'Stop alerts of matching auctions': 'Dejar de recibir avisos de subastas que coincidan',
  'Get alerts of matching auctions': 'Recibir avisos de subastas que coincidan',
  'One alert for each sale, and at most one a day for single items.':
    'Un aviso por cada venta, y como máximo uno al día para los artículos sueltos.',
  'Matches appear only on this page.': 'Las coincidencias solo aparecen en esta página.',
  'Words to find in a lot’s title or tags, separated by commas. Matching auctions appear on your account page.':
    'Palabras que buscar en el título o las etiquetas de un lote, separadas por comas. Las subastas que coincidan aparecen en la página de tu cuenta.',
  'Use up to {0} interests.': 'Usa como máximo {0} intereses.',
  'Each interest can have up to {0} characters.': 'Cada interés puede tener hasta {0} caracteres.',
  'Tags of current lots': 'Etiquetas de los lotes actuales',
  'Current matches': 'Coincidencias actuales',
  'No lot matches now.': 'Ahora no coincide ningún lote.',
  '1 lot matches now.': 'Ahora coincide 1 lote.',
  '{0} lots match now.': 'Ahora coinciden {0} lotes.',
  'More than {0} lots match now.': 'Ahora coinciden más de {0} lotes.',
  'People who asked for alerts will be told of the lots that match their interests, so check the titles, tags and dates first.':
    'Quienes pidieron avisos sabrán de los lotes que coincidan con sus intereses, así que revisa antes los títulos, las etiquetas y las fechas.',
  'Notice of matching auctions': 'Aviso de subastas que coinciden',
}
