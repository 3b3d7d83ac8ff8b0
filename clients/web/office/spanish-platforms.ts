/** The Spanish texts for outside bidding platforms. */
export const spanish: Readonly<Record<string, string>> = {
  'Company, if the row names no person': 'Empresa, si la fila no nombra a una persona',
  'A paddle is a whole number.': 'La paleta es un número entero.',
  'A purchase of this lot was cancelled': 'Se anuló una compra de este lote',
  'Check this value.': 'Revisa este valor.',
  'Choose the columns with the lot number, the hammer price and the buyer’s name.':
    'Elige las columnas con el número de lote, el precio de remate y el nombre del comprador.',
  'Compare with the sale': 'Comparar con el remate',
  'Excel (.xlsx) or CSV, with one row for each lot. Importing a file again sells nothing twice.':
    'Excel (.xlsx) o CSV, con una fila por lote. Volver a importar un archivo no vende nada dos veces.',
  'Export for LiveAuctioneers': 'Exportar para LiveAuctioneers',
  'Import a platform’s results': 'Importar los resultados de una plataforma',
  'Import results': 'Importar resultados',
  'Only if the clerk sold these lots to one paddle.':
    'Solo si estos lotes se adjudicaron a una misma paleta.',
  'Only the first 20 pictures of these lots are listed':
    'Solo se incluyen las primeras 20 fotos de estos lotes',
  'Outside platforms': 'Plataformas externas',
  'Premium for these lots (%)': 'Comisión de estos lotes (%)',
  'Results file': 'Archivo de resultados',
  'Rows with problems are left out. You can correct or cancel each purchase later, under Results.':
    'Las filas con problemas se omiten. Cada compra se puede corregir o anular después, en Resultados.',
  'Sold here to paddle {0} for {1}': 'Vendido aquí a la paleta {0} por {1}',
  'Sold or unsold': 'Vendido o no vendido',
  'The lot has bids here, and has not ended': 'El lote tiene pujas aquí y no ha terminado',
  'The platform needs a low and a high estimate for these lots':
    'La plataforma necesita una estimación mínima y una máxima para estos lotes',
  'The platform’s paddle': 'Paleta de la plataforma',
  'The premium changes': 'Cambia la comisión',
  'The price is below the reserve': 'El precio es inferior a la reserva',
  'The titles of these lots were shortened, and stand whole in the description':
    'Los títulos de estos lotes se han acortado y figuran completos en la descripción',
  'The whole rate, with the platform’s surcharge. Leave it empty for the sale’s premium.':
    'El porcentaje total, con el recargo de la plataforma. Si queda vacío, se aplica la comisión del remate.',
  'These lot numbers are too long for the platform':
    'Estos números de lote son demasiado largos para la plataforma',
  'Unsold in the file: {0}.': 'Sin vender en el archivo: {0}.',
  'Use the file': 'Usar el archivo',
  'Use the file for lot {0}': 'Usar el archivo para el lote {0}',
  'Not a name: leave out': 'No es un nombre: omitir',
  'A real buyer': 'Un comprador real',
  'What do these words mean?': '¿Qué significan estas palabras?',
  'Rows are left out until their words have an answer. This browser remembers your answers.':
    'Las filas se omiten hasta que sus palabras tengan respuesta. Este navegador recuerda tus respuestas.',
  '{0}. Rows: {1}, starting at row {2}.': '{0}. Filas: {1}, a partir de la fila {2}.',
  'Meaning of “{0}” under {1}': 'Significado de «{0}» en {1}',
  'Buyer’s number on the platform': 'Número del comprador en la plataforma',
  'The lot is imported without this detail.': 'El lote se importa sin este dato.',
  'The file has another title: “{0}”': 'El archivo tiene otro título: «{0}»',
  'The file has a quantity of {0}. This price would be for the whole lot':
    'El archivo indica una cantidad de {0}. Este precio sería el del lote entero',
  'The file has no titles, so check that it belongs to this sale.':
    'El archivo no tiene títulos: comprueba que es de este remate.',
  'This may be the file of another sale: {0} of its {1} titles are not those of these lots.':
    'Puede ser el archivo de otro remate: {0} de sus {1} títulos no son los de estos lotes.',
  'Lot {0} is unsold in the file, but sold here to paddle {1} for {2}. If the file is right, cancel the purchase under Results.':
    'El lote {0} figura sin vender en el archivo, pero aquí se vendió a la paleta {1} por {2}. Si el archivo es correcto, anula la compra en Resultados.',
  'Waiting for an answer above: {0}.': 'Pendientes de una respuesta más arriba: {0}.',
  'Without a named buyer: {0}.': 'Sin nombre de comprador: {0}.',
  'New buyers are not told yet.': 'Todavía no se avisa a los nuevos compradores.',
  'Tell the buyers that they won': 'Avisar a los compradores de que ganaron',
  'Lots whose buyers have not been told: {0}. A message cannot be taken back. To send it later, compare this file again.':
    'Lotes cuyos compradores no han recibido aviso: {0}. Un mensaje no se puede retirar. Para enviarlo más tarde, vuelve a comparar este archivo.',
  'E-mail is not set up, so the buyers have not been told. Set it up, and then compare this file again.':
    'El correo no está configurado, así que no se ha avisado a los compradores. Configúralo y vuelve a comparar este archivo.',
  'Buyers with an e-mail address are being told. Lots: {0}.':
    'Se está avisando a los compradores que tienen correo. Lotes: {0}.',
  '“{0}” is not imported, because it may be about someone else. If it is the buyer’s, choose it above.':
    '«{0}» no se importa, porque puede ser de otra persona. Si es del comprador, elígelo más arriba.',
}
