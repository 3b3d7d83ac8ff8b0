/** Spanish for the catalogue import. */
export const spanish: Readonly<Record<string, string>> = {
  'Accounts that may not bid': 'Cuentas que no pueden pujar',
  'Amounts in this file are written as': 'Los importes de este archivo se escriben como',
  'Correct the fair market value': 'Corregir el valor de mercado',
  'The lot is credited and goes on a new invoice. The price stays the same, and payments carry over.':
    'El lote se abona y pasa a una factura nueva. El precio no cambia y los pagos se conservan.',
  Automatic: 'Automático',
  'Bidders see this.': 'Lo ven los postores.',
  'Bidders see: {0}.': 'Los postores ven: {0}.',
  'Bidding on this lot has ended.': 'Las pujas por este lote han terminado.',
  'Cannot change': 'No se puede cambiar',
  'Central European': 'Europa central',
  'Change this only if accents or symbols look wrong below.':
    'Cámbialo solo si abajo se ven mal los acentos o los símbolos.',
  Changed: 'Con cambios',
  Changes: 'Cambios',
  'Character set': 'Juego de caracteres',
  'Check what each column becomes. A column that is not recognised stays private unless you tick it.':
    'Revisa en qué se convierte cada columna. Una columna no reconocida queda privada, salvo que la marques.',
  'Checking lots: {0} of {1}': 'Revisando lotes: {0} de {1}',
  'Choose a file': 'Elegir un archivo',
  'Choose pictures': 'Elegir fotos',
  'Choose the column for “{0}”.': 'Elige la columna de «{0}».',
  'Choose what this column becomes.': 'Elige en qué se convierte esta columna.',
  'Choose…': 'Elige…',
  Columns: 'Columnas',
  Consignor: 'Consignante',
  Cost: 'Costo',
  'CSV template': 'Plantilla CSV',
  Cyrillic: 'Cirílico',
  'Do not import': 'No importar',
  Donor: 'Donante',
  Empty: 'Vacía',
  'Enter a reason.': 'Escribe un motivo.',
  'Excel template': 'Plantilla de Excel',
  Files: 'Archivos',
  'For new lots that have no opening bid.': 'Para los lotes nuevos sin precio de salida.',
  'High estimate': 'Estimación alta',
  'Import finished. Added: {0}. Changed: {1}. Unchanged: {2}.':
    'Importación terminada. Añadidos: {0}. Cambiados: {1}. Sin cambios: {2}.',
  'Import “{0}” as': 'Importar «{0}» como',
  'Importing lots: {0} of {1}': 'Importando lotes: {0} de {1}',
  Japanese: 'Japonés',
  'List of lots': 'Lista de lotes',
  'Picture {0} was left out: {1}': 'Se omitió la foto {0}: {1}',
  'Choose those pictures again to add them.': 'Elige esas fotos de nuevo para añadirlas.',
  'Lot {0} was left out: {1}': 'Se omitió el lote {0}: {1}',
  'Lots that are not in this file, and stay as they are: {0}.':
    'Lotes que no están en este archivo y quedan como están: {0}.',
  'Lots that cannot change, and stay as they are: {0}.':
    'Lotes que no se pueden cambiar y quedan como están: {0}.',
  'Lots with matching pictures: {0}. Lots without a picture: {1}.':
    'Lotes con fotos asignadas: {0}. Lotes sin foto: {1}.',
  'Bid increment': 'Incremento de puja',
  'Low estimate': 'Estimación baja',
  'Matched pictures': 'Fotos asignadas',
  'new pictures: {0}': 'fotos nuevas: {0}',
  'Next lot': 'Lote siguiente',
  'No picture matches a lot.': 'Ninguna foto corresponde a un lote.',
  none: 'nada',
  Notes: 'Notas',
  'Nothing can be imported yet. Change the choices above, or correct the file and choose it again.':
    'Todavía no se puede importar nada. Cambia las opciones de arriba, o corrige el archivo y vuelve a elegirlo.',
  'Only staff see': 'Solo lo ve el personal',
  'Only staff see this.': 'Solo lo ve el personal.',
  'Only staff see: {0}.': 'Solo el personal ve: {0}.',
  'Only this sheet is imported.': 'Solo se importa esta hoja.',
  'Opening bid, as % of the low estimate': 'Precio de salida, en % de la estimación baja',
  'or drop here': 'o arrastra aquí',
  'Other detail': 'Otro dato',
  Pictures: 'Fotos',
  'Pictures chosen: {0}': 'Fotos elegidas: {0}',
  'Pictures to upload: {0}.': 'Fotos por subir: {0}.',
  'Preview of a lot': 'Vista previa de un lote',
  'Previous lot': 'Lote anterior',
  private: 'privado',
  'Reason for the correction': 'Motivo de la corrección',
  'Remove the file': 'Quitar el archivo',
  'Remove the pictures': 'Quitar las fotos',
  'Review changes': 'Revisar los cambios',
  'Row {0} already has this lot number.': 'La fila {0} ya tiene este número de lote.',
  'Row {0} seems to contain a phone number.': 'La fila {0} parece contener un número de teléfono.',
  'Row {0} seems to contain a postal address.': 'La fila {0} parece contener una dirección postal.',
  'Row {0} seems to contain a reserve.': 'La fila {0} parece contener un precio de reserva.',
  'Row {0} seems to contain an e-mail address.': 'La fila {0} parece contener un correo electrónico.',
  'Row {0} seems to contain bank details.': 'La fila {0} parece contener datos bancarios.',
  'Show “{0}” to bidders': 'Mostrar «{0}» a los postores',
  'Simplified Chinese': 'Chino simplificado',
  'Someone changed this lot in the meantime. Import again.':
    'Alguien cambió este lote mientras tanto. Vuelve a importar.',
  Stop: 'Detener',
  'Stopped.': 'Detenido.',
  'Storage location': 'Ubicación',
  'The file has no lots.': 'El archivo no tiene lotes.',
  'The import is not complete. Run it again to add the rest; nothing is added twice.':
    'La importación no está completa. Repítela para añadir el resto; nada se añade dos veces.',
  'The last lot would be open for more than 366 days. Choose shorter times.':
    'El último lote estaría abierto más de 366 días. Elige tiempos más cortos.',
  'The lot’s texts are longer than {0} characters in all.':
    'Los textos del lote suman más de {0} caracteres.',
  'The opening bid is worked out from the low estimate. Rows affected: {0}.':
    'El precio de salida se calcula a partir de la estimación baja. Filas afectadas: {0}.',
  'The sale has no lots yet. Choose the catalogue file too.':
    'El remate aún no tiene lotes. Elige también el archivo del catálogo.',
  'The sale is a draft, so bidders see nothing until you publish it.':
    'El remate es un borrador, así que los postores no ven nada hasta que lo publiques.',
  'The sale is published, so bidders see the changes immediately.':
    'El remate está publicado, así que los postores ven los cambios de inmediato.',
  'There are more entries than the limit of {0}.': 'Hay más elementos que el límite de {0}.',
  'There is no column of lot numbers, so new lots are numbered in the order of the file.':
    'No hay una columna de números de lote, así que los lotes nuevos se numeran en el orden del archivo.',
  'This amount can be read in two ways. Choose above how amounts are written.':
    'Este importe se puede leer de dos maneras. Elige arriba cómo se escriben los importes.',
  'This amount is rounded. Rows affected: {0}.': 'Este importe se redondea. Filas afectadas: {0}.',
  'This cell is empty, but every lot needs it.': 'Esta celda está vacía, pero todos los lotes la necesitan.',
  'Choose whether this column or “{0}” has the titles.':
    'Elige si los títulos están en esta columna o en «{0}».',
  'Most of these titles repeat.': 'La mayoría de estos títulos se repiten.',
  'Use “{0}” as the title': 'Usar «{0}» como título',
  'Keep these titles': 'Mantener estos títulos',
  '{0} is cut short. Copy or export it again.':
    'El archivo {0} está incompleto. Cópialo o expórtalo de nuevo.',
  'This column and “{0}” fill the same field. Change one of them.':
    'Esta columna y «{0}» llenan el mismo campo. Cambia una de las dos.',
  'This contains a hidden character. Type the text again.':
    'Contiene un carácter oculto. Vuelve a escribir el texto.',
  'This contradicts another column of the same row.': 'Contradice otra columna de la misma fila.',
  'This file is not among the chosen pictures.': 'Este archivo no está entre las fotos elegidas.',
  'This formula has no result. Correct it, or type the value.':
    'Esta fórmula no tiene resultado. Corrígela o escribe el valor.',
  'This has too many decimals for {0}.': 'Tiene demasiados decimales para {0}.',
  'This is longer than {0} characters.': 'Tiene más de {0} caracteres.',
  'This is not a list of account ids.': 'No es una lista de identificadores de cuenta.',
  'This is not a list of https addresses or file names.':
    'No es una lista de direcciones https ni de nombres de archivo.',
  'This is not an amount in {0}.': 'No es un importe en {0}.',
  'This is not in the currency of the sale.': 'No está en la moneda del remate.',
  'This is read as an empty cell. Rows affected: {0}.': 'Se lee como una celda vacía. Filas afectadas: {0}.',
  'This looks like a reserve.': 'Parece un precio de reserva.',
  'This lot has bids, so you can only correct its text and pictures, or lower its reserve.':
    'Este lote tiene pujas, así que solo puedes corregir su texto y sus fotos, o bajar su reserva.',
  'This lot has no private details.': 'Este lote no tiene datos privados.',
  'This must not be lower than “{0}”.': 'No puede ser menor que «{0}».',
  'This row is not a lot and is skipped.': 'Esta fila no es un lote y se omite.',
  'This sale has no closing time of its own. Lots that it already has keep their times.':
    'Este remate no tiene una hora de cierre propia. Los lotes que ya tiene conservan su horario.',
  'This value has no heading. Add one, or put quotes around the values that contain the separator.':
    'Este valor no tiene encabezado. Añade uno, o pon entre comillas los valores que contienen el separador.',
  'Times for new lots': 'Horario de los lotes nuevos',
  'To add: {0}. To change: {1}. Unchanged: {2}.': 'Por añadir: {0}. Por cambiar: {1}. Sin cambios: {2}.',
  Unchanged: 'Sin cambios',
  'Uploading pictures: {0} of {1}': 'Subiendo fotos: {0} de {1}',
  Value: 'Valor',
  'Western European (Mac)': 'Europa occidental (Mac)',
  'Western European (Windows)': 'Europa occidental (Windows)',
  'What differs': 'Qué cambia',
  'Your own spreadsheet, as Excel (.xlsx) or CSV, with one row for each lot. Import it again to update the lots.':
    'Tu propia hoja de cálculo, en Excel (.xlsx) o CSV, con una fila por lote. Vuelve a importarla para actualizar los lotes.',
  '{0} is not a readable picture.': '{0} no es una foto legible.',
  '{0} of {1}': '{0} de {1}',
  '“{0}”': '«{0}»',
  'Choose them as they are, and then say which lot each one shows. A name such as 12.jpg or Spa day.jpg finds its lot by itself. You can also add them later, without the spreadsheet.':
    'Elígelas tal como están y luego indica qué lote muestra cada una. Un nombre como 12.jpg o Día de spa.jpg encuentra su lote por sí solo. También puedes añadirlas después, sin la hoja de cálculo.',
  'Add many pictures': 'Añadir muchas fotos',
  'Not used': 'Sin usar',
  'No lot yet': 'Aún sin lote',
  'Match pictures to lots': 'Asignar fotos a los lotes',
  'Which lot is in this picture?': '¿Qué lote aparece en esta foto?',
  'Matched: {0} of {1}.': 'Asignadas: {0} de {1}.',
  'Press a picture to change its lot, or review the changes below.':
    'Pulsa una foto para cambiar su lote, o revisa los cambios más abajo.',
  'Leave it out': 'Omitirla',
  'Lot {0} again': 'Otra vez el lote {0}',
  'Number or title of the lot': 'Número o título del lote',
  'Has a picture': 'Ya tiene foto',
  'No lot has this number or title.': 'Ningún lote tiene ese número o título.',
  'Type a number or a title to find the other lots.':
    'Escribe un número o un título para encontrar los demás lotes.',
  'This switch is for the whole sale, and is also under Print. Anonymous donors are never named.':
    'Esta opción vale para toda la venta y también está en Imprimir. Los donantes anónimos nunca se nombran.',
  'Donors stay hidden, because lot {0} could not be marked as anonymous.':
    'Los donantes siguen ocultos porque no se pudo marcar el lote {0} como anónimo.',
  'Pictures without a lot, which are left out: {0}.': 'Fotos sin lote, que se omiten: {0}.',
  'Some of these lots have bids. The reason is shown on each corrected lot.':
    'Algunos de estos lotes tienen pujas. El motivo aparece en cada lote corregido.',
}
