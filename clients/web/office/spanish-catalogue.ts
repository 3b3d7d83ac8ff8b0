/** Spanish for the office's sale page, lot form and table of lots. */
export const spanish: Readonly<Record<string, string>> = {
  '{0} to {1} of {2}': '{0} a {1} de {2}',
  '{0}, lot {1}': '{0}, lote {1}',
  '{0}: name': '{0}: nombre',
  '{0}: value': '{0}: valor',
  'A late bid leaves the others this long to respond. 0 turns it off.':
    'Una puja tardía deja este tiempo a los demás para responder. 0 lo desactiva.',
  'A program set these details in a form that this page cannot edit.':
    'Un programa guardó estos detalles en un formato que esta página no puede editar.',
  'This lot may have a reserve that you cannot see. A reserve is for one unit, so ask whoever sets reserves to check it.':
    'Este lote puede tener un precio de reserva que no ves. La reserva es por unidad, así que pide que la revise quien fija las reservas.',
  'Change the quantity': 'Cambiar la cantidad',
  'Add a fact': 'Añadir un dato',
  'Add a lot': 'Añadir un lote',
  'Add a private field': 'Añadir un campo privado',
  'Add pictures': 'Añadir fotos',
  'Added to the winning bid.': 'Se suma a la puja ganadora.',
  'Amounts are in {0}. Only staff see the shaded columns.':
    'Los importes están en {0}. Solo el personal ve las columnas sombreadas.',
  'Amounts in {0}': 'Importes en {0}',
  'Back to the sale': 'Volver al remate',
  'Bidders never see these fields.': 'Los postores nunca ven estos campos.',
  'Bidding has ended, so only the staff’s fields can change.':
    'Las pujas han terminado, así que solo pueden cambiar los campos del personal.',
  'Choose a time after bidding opens.': 'Elige una hora posterior al inicio de las pujas.',
  'Close the table': 'Cerrar la tabla',
  'Conditions of sale': 'Condiciones de venta',
  Consignor: 'Consignante',
  Cost: 'Costo',
  Delete: 'Eliminar',
  'Delete lot {0}? This cannot be undone.': '¿Eliminar el lote {0}? No se puede deshacer.',
  'Delete this draft': 'Eliminar este borrador',
  'Delete this draft and all its lots? This cannot be undone.':
    '¿Eliminar este borrador y todos sus lotes? No se puede deshacer.',
  'Discard changes': 'Descartar los cambios',
  Donor: 'Donante',
  'Download as CSV': 'Descargar como CSV',
  'Download as Excel': 'Descargar como Excel',
  Draft: 'Borrador',
  'Edit details': 'Editar los datos',
  'Edit in a table': 'Editar en una tabla',
  'Edit lot {0}': 'Editar el lote {0}',
  'Edit the auction': 'Editar la subasta',
  Ended: 'Terminado',
  'Enter a lot number such as 12 or 12A.': 'Escribe un número de lote como 12 o 12A.',
  'Enter a percentage from 0 to 100, with up to {0} decimal places.':
    'Escribe un porcentaje de 0 a 100, con hasta {0} decimales.',
  'Enter a whole number of seconds, at most 86400.': 'Escribe un número entero de segundos, hasta 86400.',
  'Everyone sees these on the lot’s page.': 'Todos los ven en la página del lote.',
  'Only people with its link will find this practice sale. It cannot become a draft again.':
    'Solo quienes tengan el enlace encontrarán este remate de prueba. No podrá volver a ser un borrador.',
  'Everyone will see the sale, and it cannot become a draft again. You can still add lots and correct them.':
    'Todos verán el remate, y no podrá volver a ser un borrador. Aún podrás añadir lotes y corregirlos.',
  'Fact {0}': 'Dato {0}',
  'Finish publishing': 'Terminar de publicar',
  'Has bids': 'Tiene pujas',
  'High estimate': 'Estimación alta',
  'It is recorded with the change, and bidders can read it.':
    'Se registra con el cambio, y los postores pueden leerlo.',
  'Last lot closes': 'Cierre del último lote',
  'Leave it empty to open when you publish.': 'Déjalo vacío para abrir al publicar.',
  'Lists show the first picture. Drag the pictures or use the arrows to change the order.':
    'Las listas muestran la primera foto. Arrastra las fotos o usa las flechas para cambiar el orden.',
  'Locked, because the lot is published.': 'No se puede cambiar, porque el lote está publicado.',
  'Locked, because there are bids.': 'No se puede cambiar, porque hay pujas.',
  'Lot {0} was added.': 'Se añadió el lote {0}.',
  'Lots saved: {0}.': 'Lotes guardados: {0}.',
  'Lots saved: {0}. Not saved: {1}. See the messages in the table.':
    'Lotes guardados: {0}. Sin guardar: {1}. Mira los mensajes de la tabla.',
  'Lots without a picture: {0}.': 'Lotes sin foto: {0}.',
  'Low estimate': 'Estimación baja',
  'Move picture {0} earlier': 'Mover la foto {0} antes',
  'Move picture {0} later': 'Mover la foto {0} después',
  'Next page': 'Página siguiente',
  'No lot matches this search.': 'Ningún lote coincide con esta búsqueda.',
  Notes: 'Notas',
  'One former owner on each line.': 'Un dueño anterior en cada línea.',
  'Other private fields': 'Otros campos privados',
  'Previous page': 'Página anterior',
  'Private field {0}': 'Campo privado {0}',
  'Public facts': 'Datos públicos',
  'Public page': 'Página pública',
  Publish: 'Publicar',
  'Publish now': 'Publicar ahora',
  'Publish this sale?': '¿Publicar este remate?',
  Published: 'Publicado',
  'Published lots: {0} of {1}': 'Lotes publicados: {0} de {1}',
  'Reason for the change': 'Motivo del cambio',
  'Remove picture {0}': 'Eliminar la foto {0}',
  Replace: 'Cambiar',
  'Replace picture {0}': 'Cambiar la foto {0}',
  'Save changes': 'Guardar los cambios',
  'Save or discard your changes first.': 'Primero guarda o descarta tus cambios.',
  Schedule: 'Horario',
  'Search lots': 'Buscar lotes',
  'Show only changed lots ({0})': 'Mostrar solo los lotes cambiados ({0})',
  'Someone else changed this while you were editing: {0}. Your changes are kept here. Check them and save again.':
    'Otra persona cambió esto mientras editabas: {0}. Tus cambios siguen aquí. Revísalos y vuelve a guardar.',
  'Someone else has just changed this sale. Close this window, check the sale, and publish again.':
    'Otra persona acaba de cambiar este remate. Cierra esta ventana, revísalo y vuelve a publicar.',
  'Someone else made a change while you were editing. Your changes are kept here. Check them and save again.':
    'Otra persona hizo un cambio mientras editabas. Tus cambios siguen aquí. Revísalos y vuelve a guardar.',
  'Staff only': 'Solo para el personal',
  'Storage location': 'Ubicación',
  'The file includes the staff’s fields, so do not give it to bidders.':
    'El archivo incluye los campos del personal, así que no lo entregues a los postores.',
  'The high estimate cannot be below the low estimate.': 'La estimación alta no puede ser menor que la baja.',
  'The other lots follow in catalogue order.': 'Los demás lotes siguen en el orden del catálogo.',
  'The picture is now number {0} of {1}.': 'La foto es ahora la número {0} de {1}.',
  'The sale already has a lot {0}. Choose another number.':
    'El remate ya tiene un lote {0}. Elige otro número.',
  'The sale has no conditions of sale.': 'El remate no tiene condiciones de venta.',
  'The sale is published.': 'El remate está publicado.',
  'There are bids already. Enter a reason for the change.': 'Ya hay pujas. Escribe el motivo del cambio.',
  'There are no lots yet. Add one, or import a spreadsheet below.':
    'Aún no hay lotes. Añade uno o importa una hoja de cálculo más abajo.',
  'This lot has bids, so its reserve can only be lowered.':
    'Este lote tiene pujas, así que su reserva solo puede bajar.',
  'This lot no longer exists.': 'Este lote ya no existe.',
  'This name is already in use. Choose another.': 'Este nombre ya está en uso. Elige otro.',
  'Time zone: {0}.': 'Zona horaria: {0}.',
  'Uploading pictures: {0} left.': 'Subiendo fotos. Pendientes: {0}.',
  'Use a letter, as in 12A, to put a lot between two others.':
    'Usa una letra, como en 12A, para poner un lote entre otros dos.',
  'When you publish': 'Al publicar',
  'With 0, all lots close together.': 'Con 0, todos los lotes cierran a la vez.',
  'You have changes that are not saved. Discard them?': 'Tienes cambios sin guardar. ¿Descartarlos?',
  'Finish the upgrade': 'Terminar la actualización',
  'Drafts, editing and private fields are still off.':
    'Los borradores, la edición y los campos privados siguen desactivados.',
  'Contact details, staff invitations and e-mail are still off.':
    'Los datos de contacto, las invitaciones al personal y el correo siguen desactivados.',
  'Switch the new features on': 'Activar las funciones nuevas',
  'Switch on': 'Activar',
  'Switch the new features on? After this, you cannot go back to the previous version of Martillo.':
    '¿Activar las funciones nuevas? Después no se podrá volver a la versión anterior de Martillo.',
  'The new features are on.': 'Las funciones nuevas están activadas.',
  'Until the upgrade is finished, a new sale is public immediately and cannot be edited. You choose the times when you add its lots.':
    'Hasta que termine la actualización, un remate nuevo es público de inmediato y no se puede editar. Los horarios se eligen al añadir sus lotes.',
  'This lot has bids. You can correct its text and pictures, and lower its reserve.':
    'Este lote tiene pujas. Puedes corregir su texto y sus fotos, y bajar su reserva.',
  'Separated by commas. Buyers find the lot by them, in searches and through their interests.':
    'Separadas por comas. Con ellas, los compradores encuentran el lote en sus búsquedas y sus intereses.',
}
