/** The Spanish texts for outside bidding platforms. */
export const spanish: Readonly<Record<string, string>> = {
  'A paddle is a whole number.': 'La paleta es un número entero.',
  'A purchase of this lot was cancelled': 'Se anuló una compra de este lote',
  'Check this value.': 'Revisa este valor.',
  'Choose the columns with the lot number, the hammer price and the buyer’s name.':
    'Elige las columnas con el número de lote, el precio de remate y el nombre del comprador.',
  'Compare with the sale': 'Comparar con la subasta',
  'Excel (.xlsx) or CSV, with one row for each lot. Importing a file again sells nothing twice.':
    'Excel (.xlsx) o CSV, con una fila por lote. Volver a importar un archivo no vende nada dos veces.',
  'Export for LiveAuctioneers': 'Exportar para LiveAuctioneers',
  'Import a platform’s results': 'Importar los resultados de una plataforma',
  'Import results': 'Importar resultados',
  'Only if the clerk sold these lots to one paddle.':
    'Solo si estos lotes se adjudicaron a una misma paleta.',
  'Only the first 20 photos of these lots are listed':
    'Solo se incluyen las primeras 20 fotos de estos lotes',
  'Outside platforms': 'Plataformas externas',
  'Premium for these lots (%)': 'Prima de estos lotes (%)',
  'Results file': 'Archivo de resultados',
  'Rows with problems are left out. You can correct or cancel each purchase later, under Results.':
    'Las filas con problemas se omiten. Cada compra se puede corregir o anular después, en Resultados.',
  'Sold here to paddle {0} for {1}': 'Vendido aquí a la paleta {0} por {1}',
  'Sold or unsold': 'Vendido o no vendido',
  'The lot has bids here, and has not ended': 'El lote tiene pujas aquí y no ha terminado',
  'The platform needs a low and a high estimate for these lots':
    'La plataforma necesita una estimación mínima y una máxima para estos lotes',
  'The platform’s paddle': 'Paleta de la plataforma',
  'The premium changes': 'Cambia la prima',
  'The price is below the reserve': 'El precio es inferior a la reserva',
  'The titles of these lots were shortened, and stand whole in the description':
    'Los títulos de estos lotes se han acortado y figuran completos en la descripción',
  'The whole rate, with the platform’s surcharge. Leave it empty for the sale’s premium.':
    'El porcentaje total, con el recargo de la plataforma. Si queda vacío, se aplica la prima de la subasta.',
  'These lot numbers are too long for the platform':
    'Estos números de lote son demasiado largos para la plataforma',
  'Unsold in the file: {0}.': 'Sin vender en el archivo: {0}.',
  'Use the file': 'Usar el archivo',
  'Use the file for lot {0}': 'Usar el archivo para el lote {0}',
}
