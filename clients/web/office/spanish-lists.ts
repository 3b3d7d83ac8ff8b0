/** Spanish for correcting and mapping an imported list. */
export const spanish: Readonly<Record<string, string>> = {
  'Add and correct the details of known guests': 'Añadir y corregir los datos de los invitados conocidos',
  'Write 1 for one price, or 2 for times the money.':
    'Escriba 1 para un precio único, o 2 para pujas por unidad.',
  'This needs exactly one column of quantities.': 'Hace falta una sola columna de cantidades.',
  'The bid is multiplied by this, but the quantity is {0}. Check which is right.':
    'La puja se multiplica por este número, pero la cantidad es {0}. Compruebe cuál es el correcto.',
  'This is read as the name of a group with these lots: {0}. If you mean another lot, write its number.':
    'Se lee como el nombre de un grupo con estos lotes: {0}. Si se refiere a otro lote, escriba su número.',
  'The rows of lot {0} are joined.': 'Se unen las filas del lote {0}.',
  'Are these groups and units right?': '¿Son correctos estos grupos y unidades?',
  'Some rows have the same lot number and prices. If they are parts of one mixed lot, join them. As separate lots, each would get the full price.':
    'Algunas filas tienen el mismo número de lote y los mismos precios. Si son partes de un lote mixto, únalas. Como lotes separados, cada una tendría el precio completo.',
  'Join rows with the same number': 'Unir las filas con el mismo número',
  'Groups that close together': 'Grupos que cierran juntos',
  'Lots with bids for one unit': 'Lotes con pujas por unidad',
  'Add letters to repeated numbers': 'Añadir letras a los números repetidos',
  'Address, second line': 'Dirección, segunda línea',
  'An earlier row has this name. Both are imported, so skip one if they are the same person.':
    'Una fila anterior tiene este nombre. Se importan ambas; omite una si son la misma persona.',
  'Bidders may see private details': 'Los postores podrían ver datos privados',
  City: 'Ciudad',
  'Closing time': 'Hora de cierre',
  'Corrections to the file': 'Correcciones del archivo',
  Country: 'País',
  'Donor contact': 'Contacto del donante',
  'Excel (.xlsx) or CSV, with one row for each guest. Import a later list to add or correct details.':
    'Excel (.xlsx) o CSV, con una fila por invitado. Importa una lista posterior para añadir o corregir datos.',
  'First name': 'Nombre de pila',
  'It is a new lot': 'Es un lote nuevo',
  'Last name': 'Apellido',
  'Leave the lot as it is': 'Dejar el lote como está',
  'Links in the workbook are left out. Only their text is read.':
    'Los enlaces del libro se omiten. Solo se lee su texto.',
  'Middle name': 'Segundo nombre',
  'Open another row by its number': 'Abrir otra fila por su número',
  'Opening bid, as % of the value': 'Precio de salida, en % del valor',
  'Other corrected and skipped rows ({0})': 'Otras filas corregidas y omitidas ({0})',
  Party: 'Grupo',
  'Pictures inside the workbook are left out.': 'Las imágenes incluidas en el libro se omiten.',
  'Postal code': 'Código postal',
  'Put this row on sale': 'Poner esta fila a la venta',
  Questions: 'Preguntas',
  'Rows with problems are left out until you correct them above.':
    'Las filas con problemas se omiten hasta que las corrijas arriba.',
  'Rows with problems: {0}. Corrected: {1}. Skipped by you: {2}.':
    'Filas con problemas: {0}. Corregidas: {1}. Omitidas por ti: {2}.',
  'Second last name': 'Segundo apellido',
  'Skip all rows with problems': 'Omitir las filas con problemas',
  'Skip this row': 'Omitir esta fila',
  'Skipped rows': 'Filas omitidas',
  'Some rows have a value, but no opening bid.': 'Algunas filas tienen valor, pero no precio de salida.',
  'Start at 40% of value': 'Empezar en el 40 % del valor',
  'State or province': 'Estado o provincia',
  Table: 'Mesa',
  'Table and notes': 'Mesa y notas',
  'The file withdraws lot {0}, which is still in the sale.':
    'El archivo retira el lote {0}, que sigue en el remate.',
  'The opening bid is worked out from the value. Rows affected: {0}.':
    'El precio de salida se calcula a partir del valor. Filas afectadas: {0}.',
  'This column is hidden in the workbook.': 'Esta columna está oculta en el libro.',
  'This is not a lot number such as 12, 12A or L-101.': 'No es un número de lote como 12, 12A o L-101.',
  'This is not one amount, so the receipt will state no value.':
    'No es un único importe, así que el recibo no indicará ningún valor.',
  'This is read as {0}.': 'Se lee como {0}.',
  'This is a former code or name of the lot’s consignor, so the lot stays with “{0}”. To give it to somebody else, edit the lot.':
    'Es un código o nombre anterior del consignante del lote, así que el lote sigue con «{0}». Para asignarlo a otra persona, edita el lote.',
  'This lot was withdrawn, and stays so.': 'Este lote fue retirado y sigue retirado.',
  'This person bought tickets for others, and is not imported.':
    'Esta persona compró entradas para otras y no se importa.',
  'This row is left out because of its status.': 'Esta fila se omite por su estado.',
  'Ticket buyer: {0}': 'Comprador de la entrada: {0}',
  'To continue, correct or skip the rows with problems.':
    'Para continuar, corrige u omite las filas con problemas.',
  'Undo my corrections': 'Deshacer mis correcciones',
  'Which lot is this row?': '¿A qué lote corresponde esta fila?',
  'With new details: {0}.': 'Con datos nuevos: {0}.',
  'Write the date and time as 2027-03-06 20:30.': 'Escribe la fecha y la hora como 2027-03-06 20:30.',
  'Rows with problems that look like real lots: {0}. Correct them, because skipping leaves these lots out.':
    'Filas con problemas que parecen lotes reales: {0}. Corrígelas, porque al omitirlas estos lotes quedan fuera.',
  'Skipped rows that look like real lots: {0}, starting at row {1}. They will not be imported.':
    'Filas omitidas que parecen lotes reales: {0}, a partir de la fila {1}. No se importarán.',
  'The title is the beginning of the description. Rows affected: {0}.':
    'El título es el comienzo de la descripción. Filas afectadas: {0}.',
}
