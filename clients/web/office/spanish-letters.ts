/** The Spanish texts of letters, stationery and the credit for donors. */
export const spanish: Readonly<Record<string, string>> = {
  Letters: 'Cartas',
  'Unpaid bills': 'Cuentas sin pagar',
  'Remind all unpaid': 'Recordar a quienes no han pagado',
  'Nobody has anything left to pay.': 'Nadie tiene nada pendiente de pago.',
  'Thanks to buyers': 'Gracias a los compradores',
  'Thank all buyers': 'Dar las gracias a los compradores',
  'Nobody has bought anything yet.': 'Nadie ha comprado nada todavía.',
  'Thanks to the donors of lots': 'Gracias a los donantes de lotes',
  'Thank all donors': 'Dar las gracias a los donantes',
  'No lot names a donor. Give lots the staff-only fields “Donor” and “Donor e-mail”.':
    'Ningún lote tiene donante. Añada a los lotes los campos internos «Donante» y «Correo del donante».',
  'Not sent yet': 'Aún sin enviar',
  'Out of date: the last letter was for {0}': 'Desactualizada: la última carta era por {0}',
  'Letters that are out of date, because the amount has changed: {0}.':
    'Cartas desactualizadas porque el importe ha cambiado: {0}.',
  'Has no e-mail address': 'No tiene correo',
  'Has not confirmed their address': 'No ha confirmado su dirección',
  'Has unsubscribed': 'Se ha dado de baja',
  'Gets no practice e-mail': 'No recibe correos de ensayo',
  'A receipt is e-mailed automatically after each payment.':
    'Tras cada pago se envía un recibo por correo automáticamente.',
  'E-mail is not set up, but you can print these letters.':
    'El correo no está configurado, pero estas cartas se pueden imprimir.',
  'In a practice sale, only staff get e-mail.': 'En un ensayo, solo el personal recibe correos.',
  'Letters to send: {0}. E-mail cannot be taken back.':
    'Cartas por enviar: {0}. Un correo no se puede retirar.',
  'Anything that is on no invoice yet is invoiced first.':
    'Antes se factura todo lo que aún no tiene factura.',
  'This letter has just gone out, so it was not sent again.':
    'Esta carta acaba de salir, así que no se ha enviado de nuevo.',
  'Letters queued for sending: {0}.': 'Cartas en cola de envío: {0}.',
  'To send: {0}. Already queued: {1}. Out of reach of e-mail: {2}.':
    'Por enviar: {0}. Ya en cola: {1}. Sin contacto por correo: {2}.',
  'You can remind the same people again tomorrow.':
    'Mañana se podrá enviar otro recordatorio a las mismas personas.',
  'Change the words': 'Cambiar el texto',
  'Print all letters': 'Imprimir todas las cartas',
  'Print for those without e-mail': 'Imprimir para quienes no tienen correo',
  'Queued {0}': 'En cola: {0}',
  'Send another copy': 'Enviar otra copia',
  'Recipients: {0}': 'Destinatarios: {0}',
  'Preview of one letter': 'Vista previa de una carta',
  'Discard the words that you wrote?': '¿Descartar el texto escrito?',
  'Discard them': 'Descartarlo',
  'Save and preview': 'Guardar y ver',
  'Use the standard words': 'Usar el texto estándar',
  'Subject line': 'Asunto',
  'Your words': 'Texto propio',
  'Plain text. {name}, {sale} and {amount} are filled in for each reader. Their lots or invoices are listed below your words.':
    'Texto sin formato. {name} (nombre), {sale} (remate) y {amount} (importe) se rellenan para cada persona. Sus lotes o facturas aparecen debajo del texto.',
  'Credit the donors': 'Reconocer a los donantes',
  'Each lot’s page and table card say who donated it.':
    'La página y la tarjeta de cada lote indican quién lo donó.',
  'Only staff see who donated each lot.': 'Solo el personal ve quién donó cada lote.',
  'Contact details are never shown. To keep one name private, give the lot a staff-only field “Anonymous” with the value “yes”.':
    'Los datos de contacto nunca se muestran. Para ocultar un nombre, añade al lote un campo interno «Anónimo» con el valor «sí».',
  'Hide “Donated by”': 'Ocultar «Donado por»',
  'Show “Donated by”': 'Mostrar «Donado por»',
  'Donated by {0}': 'Donado por {0}',
  'We are': 'Somos',
  'Something else, or both': 'Otra cosa, o ambas',
  'A charity': 'Una entidad benéfica',
  'An auction house': 'Una casa de subastas',
  'Paper size': 'Tamaño del papel',
  'US Letter': 'Carta (EE. UU.)',
  'Tax wording on receipts': 'Texto fiscal de los recibos',
  'For example, your tax-exempt status. Check what your country requires.':
    'Por ejemplo, la exención fiscal de la entidad. Cada país tiene sus requisitos.',
  'Winners and totals': 'Ganadores y totales',
  'Saved a letter': 'Guardó una carta',
  'Sent letters': 'Envió cartas',
  'Printed letters': 'Imprimió cartas',
  'Receipt for a payment': 'Recibo de un pago',
  'Payment reminder': 'Recordatorio de pago',
  'Thank-you letter': 'Carta de agradecimiento',
  'Announcement by e-mail': 'Aviso por correo',
  'The name is public if the sale shows “Donated by”.':
    'El nombre es público si el remate muestra «Donado por».',
  'Buyers who have not paid in full: {0}, with {1} unpaid. The letter thanks them for the whole amount.':
    'Compradores que no han pagado todo: {0}, con {1} pendientes. La carta les agradece el importe completo.',
}
